package main

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	_ "google.golang.org/grpc/health" // enables healthCheckConfig
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/resolver"
	"google.golang.org/grpc/resolver/manual"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/encoding/protowire"
)

const (
	transferPath  = "/mokv.v1.Cluster/TransferLeadership"
	drainPath     = "/mokv.v1.Cluster/Drain"
	serviceConfig = `{"loadBalancingConfig": [{"round_robin": {}}], "healthCheckConfig": {"serviceName": "mokv.v1.KV"}}`
)

func clusterCalls(addrs []string, certs string) map[string]call {
	state := resolver.State{}
	for _, addr := range addrs {
		state.Addresses = append(state.Addresses, resolver.Address{Addr: addr})
	}
	nodes := manual.NewBuilderWithScheme("nodes")
	nodes.InitialState(state)
	all := connect("nodes:///server.mokv.internal", certs, "root",
		grpc.WithResolvers(nodes), grpc.WithDefaultServiceConfig(serviceConfig), grpc.WithNoProxy())
	first := connect(addrs[0], certs, "root")
	return map[string]call{
		"round robin":   func(ctx context.Context) (any, error) { return overTransfers(ctx, all) },
		"health checks": func(ctx context.Context) (any, error) { return whileDrained(ctx, all, first) },
		"hedging":       func(ctx context.Context) (any, error) { return nil, hedged(ctx, first) },
	}
}

// overTransfers sets one key through all nodes while leadership moves, and returns how often it was set.
func overTransfers(ctx context.Context, all *grpc.ClientConn) (any, error) {
	var written atomic.Int64
	var isOver atomic.Bool
	writers := make(chan error)
	go func() {
		writers <- together(8, func() error {
			for !isOver.Load() {
				if err := invoke(ctx, all, setPath, field(nil, 1, "counted"), new([]byte)); err != nil {
					return err
				}
				written.Add(1)
			}
			return nil
		})
	}()
	var err error
	for range 4 {
		_, unreached := untilServedBy(ctx, all, 3)
		err = errors.Join(err, unreached, invoke(ctx, all, transferPath, nil, new([]byte)))
	}
	isOver.Store(true)
	err = errors.Join(err, <-writers)
	return written.Load(), err
}

// whileDrained returns the nodes that receive calls while one reports NOT_SERVING.
func whileDrained(ctx context.Context, all, one *grpc.ClientConn) (any, error) {
	_, before := untilServedBy(ctx, all, 3)
	drained := protowire.AppendVarint(protowire.AppendTag(nil, 1, protowire.VarintType), 1)
	fatal(invoke(ctx, one, drainPath, drained, new([]byte)))
	serving, during := untilServedBy(ctx, all, 2)
	fatal(invoke(ctx, one, drainPath, nil, new([]byte)))
	_, after := untilServedBy(ctx, all, 3)
	return serving, errors.Join(before, during, after)
}

// untilServedBy writes until a series of calls is spread over count nodes.
func untilServedBy(ctx context.Context, all *grpc.ClientConn, count int) (map[string]bool, error) {
	for {
		serving := map[string]bool{}
		for range 12 {
			var node peer.Peer
			if err := invoke(ctx, all, setPath, field(nil, 1, "probe"), new([]byte), grpc.Peer(&node)); err != nil {
				return nil, err
			}
			serving[node.Addr.String()] = true
		}
		if len(serving) == count {
			return serving, nil
		}
	}
}

// hedged sends each read twice and cancels one, manually because grpc-go has no hedging policy. A watch on the same
// connection must survive the cancellations.
func hedged(ctx context.Context, conn *grpc.ClientConn) error {
	key := field(nil, 1, "hedged")
	watch := begin(ctx, conn, watchPath, field(nil, 1, string(key)))
	created := watch.RecvMsg(new([]byte))
	reads := together(30, func() error {
		for range 100 {
			losing, cancel := context.WithCancel(ctx)
			begin(losing, conn, getPath, key)
			winner := begin(ctx, conn, getPath, key)
			cancel()
			if err := winner.RecvMsg(new([]byte)); status.Code(err) != codes.NotFound {
				return fmt.Errorf("a hedged read: %v", err)
			}
		}
		return nil
	})
	return errors.Join(created, reads, invoke(ctx, conn, setPath, key, new([]byte)), watch.RecvMsg(new([]byte)))
}

func begin(ctx context.Context, conn *grpc.ClientConn, path string, request []byte) grpc.ClientStream {
	stream, err := conn.NewStream(ctx, &grpc.StreamDesc{ServerStreams: true}, path, raw)
	fatal(err)
	fatal(stream.SendMsg(&request))
	return stream
}

func together(count int, work func() error) error {
	var group sync.WaitGroup
	failures := make([]error, count)
	for index := range count {
		group.Go(func() { failures[index] = work() })
	}
	group.Wait()
	return errors.Join(failures...)
}
