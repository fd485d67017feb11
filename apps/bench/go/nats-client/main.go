// Command nats-client is a process of the benchmark that uses the Go client of NATS, as streams/nats.ts uses the JavaScript client:
//
//	nats-client ROLE PAYLOAD URL
package main

import (
	"os"
	"time"

	"github.com/nats-io/nats.go"
	"mosaik/bench/worker"
)

const (
	subject  = "bench.datums"
	echo     = "bench.echo"
	patience = 20 * time.Second
)

var roles = map[string]func(*nats.Conn, payload) (worker.Requests, error){
	"producer":  produce,
	"consumer":  consume,
	"requester": request,
	"responder": respond,
}

func main() {
	role, name, url := os.Args[1], os.Args[2], os.Args[3]
	connection, err := nats.Connect(url)
	worker.Check(err)
	requests, err := roles[role](connection, payloads[name])
	worker.Check(err)
	// Subscriptions are active when the server has answered a flush.
	worker.Check(connection.Flush())
	requests["connected"] = func([]int) (any, error) { return nil, connection.Flush() }
	worker.Serve(url, requests)
}

func produce(connection *nats.Conn, payload payload) (worker.Requests, error) {
	sequence := 0
	var buffer []byte
	send := func(numbers []int) (any, error) {
		for range numbers[0] {
			buffer = payload.create(sequence).encode(buffer[:0])
			sequence++
			if err := connection.Publish(subject, buffer); err != nil {
				return nil, err
			}
		}
		return nil, connection.FlushTimeout(patience)
	}
	return worker.Requests{"send": send}, nil
}

func consume(connection *nats.Conn, payload payload) (worker.Requests, error) {
	arrivals := newArrivals()
	add := func(count int) error {
		for range count {
			subscription, err := connection.Subscribe(subject, func(message *nats.Msg) {
				payload.decode(message.Data)
				arrivals.arrived()
			})
			if err != nil {
				return err
			}
			if err := subscription.SetPendingLimits(-1, -1); err != nil {
				return err
			}
		}
		return connection.Flush()
	}
	return worker.Requests{
		"add":     func(numbers []int) (any, error) { return nil, add(numbers[0]) },
		"receive": func(numbers []int) (any, error) { return nil, arrivals.next(numbers[0]) },
	}, add(1)
}

func request(connection *nats.Conn, payload payload) (worker.Requests, error) {
	call := func(index int) error {
		reply, err := connection.Request(echo, payload.create(index).encode(nil), patience)
		if err != nil {
			return err
		}
		payload.decode(reply.Data)
		return nil
	}
	return worker.Requests{
		"calls":      func(numbers []int) (any, error) { return worker.Pipelined(numbers[0], numbers[1], call) },
		"roundTrips": func(numbers []int) (any, error) { return worker.OneByOne(numbers[0], call) },
	}, nil
}

func respond(connection *nats.Conn, payload payload) (worker.Requests, error) {
	_, err := connection.Subscribe(echo, func(message *nats.Msg) {
		worker.Check(message.Respond(payload.decode(message.Data).encode(nil)))
	})
	return worker.Requests{}, err
}
