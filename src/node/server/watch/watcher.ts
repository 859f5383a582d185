import type { mokv } from '../../../api/gen/messages.js';
import { textOf } from '../../../shared/byte-string.ts';
import { MokvError } from '../../../shared/errors.ts';
import type { KeyEvent } from '../../kv/events.ts';
import type { RevisionChange } from '../../kv/history.ts';
import type { KeyBounds } from '../access/key-bounds.ts';
import type { ResponseStream } from '../grpc/response-stream.ts';
import { checkSomeOfRange } from '../keys/check-rights.ts';
import type { KeyContext } from '../keys/key-context.ts';
import { entriesOf } from '../keys/range-keys.ts';
import { itemBytesOf } from '../keys/response-of-outcome.ts';
import { compacted } from '../keys/store-reads.ts';
import { TimeSlices } from '../time-slices.ts';
import type { ChangeBatch, GroupMember, Membership, WatchHub } from './watch-hub.ts';
import {
  changeMessages,
  createdMessage,
  type EventFields,
  eventBytesOf,
  initialEndMessage,
  initialMessage,
  isLarge,
  itemWithFields,
  progressMessage,
  type WatchedChange,
} from './watch-messages.ts';

const limits = {
  /** A twentieth of what the history holds. */
  farBehindRevisions: 5000,
  /** The size of the messages that may wait for a slow caller. */
  waitingBytesMax: 4 * 1024 * 1024,
  /** A message of initial keys or past changes is sent when it has reached this size. */
  chunkBytesMin: 64 * 1024,
} as const;

export interface WatcherOptions {
  readonly context: KeyContext;
  readonly hub: WatchHub;
  readonly user: string;
  readonly range: mokv.v1.IKeyRange | null | undefined;
  readonly bounds: KeyBounds;
  readonly fields: EventFields;
  readonly progressIntervalMs: number;
  readonly stream: ResponseStream<Buffer>;
}

/**
 * One watch. It sends past changes at the pace of its reader, and then those that the hub delivers.
 *
 *   initial keys --> past changes --nothing left--> live --> ended
 *                         ^------- a large revision --'
 */
export class Watcher implements GroupMember {
  readonly #options: WatcherOptions;
  readonly #ended = Promise.withResolvers<void>();
  /** Messages that the caller has not made room for yet. */
  #waiting: Buffer[] = [];
  #waitingBytes = 0;
  /** Resolves when no message waits. */
  #writing: Promise<void> | undefined;
  /** The watch is complete up to this revision. */
  #revision = 0;
  /** Whether the user may read all watched keys under this policy. */
  #right: { readonly policy: unknown; readonly isWhole: boolean } | undefined;
  #isEnded = false;
  #progress: NodeJS.Timeout | undefined;
  /** Ends the wait of a live watch. */
  #wake: ((large: RevisionChange | undefined) => void) | undefined;

  constructor(options: WatcherOptions) {
    this.#options = options;
    // The watch may fail while it still sends past changes. `run` awaits this promise only after them.
    this.#ended.promise.catch(() => {});
  }

  /** Resolves when the caller ends the watch, and rejects when the watch cannot go on. */
  async run(request: mokv.v1.IWatchRequest): Promise<void> {
    try {
      await this.#watch(request);
    } finally {
      this.#isEnded = true;
      this.#forgetWaiting();
    }
  }

