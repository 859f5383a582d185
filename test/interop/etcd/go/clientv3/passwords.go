package main

import (
	"context"
	"fmt"
	"sync"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

const (
	passwordPrefix = "größe/键/"
	concurrentPuts = 300
)

// passwords follows the steps of test/interop/soak/password-clients.test.ts.
func passwords() {
	client := connect(endpoints()...)
	last := putConcurrently(client, "start")
	watch := client.Watch(ctx, passwordPrefix+"0", clientv3.WithRev(last+1))
	putAndWatch := func(round string) {
		putConcurrently(client, round)
		for seen := false; !seen; {
			response, isOpen := <-watch
			check(response.Err())
			expect(isOpen, "the watch has closed")
			for _, event := range response.Events {
				seen = string(event.Kv.Value) == valueOf(round)
			}
		}
	}

	ask("restart the leader")
	awaitService(client)
	putAndWatch("restart")

	ask("lose the quorum")
	brief, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	_, err := client.Get(brief, passwordPrefix)
	expect(err != nil, "a read succeeded without a quorum")
	ask("restore the quorum")
	awaitService(client)
	putAndWatch("quorum")

	ask("invalidate the login")
	putAndWatch("login")
}

func valueOf(round string) string { return "wert 值 🙂 " + round }

// putConcurrently allows no failure, and returns the revision after the last put.
func putConcurrently(client *clientv3.Client, round string) int64 {
	var all sync.WaitGroup
	for at := range concurrentPuts {
		all.Go(func() { must(client.Put(ctx, fmt.Sprint(passwordPrefix, at), valueOf(round))) })
	}
	all.Wait()
	listed := must(client.Get(ctx, passwordPrefix, clientv3.WithPrefix()))
	expect(len(listed.Kvs) == concurrentPuts, "%d keys after %s", len(listed.Kvs), round)
	for _, item := range listed.Kvs {
		expect(string(item.Value) == valueOf(round), "%s is %s after %s", item.Key, item.Value, round)
	}
	return listed.Header.Revision
}

func awaitService(client *clientv3.Client) {
	until("a read", func() bool {
		_, err := client.Get(ctx, passwordPrefix)
		return err == nil
	})
}
