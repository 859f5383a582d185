package main

import (
	"errors"
	"fmt"
	"slices"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/protobuf/proto"
)

// This file has the accepted differences from etcd 3.6 and 3.7. Where the two disagree, mokv does what applications
// rely on, and only the other one is excused here.

// forEtcd rewrites a request so that etcd matches mokv.
func (c *comparison) forEtcd(request proto.Message) proto.Message {
	switch r := request.(type) {
	case *pb.RangeRequest:
		// Without an order, etcd applies the limit before it sorts.
		if r.SortTarget != pb.RangeRequest_KEY && r.SortOrder == pb.RangeRequest_NONE {
			r = proto.CloneOf(r)
			r.SortOrder = pb.RangeRequest_ASCEND
		}
		return r
	case streamed:
		// etcd 3.7 does not stream sorted or filtered ranges, and 3.6 streams none.
		filters := r.MinModRevision | r.MaxModRevision | r.MinCreateRevision | r.MaxCreateRevision
		if c.isEtcd36 || filters != 0 || r.SortTarget != pb.RangeRequest_KEY || r.SortOrder == pb.RangeRequest_DESCEND {
			return c.forEtcd(r.RangeRequest)
		}
	case *pb.TxnRequest:
		r = proto.CloneOf(r)
		for _, op := range flattened(r) {
			if get, isRange := op.Request.(*pb.RequestOp_RequestRange); isRange {
				get.RequestRange = c.forEtcd(get.RequestRange).(*pb.RangeRequest)
			}
		}
		return r
	}
	return request
}

// isSameError allows for the order of checks: if a put's key and lease are both missing, etcd 3.6 reports the key, and
// 3.7 the lease.
func (c *comparison) isSameError(want, got error) bool {
	isReordered := errors.Is(want, rpctypes.ErrGRPCKeyNotFound) && errors.Is(got, rpctypes.ErrGRPCLeaseNotFound)
	return fmt.Sprint(want) == fmt.Sprint(got) || c.isEtcd36 && isReordered
}

// dropLostLeases removes the leases that etcd 3.7.5 omits from keys-only ranges (etcd-io/etcd#22209). Vitess needs
// them, and 3.6 has them.
func (c *comparison) dropLostLeases(request, got proto.Message) {
	switch r := request.(type) {
	case streamed:
		c.dropLostLeases(r.RangeRequest, got)
	case *pb.RangeRequest:
		if !c.isEtcd36 && r.GetKeysOnly() && r.SortTarget != pb.RangeRequest_VALUE {
			for _, kv := range got.(*pb.RangeResponse).GetKvs() {
				kv.Lease = 0
			}
		}
	case *pb.TxnRequest:
		response, ops := got.(*pb.TxnResponse), r.GetFailure()
		if response.GetSucceeded() {
			ops = r.GetSuccess()
		}
		for i, result := range response.GetResponses() {
			c.dropLostLeases(ops[i].GetRequestRange(), result.GetResponseRange())
			c.dropLostLeases(ops[i].GetRequestTxn(), result.GetResponseTxn())
		}
	}
}

// noteRewritten must be called before c.revision advances to the request's revision.
func (c *comparison) noteRewritten(request proto.Message, revision int64) {
	txn, isTxn := request.(*pb.TxnRequest)
	if !isTxn || revision == c.revision {
		return
	}
	ops := flattened(txn)
	deletes := slices.DeleteFunc(slices.Clone(ops), func(op *pb.RequestOp) bool { return op.GetRequestDeleteRange() == nil })
	for _, op := range ops {
		key := string(op.GetRequestPut().GetKey())
		if key != "" && slices.ContainsFunc(deletes, func(op *pb.RequestOp) bool { return covers(op, key) }) {
			c.rewritten[revision] = append(c.rewritten[revision], key)
		}
	}
}

// withoutRewritten drops the events of keys that one transaction put and deleted. etcd reports both changes, and mokv
// only their net effect.
func (c *comparison) withoutRewritten(events []*mvccpb.Event) *pb.WatchResponse {
	return &pb.WatchResponse{Events: slices.DeleteFunc(events, func(event *mvccpb.Event) bool {
		return slices.Contains(c.rewritten[event.Kv.ModRevision], string(event.Kv.Key))
	})}
}

// mayCrashEtcd reports whether a put needs a key that a delete without an end may have removed. etcd accepts the
// transaction and panics while applying it. mokv rejects it.
func mayCrashEtcd(txn *pb.TxnRequest) bool {
	ops := flattened(txn)
	return slices.ContainsFunc(ops, func(op *pb.RequestOp) bool {
		put := op.GetRequestPut()
		return (put.GetIgnoreValue() || put.GetIgnoreLease()) && slices.ContainsFunc(ops, func(op *pb.RequestOp) bool {
			return string(op.GetRequestDeleteRange().GetRangeEnd()) == "\x00" && covers(op, string(put.Key))
		})
	})
}

func covers(delete *pb.RequestOp, key string) bool {
	r := delete.GetRequestDeleteRange()
	first, end := string(r.Key), string(r.RangeEnd)
	if end == "" {
		return key == first
	}
	return key >= first && (end == "\x00" || key < end)
}

// flattened returns the operations of both branches, including nested ones.
func flattened(txn *pb.TxnRequest) (ops []*pb.RequestOp) {
	for _, op := range slices.Concat(txn.GetSuccess(), txn.GetFailure()) {
		ops = append(append(ops, op), flattened(op.GetRequestTxn())...)
	}
	return ops
}
