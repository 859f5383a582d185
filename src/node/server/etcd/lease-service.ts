import { randomBytes } from 'node:crypto';
import { etcdserverpb as pb } from '../../../api/gen/etcd.js';
import { keysService } from '../../../api/services.ts';
import { MokvError } from '../../../shared/errors.ts';
import { bytesOf } from '../../../shared/keys/byte-string.ts';
import { type Lease, wideLeaseId } from '../../kv/leases.ts';
import { callLeader, withRetry } from '../grpc/leader-calls.ts';
import type { ResponseStream } from '../grpc/response-stream.ts';
import { bidiStream, type Rpc, unary } from '../grpc/rpc.ts';
import type { ServedCall } from '../grpc/served-call.ts';
import { leaseNotFound } from '../store/outcomes.ts';
import { revocation } from '../store/store-leases.ts';
import { etcdError, expectEtcdOutcome } from './errors.ts';
import { type EtcdContext, timeToLiveMethod } from './member.ts';
import { etcdMethod } from './method.ts';
import { toLeaseIdOrAlias } from './operations.ts';
import { SharedRenewals } from './shared-renewals.ts';

export const limits = {
  /** TTL bounds in seconds, as in etcd. Shorter TTLs are raised to the minimum. */
  ttlMin: 2,
  ttlMax: 9_000_000_000,
  /** Maximum concurrent renewals per keep-alive stream. */
  renewalsMax: 256,
} as const;

export const leaseMethods = {
  grant: etcdMethod('/etcdserverpb.Lease/LeaseGrant', pb.LeaseGrantRequest, pb.LeaseGrantResponse),
  revoke: etcdMethod(
    '/etcdserverpb.Lease/LeaseRevoke',
    pb.LeaseRevokeRequest,
    pb.LeaseRevokeResponse,
  ),
  keepAlive: {
    ...etcdMethod(
      '/etcdserverpb.Lease/LeaseKeepAlive',
      pb.LeaseKeepAliveRequest,
      pb.LeaseKeepAliveResponse,
    ),
    requestStream: true,
    responseStream: true,
  },
  timeToLive: timeToLiveMethod,
  leases: etcdMethod(
    '/etcdserverpb.Lease/LeaseLeases',
    pb.LeaseLeasesRequest,
    pb.LeaseLeasesResponse,
  ),
};

/** Implements etcdserverpb.Lease. */
export function leaseRpcs(context: EtcdContext): Rpc[] {
  const { member, store } = context;
  const onLeader = { onLeader: true, relay: member.relay, requires: { type: 'anyGrant' } } as const;
  return [
    unary({
      method: leaseMethods.grant,
      ...onLeader,
      requires: { type: 'someKey', actions: ['produce'] },
      handle: (request, call) => grant(context, call, request),
    }),
    unary({
      method: leaseMethods.revoke,
      ...onLeader,
      audit: { type: 'keys', usesOf: () => [revocation] },
      handle: async ({ ID }, call) => {
        const lease = await find(context, call, ID);
        if (lease === undefined) throw leaseNotFound();
        const { revision } = await store.leases.revoke(call, lease.id);
        return { header: member.header(revision) };
      },
    }),
    bidiStream({
      method: leaseMethods.keepAlive,
      // Mark the stream as long-lived, so that it ends with an error on shutdown. The jetcd and etcd3 (Node.js) clients
      // reopen the stream only after an error. If it ended with OK, their leases would expire.
      endlessAs: 'keepAlive',
      requires: { type: 'anyGrant' },
      handle: (requests, stream, call) => keepAlive(context, call, requests, stream),
    }),
    unary({
      method: leaseMethods.timeToLive,
      ...onLeader,
      isIdempotent: true,
      handle: (request, call) => timeToLive(context, call, request),
    }),
    unary({
      method: leaseMethods.leases,
      ...onLeader,
      isIdempotent: true,
      handle: async (_, call) => {
        await member.ready(call);
        const leases = await store.leases.list(call.caller);
        leases.sort((one, other) => one.expiresAtMs - other.expiresAtMs);
        return {
          header: member.header(),
          leases: leases.map(({ id, alias }) => ({ ID: BigInt(alias ?? id) })),
        };
      },
    }),
  ];
}

async function grant(
  { member, store }: EtcdContext,
  call: ServedCall,
  request: pb.LeaseGrantRequest,
): Promise<pb.ILeaseGrantResponse> {
  // COMPACTED is used only because it maps to OUT_OF_RANGE, the status that etcd returns.
  if (request.TTL > limits.ttlMax) throw etcdError('COMPACTED', 'too large lease TTL');
  await member.ready(call);
  const TTL = Math.max(request.TTL, limits.ttlMin);
  const chosen = toLeaseIdOrAlias(request.ID);
  const name =
    typeof chosen === 'string'
      ? { leaseId: randomId(), leaseAlias: chosen }
      : { leaseId: chosen || randomId() };
  const { revision } = expectEtcdOutcome(
    await store.leases.grant(call.caller, { ttlMs: TTL * 1000, ...name }),
    'lease',
  );
  return { header: member.header(revision), ID: wideLeaseId(name), TTL };
}

