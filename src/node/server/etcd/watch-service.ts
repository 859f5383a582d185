import { setTimeout as delay, setImmediate } from 'node:timers/promises';
import { etcdserverpb as pb } from '../../../api/gen/etcd.js';
import { MokvError } from '../../../shared/errors.ts';
import { isForLeader } from '../../../shared/leader-errors.ts';
import { serialQueue } from '../../../shared/serial-queue.ts';
import { isEmpty } from '../access/key-bounds.ts';
import type { Policy } from '../access/policy.ts';
import type { ResponseStream } from '../grpc/response-stream.ts';
import { bidiStream, type Rpc, type ServedCall } from '../grpc/rpc.ts';
import { checkContents, endOfWatches } from '../keys/store-reads.ts';
import { noRevision } from './errors.ts';
import { beginUse, checkUse, readOf, usesKeys } from './key-access.ts';
import { ResponseRoom } from './large-responses.ts';
import type { EtcdContext } from './member.ts';
import { etcdMethod, messageLimits } from './method.ts';
import { boundsOf, keyOf } from './operations.ts';
import type { RangeFeed } from './range-feed.ts';
import { Watch } from './watch.ts';

const limits = {
  /** How often a stream looks at the leader and the policy. */
  tickMs: 1000,
  /** A watch that asks for progress learns it when it has had no event for so long. */
  progressTicks: 5,
  /** The pause of a node that has no leader to become ready with. */
  retryMs: 100,
} as const;

/** The id in a response that is for all watches of the stream, or for one that was refused. */
const noWatch = -1n;

export const watchMethod = {
  ...etcdMethod('/etcdserverpb.Watch/Watch', pb.WatchRequest, pb.WatchResponse),
  requestStream: true,
  responseStream: true,
};

/** The service etcdserverpb.Watch. */
export function watchRpc(context: EtcdContext, feed: RangeFeed): Rpc {
  return bidiStream({
    method: watchMethod,
    isEndless: true,
    ...usesKeys('watch'),
    handle: (requests, stream, _, call) =>
      new WatchStream(context, feed, call, stream).run(requests),
  });
}

interface OpenWatch {
  readonly watch: Watch;
  readonly held: readonly Disposable[];
  quietTicks: number;
  /** The revision from which the client would go on at another node. */
  knownRevision: number;
}

/** The watches of one call. They take turns, at the pace at which the caller reads. */
class WatchStream {
  readonly #context: EtcdContext;
  readonly #feed: RangeFeed;
  readonly #call: ServedCall;
  readonly #stream: ResponseStream<Uint8Array>;
  readonly #open = new Map<bigint, OpenWatch>();
  readonly #due = new Set<Watch>();
  readonly #queue = serialQueue();
  readonly #failed = Promise.withResolvers<never>();
  /** All open watches are allowed by this one. */
  #policy: Policy | undefined;
  #nextId = 0n;
  #isDelivering = false;
  #owesProgress = false;
  #isEnded = false;

  constructor(
    context: EtcdContext,
    feed: RangeFeed,
    call: ServedCall,
    stream: ResponseStream<Uint8Array>,
  ) {
    this.#context = context;
    this.#feed = feed;
    this.#call = call;
    this.#stream = stream;
  }

  /** Resolves when the caller leaves. The watches go on after its last request. */
  async run(requests: AsyncIterable<pb.WatchRequest>): Promise<void> {
    const timer = setInterval(() => this.#step(() => this.#tick()), limits.tickMs).unref();
    this.#stream.beforeBreakOff(() => this.#handOver());
    this.#serve(requests).catch(this.#failed.reject);
    try {
      await Promise.race([this.#failed.promise, this.#stream.whenCancelled()]);
    } finally {
      this.#isEnded = true;
      clearInterval(timer);
      for (const id of this.#open.keys()) this.#close(id);
    }
  }

  async #serve(requests: AsyncIterable<pb.WatchRequest>): Promise<void> {
    const { member } = this.#context;
    // The clients of etcd give a watch up when it hears of no leader, even if they did not require one.
    while (!(member.isReady || this.#isEnded)) {
      await member
        .ready(this.#call)
        .catch((error: unknown) =>
          isForLeader(error) ? delay(limits.retryMs) : Promise.reject(error),
        );
    }
    for await (const { createRequest, cancelRequest, progressRequest } of requests) {
      checkContents(this.#context.node);
      // To the caller, the present has every write that it has seen acknowledged.
      if (progressRequest || createRequest?.startRevision === 0) await member.catchUp();
      await this.#step(() => {
        if (createRequest) this.#create(createRequest);
        else if (cancelRequest) this.#cancel(cancelRequest.watchId ?? 0n, {});
        else if (progressRequest) this.#owesProgress = true;
      });
    }
  }

  /** Does one thing at a time, when the caller has room for a response. A failure ends the call. */
  #step(work: () => Promise<void> | void): Promise<void> {
    return this.#queue(async () => {
      if (!this.#isEnded) await this.#stream.drained();
      if (this.#isEnded) return;
      this.#recheck();
      await work();
      if (this.#owesProgress && this.#due.size === 0) this.#sendProgress();
    }).catch(this.#failed.reject);
  }

  #create(request: pb.IWatchCreateRequest): void {
    try {
      const watch = this.#watchOf(request);
      const held = [this.#context.watches.take(this.#call.user), this.#feed.subscribe(watch)];
      this.#open.set(watch.id, {
        watch,
        held,
        quietTicks: 0,
        knownRevision: watch.startRevision || this.#context.node.revision,
      });
      this.#send({ watchId: watch.id, created: true });
      if (watch.startRevision > 0) watch.missed(watch.startRevision);
    } catch (error) {
      this.#send({
        watchId: noWatch,
        created: true,
        canceled: true,
        cancelReason: reasonOf(error),
      });
    }
  }

  #watchOf(request: pb.IWatchCreateRequest): Watch {
    const { key, rangeEnd, startRevision, watchId } = request;
    const bounds = boundsOf(keyOf(key?.length ? key : Buffer.of(0)), rangeEnd);
    if ((startRevision ?? 0) < 0) throw noRevision('compacted');
    beginUse(this.#context, this.#call, readOf('watch', bounds));
    if (isEmpty(bounds)) throw new MokvError('INVALID_ARGUMENT', 'mvcc: watcher range is empty');
    if (watchId && this.#open.has(watchId)) {
      throw new MokvError(
        'INVALID_ARGUMENT',
        'mvcc: duplicate watch ID provided on the WatchStream',
      );
    }
    return new Watch(watchId || this.#freeId(), bounds, request, (watch) => {
      this.#due.add(watch);
      if (!this.#isDelivering) void this.#deliverAll();
    });
  }

  #freeId(): bigint {
    while (this.#open.has(this.#nextId)) this.#nextId += 1n;
    this.#nextId += 1n;
    return this.#nextId - 1n;
  }

  #cancel(watchId: bigint, why: pb.IWatchResponse): void {
    if (this.#open.has(watchId)) this.#send({ watchId, canceled: true, ...why });
    this.#close(watchId);
  }

  #close(id: bigint): void {
    const open = this.#open.get(id);
    if (open === undefined) return;
    for (const held of open.held) held[Symbol.dispose]();
    this.#due.delete(open.watch);
    this.#open.delete(id);
  }

