package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"
)

// A client abandons its session if no node responds for this long.
const sessionSeconds = 20

// failover must be the cluster's only writer, so that it can account for every revision.
func failover() {
	revokeLeases(connect(endpoints()[0]))
	client := connect(endpoints()...)
	session := must(concurrency.NewSession(client, concurrency.WithTTL(sessionSeconds)))
	abandoned := must(client.Grant(ctx, 5)).ID
	granted := time.Now()
	lock := concurrency.NewMutex(session, "held")
	check(lock.Lock(ctx))
	start := catchUp(client) + 1

	watchers := append(connectEach(), client)
	histories := make(chan []*clientv3.Event)
	for _, watcher := range watchers {
		go func() { histories <- history(watchFrom(watcher, start), start) }()
	}
	load := startWriters(client)
	for _, fault := range []string{
		"kill the leader", "start the killed",
		"kill the leader", "write snapshots", "start the killed",
		"write snapshots", "restart all",
	} {
		load.awaitWrites()
		ask(fault)
	}
	load.awaitWrites()
	load.stop()
	must(client.Put(ctx, "failover/done", ""))

	first := <-histories
	load.acknowledged.Range(func(value, revision any) bool {
		event := first[revision.(int64)-start]
		expect(string(event.Kv.Value) == value, "%q was acknowledged in place of %v", value, event)
		return true
	})
	same := func(a, b *clientv3.Event) bool { return proto.Equal(a, b) }
	for _, node := range connectEach() {
		expect(slices.EqualFunc(first, <-histories, same), "two watches have seen different events")
		replayed := history(watchFrom(node, start), start)
		expect(slices.EqualFunc(first, replayed, same), "%v has another history", node.Endpoints())
	}

	until("the end of a lease that nobody renews", func() bool {
		return must(client.TimeToLive(ctx, abandoned)).GrantedTTL == 0
	})
	until("the session to outlive its first term", func() bool {
		return time.Since(granted) > (sessionSeconds+1)*time.Second
	})
	check(session.Ctx().Err())
	expect(must(client.Txn(ctx).If(lock.IsOwner()).Commit()).Succeeded, "the session has lost its lock")
	check(session.Close())
}

// lagging watches on a node that falls far enough behind to need a snapshot.
func lagging() {
	clients := connectEach()
	writer, paused := clients[0], clients[len(clients)-1]
	revokeLeases(writer)
	start := must(writer.Delete(ctx, "failover/", clientv3.WithPrefix())).Header.Revision + 1
	watch := watchFrom(paused, start)
	ask("pause the last")
	// A large put in the untaken branch grows the Raft log without growing the history.
	filler := clientv3.OpPut("never", strings.Repeat("x", 1<<20))
	for turn := range 30 {
		must(writer.Txn(ctx).Then(clientv3.OpPut("failover/0", fmt.Sprint(turn))).Else(filler).Commit())
	}
	ask("write snapshots")
	ask("resume the last")
	must(writer.Put(ctx, "failover/done", ""))
	history(watch, start)
	history(watchFrom(paused, start), start)
}

// revokeLeases removes the leases of earlier scenarios. Their expiry would add a revision that no watch here sees.
func revokeLeases(client *clientv3.Client) {
	catchUp(client)
	for _, lease := range must(client.Leases(ctx)).Leases {
		if _, err := client.Revoke(ctx, lease.ID); !errors.Is(err, rpctypes.ErrLeaseNotFound) {
			check(err)
		}
	}
}

func watchFrom(client *clientv3.Client, start int64) clientv3.WatchChan {
	return client.Watch(ctx, "failover/", clientv3.WithPrefix(), clientv3.WithRev(start), clientv3.WithPrevKV())
}

// history reads events up to the last write. Every revision must arrive once, in order, with its previous value.
func history(watch clientv3.WatchChan, start int64) (events []*clientv3.Event) {
	latest, written := map[string]*clientv3.Event{}, map[string]bool{}
	for latest["failover/done"] == nil {
		for _, event := range nextEvents(watch) {
			key, value, due := string(event.Kv.Key), string(event.Kv.Value), start+int64(len(events))
			expect(event.Kv.ModRevision == due, "%v came in place of revision %d", event, due)
			expect(proto.Equal(event.PrevKv, latest[key].GetKv()), "%v came after %v", event, latest[key])
			expect(!written[value], "%q was applied twice", value)
			latest[key], written[value] = event, true
			events = append(events, event)
		}
	}
	return events
}

type writers struct {
	// acknowledged holds the revision of each value.
	acknowledged sync.Map
	count        atomic.Int64
	isStopped    atomic.Bool
	group        sync.WaitGroup
}

func startWriters(client *clientv3.Client) *writers {
	w := &writers{}
	for writer := range 4 {
		w.group.Go(func() {
			pace := time.Tick(20 * time.Millisecond)
			for turn := 0; !w.isStopped.Load(); turn++ {
				<-pace
				w.put(client, fmt.Sprint("failover/", turn%10), fmt.Sprint(writer, turn))
			}
		})
	}
	return w
}

func (w *writers) put(client *clientv3.Client, key, value string) {
	limited, cancel := context.WithTimeout(ctx, 3*time.Second)
	defer cancel()
	response, err := client.Put(limited, key, value)
	if err == nil {
		w.acknowledged.Store(value, response.Header.Revision)
		w.count.Add(1)
		return
	}
	code := status.Code(err)
	if known, is := errors.AsType[rpctypes.EtcdError](err); is {
		code = known.Code()
	}
	mayPass := code == codes.Unavailable || code == codes.DeadlineExceeded || limited.Err() != nil
	expect(mayPass, "a write failed with %v, which no client tries again: %v", code, err)
}

func (w *writers) awaitWrites() {
	goal := w.count.Load() + 50
	until("writes to succeed", func() bool { return w.count.Load() >= goal })
}

func (w *writers) stop() {
	w.isStopped.Store(true)
	w.group.Wait()
}

func requireLeader() {
	client := connect(endpoints()[0])
	strict := clientv3.WithRequireLeader(ctx)
	next := clientv3.WithRev(must(client.Put(strict, "alone", "before")).Header.Revision + 1)
	catchUp(client)
	impatient, patient := client.Watch(strict, "alone", next), client.Watch(ctx, "alone", next)
	refused := func(what string, err error) {
		expect(errors.Is(err, rpctypes.ErrNoLeader), "without a leader, %s gives: %v", what, err)
	}

	ask("kill all but the first")
	ended := <-impatient
	refused("an open watch", ended.Err())
	_, err := client.Put(strict, "alone", "never")
	refused("a put", err)
	ended = <-client.Watch(strict, "alone")
	refused("a new watch", ended.Err())
	stale := must(client.Get(ctx, "alone", clientv3.WithSerializable())).Kvs
	expect(len(stale) == 1 && string(stale[0].Value) == "before", "a stale read gives %v", stale)

	ask("start the killed")
	catchUp(client)
	must(client.Put(strict, "alone", "after"))
	events := nextEvents(patient)
	expect(string(events[0].Kv.Value) == "after", "the watch that waited has seen %v", events)
}
