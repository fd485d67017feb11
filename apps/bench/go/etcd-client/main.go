// Command etcd-client is a process of the benchmark that uses the Go client of etcd, as groups/etcd.ts uses the JavaScript client:
//
//	etcd-client URL
package main

import (
	"bytes"
	"context"
	"fmt"
	"os"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"mosaik/bench/worker"
)

// The same keys and values as in groups/contender.ts.
const keys, valueBytes = 1_000, 64

func keyOf(index int) string { return fmt.Sprintf("key-%d", index%keys) }

func main() {
	url := os.Args[1]
	// The client would log each request that an overloaded server refuses.
	client, err := clientv3.New(clientv3.Config{Endpoints: []string{url}, Logger: zap.NewNop()})
	worker.Check(err)
	putOf := func(valueBytes int) func(index int) error {
		value := string(bytes.Repeat([]byte{7}, valueBytes))
		return func(index int) error {
			_, err := client.Put(context.Background(), keyOf(index), value)
			return err
		}
	}
	put := putOf(valueBytes)
	get := func(options ...clientv3.OpOption) func(index int) error {
		return func(index int) error {
			_, err := client.Get(context.Background(), keyOf(index), options...)
			return err
		}
	}
	strong, weak := get(), get(clientv3.WithSerializable())
	worker.Serve(url, worker.Requests{
		"pipelined":     func(numbers []int) (any, error) { return worker.Pipelined(numbers[0], numbers[1], putOf(numbers[2])) },
		"oneAtATime":    func(numbers []int) (any, error) { return worker.OneByOne(numbers[0], put) },
		"atRate":        func(numbers []int) (any, error) { return worker.AtRate(numbers[0], numbers[1], put), nil },
		"strongQueries": func(numbers []int) (any, error) { return worker.OneByOne(numbers[0], strong) },
		"weakQueries":   func(numbers []int) (any, error) { return worker.OneByOne(numbers[0], weak) },
	})
}
