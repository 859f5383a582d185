package main

import (
	"fmt"
	"net"
	"strings"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
)

// nodeLimit is connections-max and watches-max on every node.
const nodeLimit = 64

// fullNode fills the last of three nodes without TLS, first with watches and then with connections.
func fullNode() {
	last := endpoints()[2]
	filler := connect(last)
	// The one free slot makes the node refuse a watch on a stream that already has another.
	for range nodeLimit - 1 {
		awaitCreated(filler.Watch(ctx, "idle", clientv3.WithCreatedNotify()))
	}
	readAndWatch()

	address := strings.TrimPrefix(last, "http://")
	for range nodeLimit {
		connection := must(net.Dial("tcp", address))
		defer connection.Close()
		must(connection.Write([]byte("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\x00\x00\x00\x04\x00\x00\x00\x00\x00")))
	}
	refused := must(grpc.NewClient(address, grpc.WithTransportCredentials(insecure.NewCredentials())))
	_, err := pb.NewKVClient(refused).Put(ctx, &pb.PutRequest{Key: []byte("refused")})
	expect(status.Code(err) == codes.Unavailable, "a full node answered %v", err)
	_, err = pb.NewKVClient(refused).Range(ctx, &pb.RangeRequest{Key: []byte("refused")})
	expect(strings.Contains(err.Error(), "too many connections"), "a full node answered %v", err)
	expect(must(filler.Get(ctx, "refused")).Count == 0, "a refused write was applied")
	readAndWatch()
}

// readAndWatch uses a new client, which sends its calls to all nodes in turn.
func readAndWatch() {
	client := connect(endpoints()...)
	defer client.Close()
	for range 30 {
		must(client.Get(ctx, "watched"))
		must(client.Put(ctx, "written", ""))
		must(client.Txn(ctx).Then(clientv3.OpDelete("written")).Commit())
	}
	var watches []clientv3.WatchChan
	for stream := range 9 {
		// Watches share a stream only if they have the same metadata.
		own := metadata.AppendToOutgoingContext(ctx, "stream", fmt.Sprint(stream))
		for range 2 {
			watch := client.Watch(own, "watched", clientv3.WithCreatedNotify())
			awaitCreated(watch)
			watches = append(watches, watch)
		}
	}
	revision := must(connect(endpoints()[0]).Put(ctx, "watched", "")).Header.Revision
	for _, watch := range watches {
		response := <-watch
		check(response.Err())
		expect(len(response.Events) == 1 && response.Events[0].Kv.ModRevision == revision, "a watch got %v", response)
	}
}

func awaitCreated(watch clientv3.WatchChan) {
	response := <-watch
	check(response.Err())
	expect(response.Created, "a watch ended before it was created")
}
