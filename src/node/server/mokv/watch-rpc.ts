import { mokv } from '../../../api/gen/messages.js';
import { keysService } from '../../../api/services.ts';
import { type ByteString, textOf } from '../../../shared/byte-string.ts';
import { MokvError } from '../../../shared/errors.ts';
import { poll } from '../../../shared/poll.ts';
import type { StoreView } from '../../kv/store-state.ts';
import { boundsOf, isEmpty, type KeyBounds } from '../access/key-bounds.ts';
import type { Policy } from '../access/policy.ts';
import type { ResponseStream } from '../grpc/response-stream.ts';
import { type Rpc, serverStream } from '../grpc/rpc.ts';
import { checkContents, compacted } from '../refusals.ts';
import type { KeyContext } from '../store/store-service.ts';
import type { EventBatch } from '../watch/event-batch.ts';
import type { Watch, WatchEncoder } from '../watch/watch.ts';
import { checkSomeOfRange } from './check-rights.ts';
import { entriesOf } from './range-keys.ts';
import { itemBytesOf } from './response-of-outcome.ts';
import { WatchMessages } from './watch-messages.ts';

const { Kind } = mokv.v1.WatchResponse;

const limits = {
  progressMsDefault: 10_000,
  progressMsMin: 100,
  progressMsMax: 10 * 60_000,
  /** A message of initial keys is sent when it has reached this size. */
  chunkBytesMin: 64 * 1024,
  /** How often a watch that cannot begin yet looks at the node. */
  lookMs: 100,
} as const;

/** The RPC Watch of mokv.v1.KV. Its messages arrive encoded and framed, because many watchers share them. */
export function watchRpc(context: KeyContext): Rpc {
  return serverStream<mokv.v1.WatchRequest, Buffer>({
    method: { ...keysService.watch, responseSerialize: (frame: Buffer) => frame, isFramed: true },
    isEndless: true,
    requires: {
      type: 'asked',
      check: ({ range }, user, policy) => checkSomeOfRange({ user, policy }, 'consume', range),
    },
    audit: { type: 'range', operation: 'watch', rangeOf: ({ range }) => range },
    handle: async (request, stream, user) => {
      const call = new WatchCall(context, user, request, stream);
      checkContents(context.node);
      using _place = context.watches.take(user);
      await call.run();
    },
  });
}

type WatchContext = Pick<KeyContext, 'node' | 'authorization' | 'reads' | 'watchHub'>;

/** One call: the initial keys if it asks for them, and then the changes that its user may read. */
export class WatchCall implements WatchEncoder {
  readonly #context: WatchContext;
  readonly #user: string;
  readonly #request: mokv.v1.WatchRequest;
  readonly #stream: ResponseStream<Buffer>;
  readonly #bounds: KeyBounds;
  readonly #progressMs: number;
  readonly #messages: WatchMessages;
  readonly #ended = Promise.withResolvers<void>();
  #watch: Watch | undefined;
  /** While the initial keys are being sent. */
  #initial: Promise<void> | undefined;
  /** Waits until it is known whether the user may read more of its last revision. */
  #held: EventBatch | undefined;
  /** The policy that was checked last, and whether it lets the user read all watched keys. */
  #policy: Policy | undefined;
  #hasWholeRange = false;
  #progress: NodeJS.Timeout | undefined;
  /** In whole milliseconds, which V8 stores in place. */
  #writtenAtMs = 0;
  /** The revision after which the client would go on at another node. */
  #knownRevision = 0;

  constructor(
    context: WatchContext,
    user: string,
    request: mokv.v1.WatchRequest,
    stream: ResponseStream<Buffer>,
  ) {
    this.#context = context;
    this.#user = user;
    this.#request = request;
    this.#stream = stream;
    this.#bounds = checkedBounds(request);
    this.#progressMs = progressIntervalOf(request);
    this.#messages = new WatchMessages(request, context.node);
  }

