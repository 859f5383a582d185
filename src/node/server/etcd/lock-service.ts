import {
  v3electionpb as election,
  v3lockpb as lock,
  type mvccpb,
  etcdserverpb as pb,
} from '../../../api/gen/etcd.js';
import { serialQueue } from '../../../shared/async/serial-queue.ts';
import { MokvError } from '../../../shared/errors.ts';
import { byteStringOf, bytesOf } from '../../../shared/keys/byte-string.ts';
import { type KeyRange, rangeOfKey, rangeOfPrefix } from '../../kv/key-range.ts';
import { usesKeys } from '../grpc/call-audit.ts';
import { callLeader } from '../grpc/leader-calls.ts';
import type { ResponseStream } from '../grpc/response-stream.ts';
import { type Rpc, serverStream, unary } from '../grpc/rpc.ts';
import type { ServedCall } from '../grpc/served-call.ts';
import { concurrencyError, isCompacted } from './errors.ts';
import { kvMethods } from './kv-service.ts';
import { leaseMethods } from './lease-service.ts';
import type { EtcdContext } from './member.ts';
import { etcdMethod } from './method.ts';

const { SortOrder, SortTarget } = pb.RangeRequest;

const limits = {
  /** Lease TTL in seconds when the request has no lease, as in etcd. */
  ttl: 60,
  /**
   * Maximum concurrent lock transactions per user; the rest are queued. Thousands of waiters may wake or disconnect
   * together, and writes beyond `writes-per-user-max` would be rejected.
   */
  transactionsMax: 512,
} as const;

export const lockMethods = {
  lock: etcdMethod('/v3lockpb.Lock/Lock', lock.LockRequest, lock.LockResponse),
  unlock: etcdMethod('/v3lockpb.Lock/Unlock', lock.UnlockRequest, lock.UnlockResponse),
  campaign: etcdMethod(
    '/v3electionpb.Election/Campaign',
    election.CampaignRequest,
    election.CampaignResponse,
  ),
  proclaim: etcdMethod(
    '/v3electionpb.Election/Proclaim',
    election.ProclaimRequest,
    election.ProclaimResponse,
  ),
  leader: etcdMethod(
    '/v3electionpb.Election/Leader',
    election.LeaderRequest,
    election.LeaderResponse,
  ),
  observe: {
    ...etcdMethod(
      '/v3electionpb.Election/Observe',
      election.LeaderRequest,
      election.LeaderResponse,
    ),
    responseStream: true,
  },
  resign: etcdMethod(
    '/v3electionpb.Election/Resign',
    election.ResignRequest,
    election.ResignResponse,
  ),
};

/** Implements etcd's Lock and Election services, for clients that have no client-side implementation. */
export function lockRpcs(context: EtcdContext): Rpc[] {
  const rules = usesKeys('lock');
  const queue = serialQueue();
  let contenders = 0;
  const contenderFor = (call: ServedCall): Contender => {
    contenders += 1;
    const lane = `${contenders % limits.transactionsMax} ${call.caller.user}`;
    return new Contender(context, call, (work) => queue(work, lane));
  };
  return [
    unary({
      method: lockMethods.lock,
      ...rules,
      handle: async (request, call) => {
        const { header, leader } = await contenderFor(call).campaign(request);
        return { header, key: leader.key };
      },
    }),
    unary({
      method: lockMethods.unlock,
      ...rules,
      handle: ({ key }, call) =>
        contenderFor(call).transact({ success: [{ requestDeleteRange: { key } }] }),
    }),
    unary({
      method: lockMethods.campaign,
      ...rules,
      handle: (request, call) => contenderFor(call).campaign(request),
    }),
    unary({
      method: lockMethods.proclaim,
      ...rules,
      handle: async ({ leader, value }, call) => {
        const response = await contenderFor(call).ifQueued(leader, {
          requestPut: { ...leader, value },
        });
        if (!response.succeeded) throw concurrencyError('election: not leader');
        return response;
      },
    }),
    unary({
      method: lockMethods.leader,
      ...rules,
      handle: async ({ name }, call) => {
        const response = await contenderFor(call).first(name);
        if (response.kv === null) throw concurrencyError('election: no leader');
        return response;
      },
    }),
    serverStream({
      method: lockMethods.observe,
      isEndless: true,
      ...rules,
      handle: ({ name }, stream, call) => contenderFor(call).observe(name, stream),
    }),
    unary({
      method: lockMethods.resign,
      ...rules,
      handle: ({ leader }, call) =>
        contenderFor(call).ifQueued(leader, { requestDeleteRange: { ...leader } }),
    }),
  ];
}

