package main

import (
	"errors"
	"fmt"
	"maps"
	"strconv"
	"sync"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	recipe "go.etcd.io/etcd/client/v3/experimental/recipes"
	"go.etcd.io/etcd/client/v3/mirror"
	"go.etcd.io/etcd/client/v3/namespace"
	"go.etcd.io/etcd/client/v3/ordering"
	lockpb "go.etcd.io/etcd/server/v3/etcdserver/api/v3lock/v3lockpb"
)

const (
	workers = 6
	turns   = 15
)

// together runs the workers at the same time, spread over the nodes.
func together(work func(worker int, client *clientv3.Client)) {
	clients := connectEach()
	var group sync.WaitGroup
	for worker := range workers {
		group.Go(func() { work(worker, clients[worker%len(clients)]) })
	}
	group.Wait()
}

func contents(kv clientv3.KV, prefix string) map[string]string {
	found := map[string]string{}
	for _, item := range must(kv.Get(ctx, prefix, clientv3.WithPrefix())).Kvs {
		found[string(item.Key)] = string(item.Value)
	}
	return found
}

// Half of the workers run the recipe themselves, and half have the server do it.
func mutex() {
	together(func(worker int, client *clientv3.Client) {
		session := must(concurrency.NewSession(client))
		lock := concurrency.NewMutex(session, "mutex")
		service := lockpb.NewLockClient(client.ActiveConnection())
		increment := func() { must(client.Put(ctx, "tally", contents(client, "tally")["tally"]+"|")) }
		for range turns {
			if worker%2 == 0 {
				check(lock.Lock(ctx))
				increment()
				check(lock.Unlock(ctx))
				continue
			}
			held := must(service.Lock(ctx, &lockpb.LockRequest{Name: []byte("mutex"), Lease: int64(session.Lease())}))
			increment()
			must(service.Unlock(ctx, &lockpb.UnlockRequest{Key: held.Key}))
		}
		check(session.Close())
	})
	count := len(contents(connect(endpoints()...), "tally")["tally"])
	expect(count == workers*turns, "%d of %d increments have counted", count, workers*turns)
}

func expiry() {
	const seconds = 3
	clients := connectEach()
	waiter := concurrency.NewMutex(must(concurrency.NewSession(clients[1])), "expiry")
	session := must(concurrency.NewSession(clients[0], concurrency.WithTTL(seconds)))
	holder := concurrency.NewMutex(session, "expiry")
	check(holder.Lock(ctx))
	expect(errors.Is(waiter.TryLock(ctx), concurrency.ErrLocked), "two sessions hold one lock")
	session.Orphan()
	renewed := time.Now()
	must(clients[2].KeepAliveOnce(ctx, session.Lease()))
	check(waiter.Lock(ctx))
	expect(time.Since(renewed) >= seconds*time.Second, "the lease ended after %v", time.Since(renewed))
	expect(!must(clients[0].Txn(ctx).If(holder.IsOwner()).Commit()).Succeeded, "the lock has two owners")
	expect(must(clients[2].TimeToLive(ctx, session.Lease())).TTL == -1, "the lease is still there")
}

func election() {
	clients := connectEach()
	observer := concurrency.NewElection(must(concurrency.NewSession(clients[0])), "election")
	leaders := observer.Observe(ctx)
	observe := func(want string) {
		leader, isOpen := <-leaders
		expect(isOpen, "the observation has ended")
		expect(string(leader.Kvs[0].Value) == want, "%v leads in place of %q", leader.Kvs, want)
	}
	elected := make(chan *concurrency.Election)
	for i, client := range clients {
		candidate := concurrency.NewElection(must(concurrency.NewSession(client)), "election")
		go func() {
			check(candidate.Campaign(ctx, fmt.Sprint(i)))
			elected <- candidate
		}()
		until("a candidate", func() bool { return len(contents(client, "election/")) > i })
	}
	for i := range clients {
		leader := <-elected
		observe(fmt.Sprint(i))
		check(leader.Proclaim(ctx, "news"))
		observe("news")
		check(leader.Resign(ctx))
	}
	_, err := observer.Leader(ctx)
	expect(errors.Is(err, concurrency.ErrElectionNoLeader), "after all have resigned: %v", err)
}

func stm() {
	levels := []concurrency.Isolation{
		concurrency.SerializableSnapshot, concurrency.Serializable, concurrency.RepeatableReads,
	}
	add := func(s concurrency.STM, account string, amount int) {
		balance, _ := strconv.Atoi(s.Get(account)) // a missing account has a balance of 0
		s.Put(account, strconv.Itoa(balance+amount))
	}
	together(func(_ int, client *clientv3.Client) {
		for turn := range turns {
			must(concurrency.NewSTM(client, func(s concurrency.STM) error {
				add(s, "stm/from", -1)
				add(s, "stm/to", 1)
				return nil
			}, concurrency.WithIsolation(levels[turn%len(levels)])))
		}
	})
	got := contents(connect(endpoints()...), "stm/")
	want := map[string]string{"stm/from": fmt.Sprint(-workers * turns), "stm/to": fmt.Sprint(workers * turns)}
	expect(maps.Equal(got, want), "the accounts are %v, not %v", got, want)
}

