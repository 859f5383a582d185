package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/stats"
)

const (
	settingsPrefix = "fleet/settings/"
	// Concurrent joins per process. If all clients join at once on two cores, etcd loses their leases and does not
	// recover.
	fleetJoiningMax = 250
)

// fleet runs many clients, and executes each command from test/bench/fleet/fleet.ts on all of them concurrently.
func fleet() {
	var members []*fleetMember
	counts := &fleetCounts{Broken: map[string]int{}, Repeated: map[string]int{}}
	config := configFor(endpoints())
	config.DialTimeout = time.Minute // also limits the wait for the first renewal
	each := func(work func(*fleetMember)) {
		var all sync.WaitGroup
		for _, member := range members {
			all.Go(func() { work(member) })
		}
		all.Wait()
	}
	// Exit when stdin closes, even in the middle of a command.
	input, relay := io.Pipe()
	go func() {
		must(io.Copy(relay, stdin))
		os.Exit(0)
	}()
	for orders := json.NewDecoder(input); orders.More(); {
		var order struct {
			ID, Clients, Connections, Revision, TTL int64
			Type                                    string
			RoundRobin, AtOnce                      bool
		}
		check(orders.Decode(&order))
		starting := make(chan bool, fleetJoiningMax)
		if order.AtOnce {
			starting = make(chan bool, order.Clients)
		}
		switch order.Type {
		case "connect", "join":
			for len(members) < int(order.Clients) {
				members = append(members, &fleetMember{counts: counts, ttl: order.TTL})
			}
			each(func(member *fleetMember) {
				starting <- true
				if member.client == nil {
					member.connect(config, order.RoundRobin)
				}
				if order.Type == "join" {
					member.join()
				}
				<-starting
			})
		case "awaitHandshakes":
			for _, member := range members {
				until("handshakes", func() bool { return member.opened.Load() >= order.Connections })
			}
		case "list":
			each(func(member *fleetMember) { member.list() })
		case "renew":
			each((*fleetMember).renew)
		case "awaitConnections":
			for _, member := range members {
				until("connections", func() bool { return member.connections.Load() == order.Connections })
			}
		case "awaitRevision":
			for _, member := range members {
				until("a change", func() bool { return member.revision.Load() >= order.Revision })
			}
		}
		counts.Lock()
		counts.Opened = 0
		for _, member := range members {
			counts.Opened += member.opened.Load()
		}
		check(json.NewEncoder(os.Stdout).Encode(map[string]any{"id": order.ID, "result": counts}))
		counts.Unlock()
	}
}

type fleetCounts struct {
	sync.Mutex
	Broken   map[string]int `json:"broken"`
	Repeated map[string]int `json:"repeated"`
	Opened   int64          `json:"opened"`
}

func (c *fleetCounts) add(to map[string]int, what string) {
	c.Lock()
	defer c.Unlock()
	to[what]++
}

// A fleetMember registers itself with a leased key and watches the shared settings.
type fleetMember struct {
	connectionCounter
	counts   *fleetCounts
	client   *clientv3.Client
	ttl      int64
	lease    atomic.Int64
	revision atomic.Int64
}

// connect also logs in, if the fleet has a password.
func (m *fleetMember) connect(config clientv3.Config, roundRobin bool) {
	config.DialOptions = []grpc.DialOption{grpc.WithStatsHandler(m)}
	if !roundRobin {
		config.Endpoints = config.Endpoints[:1]
		config.DialOptions = append(config.DialOptions, grpc.WithContextDialer(dialAny))
	}
	m.client = retry(m, func() (*clientv3.Client, error) { return clientv3.New(config) })
}

func (m *fleetMember) join() {
	renewals := m.announce()
	listed := m.list()
	watch := m.watchAfter(listed.Header.Revision)
	<-renewals
	go m.follow(watch, listed.Kvs[0])
	go func() {
		// Replace a lost lease, or the client would put less load on the cluster than the others.
		for ; ; renewals = m.announce() {
			for range renewals {
			}
			m.counts.add(m.counts.Broken, "a client gave its lease up")
		}
	}()
}

