package main

import (
	"context"
	"encoding/json"
	"os"
	"sync"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// timedWrites is the driver for test/bench/failover.ts. Each request retries one Put with the given per-attempt timeout
// until it is acknowledged. Requests with the same name share a client.
func timedWrites() {
	clients := map[string]*clientv3.Client{}
	var output sync.Mutex
	for requests := json.NewDecoder(stdin); requests.More(); {
		var request struct {
			ID, TimeoutMs int64
			Name          string
			Endpoints     []string
		}
		check(requests.Decode(&request))
		if clients[request.Name] == nil {
			clients[request.Name] = connect(request.Endpoints...)
		}
		client := clients[request.Name]
		go func() {
			until("an acknowledged write", func() bool {
				attempt, cancel := context.WithTimeout(ctx, time.Duration(request.TimeoutMs)*time.Millisecond)
				defer cancel()
				_, err := client.Put(attempt, "failover", request.Name)
				return err == nil
			})
			output.Lock()
			defer output.Unlock()
			check(json.NewEncoder(os.Stdout).Encode(map[string]int64{"id": request.ID}))
		}()
	}
}
