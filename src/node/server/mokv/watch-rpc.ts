import { mokv } from '../../../api/gen/messages.js';
import { keysService } from '../../../api/services.ts';
import { race } from '../../../shared/async/abort.ts';
import { MokvError } from '../../../shared/errors.ts';
import { isEmpty } from '../../kv/key-range.ts';
import { type StoreView, treesOf } from '../../kv/store-state.ts';
import { poll } from '../../runtime/poll.ts';
import { compactedError, invalid } from '../errors.ts';
import type { ResponseStream } from '../grpc/response-stream.ts';
import { type Rpc, serverStream } from '../grpc/rpc.ts';
import { namedRange } from '../store/key-access.ts';
import type { ReadPermission } from '../store/key-permissions.ts';
import type { StoreService } from '../store/store-service.ts';
import type { EventBatch } from '../watch/event-batch.ts';
import type { Watch, WatchEncoder } from '../watch/watch.ts';
import { rangeRules } from './key-rpc.ts';
import { itemBytesOf } from './responses.ts';
import { WatchMessages } from './watch-messages.ts';

const { Kind } = mokv.v1.WatchResponse;

const limits = {
  progressMsDefault: 10_000,
  progressMsMin: 100,
  progressMsMax: 10 * 60_000,
  /** A watch's initial keys are sent in messages of about this size. */
  chunkBytesMin: 64 * 1024,
  /** Poll interval while a new watch waits for the node to be up to date. */
  pollMs: 100,
} as const;

/** The mokv.v1.KV Watch method. Responses are pre-encoded and framed so that watchers can share them. */
export function watchRpc(store: StoreService): Rpc {
  return serverStream<mokv.v1.WatchRequest, Buffer>({
    method: { ...keysService.watch, responseSerialize: (frame: Buffer) => frame, isFramed: true },
    isEndless: true,
    ...rangeRules('watch'),
    handle: async (request, stream, call) => {
      using permit = store.watch(call, namedRange(request.range), 'omit');
      try {
        await new WatchCall(store, permit.permission, request, stream).run();
      } catch (error) {
        permit.failed(error);
        throw error;
      }
    },
  });
}

type WatchContext = Pick<StoreService, 'node' | 'reads' | 'watchHub'>;

/** Serves one Watch call: the initial keys if requested, then the changes that the user may read. */
export class WatchCall implements WatchEncoder {
  readonly #context: WatchContext;
  readonly #permission: ReadPermission;
  readonly #request: mokv.v1.WatchRequest;
  readonly #stream: ResponseStream<Buffer>;
  readonly #progressMs: number;
  readonly #messages: WatchMessages;
  readonly #ended = Promise.withResolvers<void>();
  #watch: Watch | undefined;
  /** Set while the initial keys are being sent. */
  #initial: Promise<void> | undefined;
  /**
   * Events whose sending is delayed until we know whether the user will receive more events from the same revision. If
   * so, their message must be flagged as `partial`.
   */
  #held: EventBatch | undefined;
  #progress: NodeJS.Timeout | undefined;
  /** Time of the last write to the stream. Kept as an integer so that V8 stores it without a heap allocation. */
  #writtenAtMs = 0;
  /** The revision after which the client would resume on another node. */
  #knownRevision = 0;

  constructor(
    context: WatchContext,
    right: ReadPermission,
    request: mokv.v1.WatchRequest,
    stream: ResponseStream<Buffer>,
  ) {
    this.#context = context;
    this.#permission = right;
    this.#request = request;
    this.#stream = stream;
    if (request.initial && request.fromRevision > 0)
      throw invalid('a watch request cannot set both "initial" and "from_revision"');
    if (isEmpty(right.range)) throw invalid('the key range is empty');
    this.#progressMs = parseProgressInterval(request);
    this.#messages = new WatchMessages(request, context.node);
  }