/**
 * Generates a random lease ID. It is large enough not to collide with small user-chosen IDs, but exactly representable
 * as a double for languages without int64.
 */
function randomId(): number {
  return 2 ** 52 + Number(randomBytes(8).readBigUInt64BE() >> 12n);
}

/** Looks up a lease, skipping the round trip to the leader if its numeric ID is known locally. */
async function find(
  { node, member, store }: EtcdContext,
  call: ServedCall,
  id: bigint,
): Promise<Lease | undefined> {
  await member.ready(call);
  const name = toLeaseIdOrAlias(id);
  // A lookup by alias always needs a read barrier, because the alias may have been reassigned to another lease.
  if (typeof name === 'string' || node.read(call.caller).lease(name) === undefined)
    await store.reads.barrier();
  return node.read(call.caller).lease(name);
}

async function timeToLive(
  { member, store: { leases } }: EtcdContext,
  call: ServedCall,
  { ID, keys }: pb.LeaseTimeToLiveRequest,
): Promise<pb.ILeaseTimeToLiveResponse> {
  await member.ready(call);
  const lease = await leases.find(call.caller, toLeaseIdOrAlias(ID));
  const header = member.header();
  if (lease === undefined) return { header, ID, TTL: -1 };
  // Subtract 1 ms from the remaining TTL, because the current millisecond has partly elapsed.
  const leftMs = leases.remainingMs(lease) - 1;
  const attached = keys ? await leases.keysOf(call.caller, lease) : [];
  return {
    header,
    ID,
    TTL: toSeconds(leftMs),
    grantedTTL: toSeconds(lease.ttlMs),
    keys: attached.map(bytesOf),
  };
}

/** Renews leases concurrently and responds in request order. The first error fails the call. */
async function keepAlive(
  context: EtcdContext,
  call: ServedCall,
  requests: AsyncIterable<pb.LeaseKeepAliveRequest>,
  stream: ResponseStream<pb.ILeaseKeepAliveResponse>,
): Promise<void> {
  const ended = Promise.withResolvers<void>();
  const renewals = new SharedRenewals(
    { renew: (id) => renew(context, call, id), lookUp: (id) => grantedTtl(context, call, id) },
    context.node.pacer.now,
  );
  const respondToAll = async (): Promise<void> => {
    let responded = Promise.resolve();
    let count = 0;
    for await (const { ID } of requests) {
      responded = Promise.all([renewals.renew(ID), responded]).then(([TTL]) => {
        stream.write({ header: context.member.header(), ID, TTL }, responseBytes);
        return stream.drained();
      });
      responded.catch(ended.reject);
      count += 1;
      if (count % limits.renewalsMax === 0) await responded;
    }
    await responded;
  };
  respondToAll().then(ended.resolve, ended.reject);
  await ended.promise;
}

const responseBytes = 64;

/** Renews a lease and returns its TTL in seconds, or 0 if it does not exist. Safe to retry. */
async function renew(context: EtcdContext, call: ServedCall, id: bigint): Promise<number> {
  const name = toLeaseIdOrAlias(id);
  // While the local store is unavailable (loading a snapshot), skip the lease lookup, since the leader validates the ID
  // anyway. The exception is an etcd lease ID that is negative or too large for a JavaScript number: it is stored as a
  // string alias and must be resolved locally.
  const skipsLookup = typeof name === 'number' && !context.node.hasStore;
  const leaseId = skipsLookup ? name : (await find(context, call, id))?.id;
  if (!leaseId) return 0;
  try {
    const options = withRetry(call, { retrySafety: () => 'always' });
    const request = { leaseId };
    const { ttlMs } = await callLeader(
      context.leaderCalls,
      keysService.keepLease,
      request,
      options,
    );
    return toSeconds(ttlMs);
  } catch (error) {
    if (error instanceof MokvError && error.code === 'NOT_FOUND') return 0;
    throw error;
  }
}

async function grantedTtl(
  { node, store }: EtcdContext,
  call: ServedCall,
  id: bigint,
): Promise<number> {
  await store.reads.barrier();
  return toSeconds(node.read(call.caller).lease(toLeaseIdOrAlias(id))?.ttlMs ?? 0);
}

function toSeconds(ms: number): number {
  return Math.max(0, Math.floor(ms / 1000));
}
