package worker

import (
	"errors"
	"sync"
	"sync/atomic"
	"time"
)

// Pipelined calls work a number of times with at most inFlight concurrent calls. It returns the total time in seconds.
func Pipelined(count, inFlight int, work func(index int) error) (float64, error) {
	var next atomic.Int64
	var lanes sync.WaitGroup
	failures := make([]error, min(inFlight, count))
	startedAt := time.Now()
	for lane := range failures {
		lanes.Go(func() {
			for failures[lane] == nil {
				index := int(next.Add(1)) - 1
				if index >= count {
					return
				}
				failures[lane] = work(index)
			}
		})
	}
	lanes.Wait()
	return time.Since(startedAt).Seconds(), errors.Join(failures...)
}

// OneByOne calls work a number of times sequentially. It returns the duration of each call in ms.
func OneByOne(count int, work func(index int) error) ([]float64, error) {
	times := make([]float64, count)
	for index := range times {
		startedAt := time.Now()
		if err := work(index); err != nil {
			return nil, err
		}
		times[index] = millisecondsSince(startedAt)
	}
	return times, nil
}

// AtRate calls work at a fixed rate, whether or not earlier calls have ended. It returns the latency of each call in ms, from the
// time at which it was due. The latency of a failed call is nil, because JSON cannot express infinity.
func AtRate(perSecond, seconds int, work func(index int) error) []*float64 {
	times := make([]*float64, perSecond*seconds)
	var calls sync.WaitGroup
	startedAt := time.Now()
	for index := range times {
		dueAt := startedAt.Add(time.Duration(index) * time.Second / time.Duration(perSecond))
		time.Sleep(time.Until(dueAt))
		calls.Go(func() {
			if work(index) == nil {
				times[index] = new(millisecondsSince(dueAt))
			}
		})
	}
	calls.Wait()
	return times
}

func millisecondsSince(start time.Time) float64 {
	return float64(time.Since(start).Nanoseconds()) / 1e6
}