  async #deliverAll(): Promise<void> {
    this.#isDelivering = true;
    for (const watch of this.#due) {
      await this.#feed.turn();
      await this.#step(() => this.#deliver(watch));
      if (watch.isDue) await setImmediate();
    }
    this.#isDelivering = false;
  }

  async #deliver(watch: Watch): Promise<void> {
    const {
      node: { history },
      member,
    } = this.#context;
    const open = this.#open.get(watch.id);
    if (open?.watch !== watch) return;
    using room = new ResponseRoom(this.#context.largeResponses, this.#call);
    const delivery = await watch.next(history, room);
    if (delivery === undefined) {
      this.#cancel(watch.id, {
        header: member.header(0),
        compactRevision: history.compactedRevision + 1,
      });
      return;
    }
    // A watch that has more goes to the end of the line.
    if (this.#due.delete(watch) && watch.isDue) this.#due.add(watch);
    if (delivery.events.length === 0) return;
    open.quietTicks = 0;
    open.knownRevision = delivery.revision;
    const header = member.header(delivery.revision);
    const parts = watch.request.fragment ? fragmentsOf(delivery.events) : [delivery.events];
    for (const events of parts)
      this.#send({ header, watchId: watch.id, fragment: events !== parts.at(-1) }, events);
  }

  /** Says that all watches have every event up to the present revision. */
  #sendProgress(): void {
    this.#owesProgress = false;
    const all = [...this.#open.values()];
    if (all.length > 0 && all.every(({ watch }) => this.#isAtPresent(watch)))
      this.#send({ watchId: noWatch });
  }

  /**
   * A watch of quiet keys could not go on from its last event once the history has dropped that. Progress that nobody
   * asked for is the lesser surprise, and is sent when the event is in the older half of what remains.
   */
  #handOver(): void {
    const { revision, history } = this.#context.node;
    if (history.compactedRevision === 0) return;
    const middle = (history.compactedRevision + revision) / 2;
    if ([...this.#open.values()].some(({ knownRevision }) => knownRevision < middle))
      this.#sendProgress();
  }

  /** A client goes on after the revision of its last progress, which therefore must not be before its start. */
  #isAtPresent(watch: Watch): boolean {
    return !watch.isDue && watch.startRevision <= this.#context.node.revision + 1;
  }

  #tick(): void {
    const { node } = this.#context;
    const end = endOfWatches(node);
    if (end !== undefined) throw end;
    this.#call.checkLeader();
    for (const [watchId, open] of this.#open) {
      open.quietTicks += 1;
      const isTime =
        open.watch.request.progressNotify && open.quietTicks % limits.progressTicks === 0;
      if (isTime && this.#isAtPresent(open.watch)) this.#send({ watchId });
    }
  }

  #recheck(): void {
    const { policy } = this.#context.authorization;
    if (policy === this.#policy) return;
    this.#policy = policy;
    for (const [id, { watch }] of this.#open) {
      try {
        checkUse(this.#context, this.#call.user, readOf('watch', watch.bounds));
      } catch (error) {
        this.#cancel(id, { cancelReason: reasonOf(error) });
      }
    }
  }

  #send(response: pb.IWatchResponse, events: readonly Uint8Array[] = []): void {
    const head = pb.WatchResponse.encode({
      header: this.#context.member.header(),
      ...response,
    }).finish();
    const message = Buffer.concat([head, ...events]);
    this.#stream.write(message, message.length);
  }
}

/** Each fragment is no larger than a request may be, unless its only event is. */
function fragmentsOf(events: readonly Uint8Array[]): (readonly Uint8Array[])[] {
  const fragments: Uint8Array[][] = [];
  let bytes = Number.POSITIVE_INFINITY;
  for (const event of events) {
    bytes += event.length;
    if (bytes > messageLimits.requestBytesMax) {
      fragments.push([]);
      bytes = event.length;
    }
    fragments.at(-1)?.push(event);
  }
  return fragments;
}

function reasonOf(error: unknown): string {
  if (!(error instanceof MokvError)) throw error;
  if (error.code !== 'PERMISSION_DENIED') return error.message;
  return 'rpc error: code = PermissionDenied desc = etcdserver: permission denied';
}
