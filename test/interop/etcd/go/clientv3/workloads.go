package main

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"
)

const (
	workloadPrefixes = 100
	keysPerPrefix    = 100
	workloadKeys     = workloadPrefixes * keysPerPrefix
)

// workloads is the driver for test/bench/clientv3.ts. It fills the store, and then runs one timed round per request.
// All callers share one client, as they would in an application.
func workloads() {
	client := connect(endpoints()...)
	for first := 0; first < workloadKeys; first += keysPerPrefix {
		var puts []clientv3.Op
		for at := range keysPerPrefix {
			puts = append(puts, clientv3.OpPut(workloadItem(first+at)))
		}
		must(client.Txn(ctx).Then(puts...).Commit())
	}
	for requests := json.NewDecoder(stdin); requests.More(); {
		var request struct {
			ID, Callers, Ms int
			Operation       string
		}
		check(requests.Decode(&request))
		operate := workloadOperations[request.Operation]
		latencies := make([][]time.Duration, request.Callers)
		start := time.Now()
		end := start.Add(time.Duration(request.Ms) * time.Millisecond)
		var callers sync.WaitGroup
		for number := range request.Callers {
			callers.Go(func() {
				caller := &workloadCaller{KV: client, number: number}
				for len(latencies[number]) == 0 || time.Now().Before(end) {
					sent := time.Now()
					operate(caller)
					latencies[number] = append(latencies[number], time.Since(sent))
				}
			})
		}
		callers.Wait()
		seconds := time.Since(start).Seconds()
		all := slices.Concat(latencies...)
		slices.Sort(all)
		result := map[string]any{"operations": len(all), "seconds": seconds, "p99Ms": all[len(all)*99/100].Seconds() * 1000}
		check(json.NewEncoder(os.Stdout).Encode(map[string]any{"id": request.ID, "result": result}))
	}
}

var workloadOperations = map[string]func(*workloadCaller){
	"put":    (*workloadCaller).put,
	"get":    (*workloadCaller).get,
	"txn":    (*workloadCaller).compareAndPut,
	"prefix": (*workloadCaller).getPrefix,
}

type workloadCaller struct {
	clientv3.KV
	number int
	// The revision of the caller's last write.
	revision int64
}

func (c *workloadCaller) put() {
	key, value := workloadItem(rand.N(workloadKeys))
	revision := must(c.Put(ctx, key, value)).Header.Revision
	expect(revision > c.revision, "a Put did not advance the revision")
	c.revision = revision
}

func (c *workloadCaller) get() {
	at := rand.N(workloadKeys)
	expectItems(must(c.Get(ctx, workloadKey(at))).Kvs, at, 1)
}

// Each caller updates its own key, so every comparison must succeed.
func (c *workloadCaller) compareAndPut() {
	key, value := workloadItem(c.number)
	if c.revision == 0 {
		c.revision = must(c.Get(ctx, key)).Kvs[0].ModRevision
	}
	unchanged := clientv3.Compare(clientv3.ModRevision(key), "=", c.revision)
	response := must(c.Txn(ctx).If(unchanged).Then(clientv3.OpPut(key, value)).Commit())
	expect(response.Succeeded, "a comparison failed")
	c.revision = response.Header.Revision
}

func (c *workloadCaller) getPrefix() {
	first := rand.N(workloadPrefixes) * keysPerPrefix
	prefix := strings.TrimSuffix(workloadKey(first), "00")
	expectItems(must(c.Get(ctx, prefix, clientv3.WithPrefix())).Kvs, first, keysPerPrefix)
}

func expectItems(items []*mvccpb.KeyValue, first, count int) {
	expect(len(items) == count, "expected %d keys, got %d", count, len(items))
	for at, item := range items {
		key, value := workloadItem(first + at)
		expect(string(item.Key) == key && string(item.Value) == value, "a Get returned the wrong key or value")
	}
}

// Each value has 128 bytes, and starts with its 23-byte key.
var workloadValues = sync.OnceValue(func() (values []string) {
	for at := range workloadKeys {
		values = append(values, fmt.Sprintf("bench/key/%013d%s", at, strings.Repeat("v", 105)))
	}
	return values
})

func workloadKey(at int) string { return workloadValues()[at][:23] }

func workloadItem(at int) (key, value string) { return workloadKey(at), workloadValues()[at] }