  /** Resolves when the caller ends the watch, and rejects when the watch cannot go on. */
  async run(): Promise<void> {
    const { node, watchHub } = this.#context;
    await this.#untilInTouch();
    this.#mayAll();
    const first = this.#request.fromRevision || node.revision + 1;
    if (first <= node.history.compactedRevision) throw compacted(node, first);
    using watch = watchHub.open(this.#bounds, first, this);
    this.#watch = watch;
    this.#mark(Kind.CREATED, first - 1, watch.behindAtStart !== undefined);
    if (this.#request.initial) {
      this.#initial = this.#sendInitial(node.view());
      this.#initial.then(
        () => {
          this.#initial = undefined;
        },
        (error: unknown) => watch.end(error),
      );
    }
    this.#timeProgress(this.#progressMs);
    try {
      await Promise.race([this.#ended.promise, this.#stream.whenCancelled()]);
    } finally {
      clearTimeout(this.#progress);
      this.#watch = undefined;
    }
  }

  room(): Promise<void> | undefined {
    return this.#initial ?? this.#stream.room();
  }

  isStalled(): boolean {
    return this.#stream.isStalled();
  }

  send(batch: EventBatch): void {
    const allowed = this.#mayAll() ? batch : batch.only(({ key }) => this.#may(key));
    if (allowed.events.length > 0) {
      this.#release(this.#held?.lastRevision === allowed.revision);
      this.#held = allowed;
    }
    if (!batch.isPartial) this.#release(false);
  }

  look(behind: MokvError | undefined): void {
    const { node, watchHub } = this.#context;
    this.#mayAll();
    // The view of the initial keys holds everything that has changed since.
    const first = this.#watch?.firstRevision ?? 0;
    if (this.#initial && first <= node.history.compactedRevision && this.isStalled()) {
      throw compacted(node, first);
    }
    if (behind !== undefined) {
      if (this.#isAtPresent) this.#mark(Kind.PROGRESS, node.revision, true);
      throw behind;
    }
    if (watchHub.needsProgress(this.#knownRevision)) this.#sendProgress();
  }

  end(reason: unknown): void {
    this.#watch = undefined;
    this.#ended.reject(reason);
  }

  /** Waits out an election or the start of the node. A node that is out of touch serves only the past that it has. */
  async #untilInTouch(): Promise<void> {
    const { node, reads, watchHub } = this.#context;
    const { fromRevision, initial } = this.#request;
    if (fromRevision === 0) {
      return watchHub.whileInTouch(() => reads.barrierFor(initial ? [this.#bounds] : []));
    }
    const isKnown = (): true | undefined =>
      node.currency.isCurrent || node.currency.isOutOfTouch || this.#stream.cancelled || undefined;
    await poll(Number.POSITIVE_INFINITY, isKnown, limits.lookMs);
    const behind = watchHub.behind();
    if (behind !== undefined && fromRevision > node.revision) throw behind;
  }

  async #sendInitial(view: StoreView): Promise<void> {
    const { node, watchHub } = this.#context;
    const slices = node.pacer.slices('bulk');
    let items = [];
    let bytes = 0;
    for (const [key, item] of entriesOf(view, this.#bounds, false)) {
      if (this.#mayAll() || this.#may(key)) {
        const message = this.#messages.item(key, item);
        items.push(message);
        bytes += itemBytesOf(message);
      }
      if (bytes >= limits.chunkBytesMin) {
        this.#write(this.#messages.initial(view.revision, items));
        items = [];
        bytes = 0;
        const room = this.#stream.room();
        if (room !== undefined) await Promise.race([room, this.#ended.promise]);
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

  /** @throws PERMISSION_DENIED when the user may read none of the watched keys */
  #mayAll(): boolean {
    const { policy } = this.#context.authorization;
    if (this.#policy !== policy) {
      checkSomeOfRange({ user: this.#user, policy }, 'consume', this.#request.range);
      this.#hasWholeRange = policy.mayRange(this.#user, 'consume', this.#bounds);
      this.#policy = policy;
    }
    return this.#hasWholeRange;
  }

  #may(key: ByteString): boolean {
    return this.#context.authorization.policy.mayKey(this.#user, 'consume', textOf(key));
  }

  get #isAtPresent(): boolean {
    return this.#watch?.isAtPresent === true && this.#initial === undefined && this.#stream.isReady;
  }

  /** The timer finds out what was written meanwhile, which costs less than to restart it for each message. */
  #timeProgress(ms: number): void {
    this.#progress = setTimeout(() => {
      const leftMs = Math.floor(this.#writtenAtMs + this.#progressMs - performance.now());
      if (leftMs <= 0) this.#sendProgress();
      this.#timeProgress(leftMs > 0 ? leftMs : this.#progressMs);
    }, ms);
  }

  #sendProgress(): void {
    const { node, watchHub } = this.#context;
    if (this.#isAtPresent && watchHub.mayTellProgress) this.#mark(Kind.PROGRESS, node.revision);
  }

  #mark(kind: mokv.v1.WatchResponse.Kind, revision: number, isBehind = false): void {
    this.#write(this.#messages.mark(kind, revision, isBehind));
    this.#knownRevision = revision;
  }

  #write(message: Buffer): void {
    this.#writtenAtMs = Math.floor(performance.now());
    this.#stream.write(message, message.length);
  }
}

function checkedBounds({ range, fromRevision, initial }: mokv.v1.WatchRequest): KeyBounds {
  if (initial && fromRevision > 0) {
    throw new MokvError('INVALID_ARGUMENT', 'initial does not go with from_revision');
  }
  const bounds = boundsOf(range);
  if (isEmpty(bounds)) {
    throw new MokvError('INVALID_ARGUMENT', 'no key can be in this range');
  }
  return bounds;
}

function progressIntervalOf({ progressIntervalMs }: mokv.v1.WatchRequest): number {
  if (progressIntervalMs === 0) return limits.progressMsDefault;
  if (progressIntervalMs >= limits.progressMsMin && progressIntervalMs <= limits.progressMsMax) {
    return progressIntervalMs;
  }
  throw new MokvError(
    'INVALID_ARGUMENT',
    `progress every ${progressIntervalMs} ms; ${limits.progressMsMin} to ${limits.progressMsMax} are allowed`,
  );
}