type SerialRunner = (work: () => Promise<pb.TxnResponse>) => Promise<pb.TxnResponse>;

type QueueEntry = election.ILeaderKey | null | undefined;

interface TxnResult {
  readonly header: pb.IResponseHeader;
  readonly succeeded: boolean;
  /** The first key-value pair returned by the transaction's last operation, if that operation was a range read. */
  readonly kv: mvccpb.IKeyValue | null;
}

/**
 * Implements the lock recipe from etcd's Go client, so that the two interoperate: each contender puts the key
 * NAME/LEASE, and the oldest key wins. Uses ordinary KV calls on the caller's behalf, so permissions and auditing
 * apply.
 */
class Contender {
  readonly #context: EtcdContext;
  readonly #call: ServedCall;
  readonly #runSerially: SerialRunner;

  constructor(context: EtcdContext, call: ServedCall, runSerially: SerialRunner) {
    this.#runSerially = runSerially;
    this.#context = context;
    this.#call = call;
  }

  /** Resolves once the caller holds the lock, i.e. its key is the oldest in the queue. */
  async campaign(
    request: lock.LockRequest & Pick<election.ICampaignRequest, 'value'>,
  ): Promise<{ header: pb.IResponseHeader; leader: election.LeaderKey }> {
    const { leaderCalls, store } = this.#context;
    using _watch = store.countWatch(this.#call, queueRange(request.name));
    this.#call.markLongLived('watch');
    const { name, value = null } = request;
    const lease =
      request.lease ||
      (await callLeader(leaderCalls, leaseMethods.grant, { TTL: limits.ttl }, this.#call)).ID;
    const key = Buffer.concat([name, Buffer.from(`/${lease.toString(16)}`)]);
    const { kv } = await this.transact({
      success: [{ requestPut: { key, value, lease } }, { requestRange: { key } }],
    });
    const leader = new election.LeaderKey({ name, key, lease, rev: kv?.createRevision ?? 0 });
    try {
      return { header: await this.#waitUntilFirst(leader), leader };
    } catch (error) {
      // Best effort: if cleanup fails, the key is deleted when its lease expires.
      await Promise.allSettled([this.transact(buildWithdrawal(leader, kv?.modRevision ?? 0))]);
      throw error;
    }
  }

  first(name: Uint8Array): Promise<TxnResult> {
    return this.transact({
      success: [{ requestRange: { ...byAge(name), sortOrder: SortOrder.ASCEND } }],
    });
  }

  /** Sends the current leader (the oldest key) whenever the leader or its value changes. */
  async observe(name: Uint8Array, stream: ResponseStream<election.ILeaderResponse>): Promise<void> {
    using _watch = this.#context.store.countWatch(this.#call, queueRange(name));
    void stream.whenCancelled();
    let sent: number | null | undefined;
    while (!stream.cancelled) {
      const { header, kv } = await this.first(name);
      if (kv !== null && kv.modRevision !== sent)
        stream.write({ header, kv }, kv.value?.length ?? 0);
      sent = kv?.modRevision;
      await stream.waitForCapacity();
      const range = kv?.key ? rangeOfKey(byteStringOf(kv.key)) : queueRange(name);
      await this.#waitForChange(range, header, () => this.#context.member.checkLeader(this.#call));
    }
  }

  /** Runs the operation only if the contender's key still exists with the same create revision. */
  ifQueued(entry: QueueEntry, operation: pb.IRequestOp): Promise<TxnResult> {
    if (!entry) throw concurrencyError('"leader" field must be provided');
    const { key = null, rev: createRevision = null } = entry;
    return this.transact({
      compare: [{ key, target: pb.Compare.CompareTarget.CREATE, createRevision }],
      success: [operation],
    });
  }

  async transact(request: pb.ITxnRequest): Promise<TxnResult> {
    const { leaderCalls, member } = this.#context;
    const { header, succeeded, responses } = await this.#runSerially(() =>
      callLeader(leaderCalls, kvMethods.txn, request, { caller: this.#call.caller }),
    );
    const kv = responses.at(-1)?.responseRange?.kvs?.[0] ?? null;
    return { header: member.header(header?.revision ?? 0), succeeded, kv };
  }

  /** Watches only the preceding key in the queue, so that a release wakes a single contender. */
  async #waitUntilFirst(entry: election.LeaderKey): Promise<pb.IResponseHeader> {
    const before = {
      ...byAge(entry.name),
      sortOrder: SortOrder.DESCEND,
      maxCreateRevision: entry.rev - 1,
    };
    for (;;) {
      const { header, succeeded, kv } = await this.ifQueued(entry, { requestRange: before });
      if (this.#call.cancelled) throw new MokvError('CANCELLED', 'the client canceled the request');
      if (!succeeded) throw concurrencyError('mutex: session is expired');
      if (!kv?.key) return header;
      await this.#waitForChange(rangeOfKey(byteStringOf(kv.key)), header);
    }
  }

  /**
   * Resolves when the range may have changed since the header's revision, or when the call is canceled. Rejects if the
   * periodic `check` throws.
   */
  async #waitForChange(
    range: KeyRange,
    { revision }: pb.IResponseHeader,
    check?: () => void,
  ): Promise<void> {
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    const watcher = { range, reauthorize: () => this.#call.caller.reauthorize() };
    using _watch = this.#context.store.watchHub.open(watcher, (revision ?? 0) + 1, {
      waitForCapacity: () => undefined,
      isStalled: () => false,
      send: ({ events }) => events.length > 0 && resolve(),
      poll: () => (this.#call.cancelled ? resolve() : check?.()),
      end: (reason) => (isCompacted(reason) ? resolve() : reject(reason)),
    });
    await promise;
  }
}

/**
 * Builds the transaction that removes a failed call's key, written at `modRevision`, from the lock queue. Calls with
 * the same lease share one key, so the key is kept if a later call has rewritten it, or if an earlier call created it
 * and may hold the lock.
 */
function buildWithdrawal(
  { name, key, rev }: election.LeaderKey,
  modRevision: number,
): pb.ITxnRequest {
  const { CompareResult, CompareTarget } = pb.Compare;
  const deletion = [{ requestDeleteRange: { key } }];
  const isFirst = {
    ...byAge(name),
    target: CompareTarget.CREATE,
    result: CompareResult.GREATER,
    createRevision: rev - 1,
  };
  return {
    compare: [{ key, target: CompareTarget.MOD, modRevision }],
    success:
      modRevision === rev ? deletion : [{ requestTxn: { compare: [isFirst], failure: deletion } }],
  };
}

function queueRange(name: Uint8Array): KeyRange {
  return rangeOfPrefix(byteStringOf(Buffer.concat([name, Buffer.from('/')])));
}

/** Builds a request for the oldest or newest key in the lock queue. The caller sets the sort order. */
function byAge(name: Uint8Array): pb.IRangeRequest {
  const { start, end = start } = queueRange(name);
  return { key: bytesOf(start), rangeEnd: bytesOf(end), sortTarget: SortTarget.CREATE, limit: 1 };
}