func (m *fleetMember) announce() <-chan *clientv3.LeaseKeepAliveResponse {
	lease := retry(m, func() (*clientv3.LeaseGrantResponse, error) {
		return m.client.Grant(ctx, m.ttl)
	}).ID
	m.lease.Store(int64(lease))
	renewals := must(m.client.KeepAlive(ctx, lease))
	retry(m, func() (*clientv3.PutResponse, error) {
		response, err := m.client.Put(ctx, fmt.Sprint("fleet/members/", lease), "here", clientv3.WithLease(lease))
		if err == rpctypes.ErrLeaseNotFound {
			return nil, nil // the renewals also stop, which is counted as a lost lease
		}
		return response, err
	})
	return renewals
}

// dialAny connects to any running node, like a load balancer.
func dialAny(ctx context.Context, _ string) (conn net.Conn, err error) {
	urls := endpoints()
	for _, at := range rand.Perm(len(urls)) {
		conn, err = new(net.Dialer).DialContext(ctx, "tcp", strings.TrimPrefix(urls[at], "https://"))
		if err == nil {
			break
		}
	}
	return conn, err
}

// With a password, opening a watch includes a login, which can fail.
func (m *fleetMember) watchAfter(revision int64) clientv3.WatchChan {
	return retry(m, func() (clientv3.WatchChan, error) {
		watch := m.client.Watch(ctx, settingsPrefix,
			clientv3.WithPrefix(), clientv3.WithRev(revision+1), clientv3.WithCreatedNotify())
		created := <-watch
		return watch, created.Err()
	})
}

// There is only one setting, so its version reveals missed or duplicate events.
func (m *fleetMember) follow(watch clientv3.WatchChan, setting *mvccpb.KeyValue) {
	for ; ctx.Err() == nil; watch = m.watchAfter(setting.ModRevision) {
		for response := range watch {
			if err := response.Err(); err != nil {
				m.counts.add(m.counts.Broken, "a watch failed: "+err.Error())
			}
			for _, event := range response.Events {
				if event.Kv.Version != setting.Version+1 {
					m.counts.add(m.counts.Broken, "a watch missed or repeated a change")
				}
				setting = event.Kv
				m.revision.Store(setting.ModRevision)
			}
		}
	}
}

func (m *fleetMember) list() *clientv3.GetResponse {
	return retry(m, func() (*clientv3.GetResponse, error) {
		return m.client.Get(ctx, settingsPrefix, clientv3.WithPrefix())
	})
}

func (m *fleetMember) renew() {
	if _, err := m.client.KeepAliveOnce(ctx, clientv3.LeaseID(m.lease.Load())); err != nil {
		m.counts.add(m.counts.Broken, "a renewal failed: "+err.Error())
	}
}

// retry repeats a call that clientv3 gave up on, as an application would, and counts the retries.
func retry[T any](m *fleetMember, call func() (T, error)) T {
	for {
		response, err := call()
		if err == nil || ctx.Err() != nil {
			return must(response, err)
		}
		m.counts.add(m.counts.Repeated, err.Error())
		time.Sleep(time.Second)
	}
}

// A connectionCounter is a stats.Handler that counts established connections, both current and total.
type connectionCounter struct{ connections, opened atomic.Int64 }

func (c *connectionCounter) HandleConn(_ context.Context, event stats.ConnStats) {
	if _, begins := event.(*stats.ConnBegin); begins {
		c.connections.Add(1)
		c.opened.Add(1)
	} else {
		c.connections.Add(-1)
	}
}

func (*connectionCounter) TagConn(c context.Context, _ *stats.ConnTagInfo) context.Context { return c }
func (*connectionCounter) TagRPC(c context.Context, _ *stats.RPCTagInfo) context.Context   { return c }
func (*connectionCounter) HandleRPC(context.Context, stats.RPCStats)                       {}
