package main

import (
	"fmt"
	"math"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	electionpb "go.etcd.io/etcd/server/v3/etcdserver/api/v3election/v3electionpb"
	lockpb "go.etcd.io/etcd/server/v3/etcdserver/api/v3lock/v3lockpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"
)

// lockServices compares the server-side Lock and Election services, used by clients without their own recipes.
func lockServices() {
	const lease, unknown = math.MaxInt64 - 5, 404
	c := newComparison()
	name := []byte("office\xff")
	key := fmt.Appendf(nil, "%s/%x", name, lease)
	c.send(&pb.LeaseGrantRequest{ID: lease, TTL: 100_000})
	leader := &electionpb.LeaderKey{Name: name, Key: key, Lease: lease, Rev: c.revision + 1}
	former := &electionpb.LeaderKey{Name: name, Key: key, Lease: lease, Rev: c.revision}
	for _, request := range []proto.Message{
		&electionpb.LeaderRequest{Name: name},
		&electionpb.CampaignRequest{Name: name, Lease: unknown},
		&electionpb.CampaignRequest{Name: name, Lease: lease, Value: []byte("first")},
		&electionpb.ProclaimRequest{Leader: leader, Value: []byte("second")},
		&electionpb.ProclaimRequest{Leader: former, Value: []byte("never")},
		&electionpb.ProclaimRequest{},
		&electionpb.ResignRequest{},
		&electionpb.ResignRequest{Leader: former},
		&electionpb.LeaderRequest{Name: name},
		&electionpb.ResignRequest{Leader: leader},
		&lockpb.LockRequest{Name: name, Lease: unknown},
		&lockpb.LockRequest{Name: name, Lease: lease},
		&lockpb.UnlockRequest{Key: key},
		&lockpb.UnlockRequest{Key: key},
		&lockpb.UnlockRequest{},
	} {
		c.send(request)
		c.send(everything())
	}
	c.end()
}

func callLockService(conn *grpc.ClientConn, request proto.Message) (answer, error) {
	locks, elections := lockpb.NewLockClient(conn), electionpb.NewElectionClient(conn)
	switch r := request.(type) {
	case *lockpb.LockRequest:
		return locks.Lock(ctx, r)
	case *lockpb.UnlockRequest:
		return locks.Unlock(ctx, r)
	case *electionpb.CampaignRequest:
		return elections.Campaign(ctx, r)
	case *electionpb.ProclaimRequest:
		return elections.Proclaim(ctx, r)
	case *electionpb.LeaderRequest:
		return elections.Leader(ctx, r)
	case *electionpb.ResignRequest:
		return elections.Resign(ctx, r)
	}
	panic(fmt.Sprintf("no method takes a %T", request))
}

// etcd's Lock and Election services report KV errors as Unknown. mokv deliberately preserves the original codes.
func withInnerCode(request proto.Message, err error) error {
	switch request.(type) {
	case *lockpb.LockRequest, *lockpb.UnlockRequest, *electionpb.CampaignRequest:
		if known, is := rpctypes.Error(err).(rpctypes.EtcdError); is {
			return status.Error(known.Code(), known.Error())
		}
	}
	return err
}