func queue() {
	var taken sync.Map
	together(func(worker int, client *clientv3.Client) {
		jobs := recipe.NewQueue(client, "queue")
		for turn := range turns {
			if worker%2 == 0 {
				check(jobs.Enqueue(fmt.Sprint(worker, turn)))
				continue
			}
			job := must(jobs.Dequeue())
			_, wasTaken := taken.LoadOrStore(job, true)
			expect(!wasTaken, "job %q was taken twice", job)
		}
	})
}

func namespaces() {
	const prefix = "space\xff/"
	client := connect(endpoints()...)
	kv := namespace.NewKV(client.KV, prefix)
	lease := must(client.Grant(ctx, 1000)).ID
	start := must(client.Put(ctx, "space\xff0", "outside", clientv3.WithLease(lease))).Header.Revision
	events := namespace.NewWatcher(client.Watcher, prefix).Watch(ctx, "", clientv3.WithPrefix(), clientv3.WithRev(start))
	must(kv.Txn(ctx).Then(clientv3.OpPut("a", "1", clientv3.WithLease(lease)), clientv3.OpPut("b", "2")).Commit())

	inside := contents(kv, "")
	expect(maps.Equal(inside, map[string]string{"a": "1", "b": "2"}), "the namespace holds %v", inside)
	seen := (<-events).Events
	expect(len(seen) == 2 && string(seen[0].Kv.Key) == "a", "its watch has seen %v", seen)
	leased := must(namespace.NewLease(client.Lease, prefix).TimeToLive(ctx, lease, clientv3.WithAttachedKeys())).Keys
	expect(len(leased) == 1 && string(leased[0]) == "a", "its lease has %q", leased)
	must(kv.Delete(ctx, "", clientv3.WithFromKey()))
	left := contents(client, "space")
	expect(maps.Equal(left, map[string]string{"space\xff0": "outside"}), "deleting it has left %v", left)
}

func mirrored() {
	const count = 2500 // the syncer reads pages of 1000
	clients := connectEach()
	keyAt := func(i int) string { return fmt.Sprintf("mirror/%04d", i) }
	for i := 0; i < count; i += 100 {
		var puts []clientv3.Op
		for j := range 100 {
			puts = append(puts, clientv3.OpPut(keyAt(i+j), "old"))
		}
		must(clients[0].Txn(ctx).Then(puts...).Commit())
	}
	before := contents(clients[0], "mirror/")
	syncer := mirror.NewSyncer(clients[1], "mirror/", catchUp(clients[1]))
	go func() {
		for i := 0; i < count; i += 100 {
			must(clients[2].Put(ctx, keyAt(count-i), "new"))
			must(clients[0].Delete(ctx, keyAt(i), clientv3.WithRange(keyAt(i+10))))
		}
		must(clients[2].Put(ctx, "mirror/done", "yes"))
	}()
	copied := map[string]string{}
	pages, failure := syncer.SyncBase(ctx)
	for page := range pages {
		for _, item := range page.Kvs {
			copied[string(item.Key)] = string(item.Value)
		}
	}
	check(<-failure)
	expect(maps.Equal(copied, before), "the pages are not of one revision")
	for updates := syncer.SyncUpdates(ctx); copied["mirror/done"] == ""; {
		for _, event := range nextEvents(updates) {
			copied[string(event.Kv.Key)] = string(event.Kv.Value)
			if event.Type == clientv3.EventTypeDelete {
				delete(copied, string(event.Kv.Key))
			}
		}
	}
	expect(maps.Equal(copied, contents(clients[0], "mirror/")), "the mirror differs from its source")
}

func nextEvents(watch clientv3.WatchChan) []*clientv3.Event {
	response, isOpen := <-watch
	expect(isOpen, "the watch has ended (%v)", ctx.Err())
	check(response.Err())
	return response.Events
}

// The ordering package retries a stale read until its header revision is at least the highest seen. A client therefore
// reads its own writes on any node, provided that the headers are accurate.
func ordered() {
	client := connect(endpoints()...)
	kv := ordering.NewKV(client.KV, func(op clientv3.Op, _ clientv3.OpResponse, revision int64) error {
		expect(op.IsSerializable(), "a linearizable answer is older than revision %d", revision)
		return ctx.Err()
	})
	for version := int64(1); version <= 100; version++ {
		must(kv.Txn(ctx).Then(clientv3.OpPut("ordered", "")).Commit())
		for _, options := range [][]clientv3.OpOption{{clientv3.WithSerializable()}, nil, nil} {
			found := must(kv.Get(ctx, "ordered", options...)).Kvs
			expect(len(found) == 1 && found[0].Version == version, "read %v after version %d", found, version)
		}
	}
}