  async #watch(request: mokv.v1.IWatchRequest): Promise<void> {
    const { context, stream } = this.#options;
    this.#checkRight();
    if (request.initial) await this.#sendInitial();
    else this.#start(request.fromRevision || context.node.revision + 1);
    const wake = (): void => this.#wake?.(undefined);
    const over = Promise.race([this.#ended.promise, stream.whenCancelled()]);
    over.then(wake, wake);
    const slices = new TimeSlices();
    while (!stream.cancelled && !this.#isEnded) await this.#goOn(slices);
    await over;
  }

  /** A function of its own, so that no variable keeps a large revision in memory after it is sent. */
  async #goOn(slices: TimeSlices): Promise<void> {
    this.#checkRight();
    // No change is missed: nothing runs between the last look at the history and `join`.
    const isBehind = this.#revision < this.#options.context.node.revision;
    const large = isBehind ? await this.#sendPast(slices) : await this.#live();
    if (large === undefined) return;
    // A new slice, because the time in which the watcher was live is not its work.
    await slices.next();
    await this.#sendLarge(large, slices);
  }

  /** Has the hub deliver the changes, until the watch is over or a large revision comes. */
  async #live(): Promise<RevisionChange | undefined> {
    const { hub, bounds, fields, progressIntervalMs } = this.#options;
    using membership = hub.join(bounds, fields, this);
    this.#progress = setTimeout(() => this.#sendProgress(membership), progressIntervalMs);
    const large = await new Promise<RevisionChange | undefined>((resolve) => {
      this.#wake = resolve;
    });
    clearTimeout(this.#progress);
    this.#progress = undefined;
    this.#wake = undefined;
    return large;
  }

  goOnWith(change: RevisionChange): void {
    this.#wake?.(change);
  }

  deliver(batch: ChangeBatch): void {
    if (this.#isEnded || batch.lastRevision <= this.#revision) return;
    this.recheck();
    if (this.#isEnded) return;
    const isShared = this.#mayAll() && batch.firstRevision > this.#revision;
    const messages = isShared
      ? batch.messages()
      : batch.messagesAfter(this.#revision, ({ key }) => this.#may(key));
    for (const message of messages) this.#write(message);
    this.#revision = batch.lastRevision;
  }

  recheck(): void {
    if (this.#right?.policy === this.#options.context.authorization.policy) return;
    try {
      this.#checkRight();
    } catch (error) {
      this.end(error);
    }
  }

  end(error: unknown): void {
    this.#isEnded = true;
    this.#forgetWaiting();
    this.#ended.reject(error);
  }

  overrun(): void {
    this.end(exhausted('the watched keys change faster than the node can tell its watchers'));
  }

  restored(): void {
    this.end(compacted(this.#options.context.node, this.#revision + 1));
  }

  /** `revision` is the first one that the caller wants. */
  #start(revision: number): void {
    this.#revision = revision - 1;
    this.#checkKnown();
    this.#write(createdMessage(this.#revision));
  }

  async #sendInitial(): Promise<void> {
    const { context, bounds, fields, stream } = this.#options;
    const view = context.node.view();
    this.#start(view.revision + 1);
    const slices = new TimeSlices();
    let items = [];
    let bytes = 0;
    for (const [key, item] of entriesOf(view, bounds, false)) {
      if (this.#may(key)) {
        const message = itemWithFields(key, item, fields, context.node);
        items.push(message);
        bytes += itemBytesOf(message);
      }
      if (bytes >= limits.chunkBytesMin) {
        this.#write(initialMessage(view.revision, items));
        items = [];
        bytes = 0;
        await this.#drained();
      }
      if (slices.isOver()) await this.#endSlice(slices);
      if (stream.cancelled) return;
    }
    if (items.length > 0) this.#write(initialMessage(view.revision, items));
    this.#write(initialEndMessage(view.revision));
  }

  /** A watcher that is far behind does not give way, because the history would run away from it. */
  #endSlice(slices: TimeSlices): Promise<void> {
    const behind = this.#options.context.node.revision - this.#revision;
    return behind < limits.farBehindRevisions ? slices.giveWay() : slices.next();
  }

  /** Sends changes of the history for one message size or slice of time. Stops at a large revision, and returns it. */
  async #sendPast(slices: TimeSlices): Promise<RevisionChange | undefined> {
    const { context, fields, bounds } = this.#options;
    this.#checkKnown();
    const changes: WatchedChange[] = [];
    let large: RevisionChange | undefined;
    let bytes = 0;
    for (const change of context.node.history.since(this.#revision + 1)) {
      if (isLarge(change.events)) large = change;
      if (large !== undefined) break;
      const { revision } = change;
      const events = [...change.events.between(bounds.lo, bounds.hi)].filter(({ key }) =>
        this.#may(key),
      );
      if (events.length > 0) changes.push({ revision, events });
      for (const event of events) bytes += eventBytesOf(event, fields);
      this.#revision = revision;
      if (bytes >= limits.chunkBytesMin || slices.isOver(1 + change.events.length)) break;
    }
    await this.#send(changes);
    await this.#endSlice(slices);
    return large;
  }

  /** A revision may have millions of events, and be too large for the history. */
  async #sendLarge({ revision, events: all }: RevisionChange, slices: TimeSlices): Promise<void> {
    const { fields, bounds, stream } = this.#options;
    if (revision <= this.#revision) return;
    let events: KeyEvent[] = [];
    let bytes = 0;
    for (const event of all.between(bounds.lo, bounds.hi)) {
      if (slices.isOver()) await this.#endSlice(slices);
      if (stream.cancelled) return;
      if (!this.#may(event.key)) continue;
      if (bytes >= limits.chunkBytesMin) {
        await this.#send([{ revision, events, isPartial: true }]);
        events = [];
        bytes = 0;
      }
      events.push(event);
      bytes += eventBytesOf(event, fields);
    }
    this.#revision = revision;
    await this.#send(events.length > 0 ? [{ revision, events }] : []);
  }

  /** Resolves when the caller has room for more. */
  #send(changes: readonly WatchedChange[]): Promise<void> {
    const { context, fields } = this.#options;
    for (const message of changeMessages(changes, fields, context.node)) this.#write(message);
    return this.#drained();
  }

  #checkKnown(): void {
    const { node } = this.#options.context;
    if (this.#revision < node.history.compactedRevision) throw compacted(node, this.#revision + 1);
  }

  /** @throws PERMISSION_DENIED when the user may read none of the watched keys */
  #checkRight(): void {
    const { context, user, range, bounds } = this.#options;
    const { policy } = context.authorization;
    checkSomeOfRange({ user, policy }, 'consume', range);
    this.#right = { policy, isWhole: policy.mayRange(user, 'consume', bounds) };
  }

  #mayAll(): boolean {
    return this.#right?.isWhole === true;
  }

  #may(key: KeyEvent['key']): boolean {
    const { context, user } = this.#options;
    const { policy } = context.authorization;
    if (this.#right?.policy === policy && this.#right.isWhole) return true;
    return policy.mayKey(user, 'consume', textOf(key));
  }

  #sendProgress(membership: Membership): void {
    if (this.#isEnded) return;
    const { revision } = this.#options.context.node;
    if (!membership.isDelivering() && revision >= this.#revision) {
      this.#revision = revision;
      this.#write(progressMessage(revision));
    }
    this.#progress?.refresh();
  }

  #write(message: Buffer): void {
    const { stream } = this.#options;
    this.#progress?.refresh();
    if (this.#writing === undefined && stream.isReady) {
      stream.write(message, message.length);
    } else {
      this.#waiting.push(message);
      this.#waitingBytes += message.length;
      stream.memory.unreadBytes += message.length;
      this.#writing ??= this.#writeWaiting();
    }
    if (this.#waitingBytes > limits.waitingBytesMax) {
      this.end(exhausted(`${this.#waitingBytes} bytes of the watch wait for its caller to read`));
    } else if (stream.memory.hasTooMuchUnread) {
      const { unreadBytes } = stream.memory;
      this.end(exhausted(`${unreadBytes} bytes of this user's calls wait for somebody to read`));
    }
  }

  async #writeWaiting(): Promise<void> {
    const { stream } = this.#options;
    try {
      while (this.#waiting.length > 0) {
        const messages = this.#waiting;
        // New messages go to a new list. With a caller who always lags a little, this one would never end.
        this.#waiting = [];
        for (const message of messages) {
          await stream.drained();
          if (stream.cancelled || this.#isEnded) return;
          this.#waitingBytes -= message.length;
          stream.memory.unreadBytes -= message.length;
          stream.write(message, message.length);
        }
      }
      this.#writing = undefined;
    } catch (error) {
      this.end(error);
    }
  }

  /** Resolves when the caller has room for more messages. Rejects when the watch has ended. */
  async #drained(): Promise<void> {
    await this.#writing;
    if (this.#isEnded) await this.#ended.promise;
    await this.#options.stream.drained();
  }

  #forgetWaiting(): void {
    this.#options.stream.memory.unreadBytes -= this.#waitingBytes;
    this.#waitingBytes = 0;
    this.#waiting = [];
  }
}

function exhausted(message: string): MokvError {
  return new MokvError('RESOURCE_EXHAUSTED', message, {
    hint: 'go on with from_revision, and read faster',
  });
}