  /** Resolves when the client cancels the watch, and rejects if the watch fails. */
  async run(): Promise<void> {
    const { node, watchHub } = this.#context;
    await this.#waitUntilFresh();
    this.#permission.reauthorize();
    const first = this.#request.fromRevision || node.summary.revision + 1;
    if (first <= node.summary.history.compactedRevision) throw compactedError(node, first);
    using watch = watchHub.open(this.#permission, first, this);
    this.#watch = watch;
    this.#mark(Kind.CREATED, first - 1, watch.behindAtStart !== undefined);
    if (this.#request.initial) {
      this.#initial = this.#sendInitial(node.read(this.#permission).view());
      this.#initial.then(
        () => {
          this.#initial = undefined;
        },
        (error: unknown) => watch.end(error),
      );
    }
    this.#scheduleProgress(this.#progressMs);
    void this.#stream.whenCancelled().then(this.#ended.resolve);
    try {
      await this.#ended.promise;
    } finally {
      clearTimeout(this.#progress);
      this.#watch = undefined;
    }
  }

  waitForCapacity(bytes: number): Promise<void> | undefined {
    return this.#initial ?? this.#stream.waitForCapacity(bytes);
  }

  isStalled(): boolean {
    return this.#stream.isStalled();
  }

  send(batch: EventBatch): void {
    const allowed = this.#permission.allowsAll
      ? batch
      : batch.filter(({ key }) => this.#permission.allows(key));
    if (allowed.events.length > 0) {
      this.#release(this.#held?.lastRevision === allowed.revision);
      this.#held = allowed;
    }
    if (!batch.isPartial) this.#release(false);
  }

  poll(behind: MokvError | undefined): void {
    const { node, watchHub } = this.#context;
    // Drop a client that stalls while receiving the watch's initial key listing. The listing is read from a
    // point-in-time view of the store, which keeps every value overwritten since then in memory.
    const first = this.#watch?.firstRevision ?? 0;
    if (this.#initial && first <= node.summary.history.compactedRevision && this.isStalled()) {
      throw compactedError(node, first);
    }
    if (behind !== undefined) {
      if (this.#isCaughtUp) this.#mark(Kind.PROGRESS, node.summary.revision, true);
      throw behind;
    }
    if (watchHub.needsProgress(this.#knownRevision)) this.#sendProgress();
  }

  end(reason: unknown): void {
    this.#watch = undefined;
    this.#ended.reject(reason);
  }

  /** Waits for an election or node startup to finish. A stale node can only replay revisions that it already has. */
  async #waitUntilFresh(): Promise<void> {
    const { node, reads, watchHub } = this.#context;
    const { fromRevision, initial } = this.#request;
    if (fromRevision === 0) {
      return watchHub.waitUnlessStale(() =>
        reads.barrierFor(initial ? [this.#permission.range] : []),
      );
    }
    const isKnown = (): true | undefined =>
      node.freshness.isCurrent || node.freshness.isStale || this.#stream.cancelled || undefined;
    await poll(Number.POSITIVE_INFINITY, isKnown, limits.pollMs);
    const behind = watchHub.behind();
    if (behind !== undefined && fromRevision > node.summary.revision) throw behind;
  }

  async #sendInitial(view: StoreView): Promise<void> {
    const { node, watchHub } = this.#context;
    using _view = node.views.read(treesOf(view), this.#stream.reader);
    const slices = node.pacer.slices('bulk');
    let items = [];
    let bytes = 0;
    const { start, end } = this.#permission.range;
    for (const [key, item] of view.entries(start, end)) {
      this.#permission.reauthorize();
      if (this.#permission.allows(key)) {
        const message = this.#messages.item(key, item);
        items.push(message);
        bytes += itemBytesOf(message);
      }
      if (bytes >= limits.chunkBytesMin) {
        const room = this.#stream.waitForCapacity(bytes);
        if (room !== undefined) await race(room, this.#ended.promise);
        this.#permission.reauthorize();
        this.#write(this.#messages.initial(view.revision, items));
        items = [];
        bytes = 0;
      }
      if (slices.isOver()) await slices.next(watchHub.priorityAt(view.revision));
      if (this.#watch === undefined) return;
    }
    if (items.length > 0) this.#write(this.#messages.initial(view.revision, items));
    this.#mark(Kind.INITIAL_END, view.revision);
  }

  #release(partial: boolean): void {
    if (this.#held === undefined) return;
    this.#write(this.#messages.changes(this.#held, partial));
    this.#knownRevision = this.#held.lastRevision;
    this.#held = undefined;
  }

  get #isCaughtUp(): boolean {
    return this.#watch?.isCaughtUp === true && this.#initial === undefined && this.#stream.isReady;
  }

  /**
   * Schedules the next progress notification. The timer checks the last write time when it fires, which is cheaper than
   * resetting it on every message.
   */
  #scheduleProgress(ms: number): void {
    this.#progress = setTimeout(() => {
      const leftMs = Math.floor(this.#writtenAtMs + this.#progressMs - performance.now());
      if (leftMs <= 0) this.#sendProgress();
      this.#scheduleProgress(leftMs > 0 ? leftMs : this.#progressMs);
    }, ms);
  }

  #sendProgress(): void {
    const { node, watchHub } = this.#context;
    if (this.#isCaughtUp && watchHub.canReportProgress)
      this.#mark(Kind.PROGRESS, node.summary.revision);
  }

  #mark(kind: mokv.v1.WatchResponse.Kind, revision: number, isBehind = false): void {
    const isRestricted = !this.#permission.covers(this.#permission.range);
    this.#write(this.#messages.mark(kind, revision, isBehind, isRestricted));
    this.#knownRevision = revision;
  }

  #write(message: Buffer): void {
    this.#writtenAtMs = Math.floor(performance.now());
    this.#stream.write(message, message.length);
  }
}

function parseProgressInterval({ progressIntervalMs }: mokv.v1.WatchRequest): number {
  if (progressIntervalMs === 0) return limits.progressMsDefault;
  if (progressIntervalMs >= limits.progressMsMin && progressIntervalMs <= limits.progressMsMax) {
    return progressIntervalMs;
  }
  throw new MokvError(
    'INVALID_ARGUMENT',
    `invalid progress interval of ${progressIntervalMs} ms: expected ${limits.progressMsMin} to ${limits.progressMsMax}`,
  );
}
