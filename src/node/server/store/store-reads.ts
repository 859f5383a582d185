import { setTimeout as delay } from 'node:timers/promises';
import { backoffMs } from '../../../shared/async/backoff.ts';
import { outvotedNode, overloaded } from '../../../shared/cluster/leader-errors.ts';
import { MokvError } from '../../../shared/errors.ts';
import { type ByteString, textOf } from '../../../shared/keys/byte-string.ts';
import type { CommandOutcome, Query } from '../../kv/commands/command.ts';
import { isOneKey, type KeyRange, rangeOfKey } from '../../kv/key-range.ts';
import { keptViewAt } from '../../kv/retention/kept-past.ts';
import type { StoreView } from '../../kv/store-state.ts';
import { operationsOf } from '../../kv/transaction.ts';
import type { Item } from '../../kv/tree/items.ts';
import { usedRanges } from '../../kv/used-ranges.ts';
import { pacing } from '../../pacer/pacer.ts';
import type { LocalNode } from '../local-node.ts';
import { checkContents, compacted, notKept, removedNode } from '../refusals.ts';
import type { Caller } from './key-uses.ts';
import { keyNotFound } from './outcomes.ts';
import { Waits, waitMs } from './waits.ts';

const limits = {
  /** Reads that wait for a barrier; more are refused. */
  waitingMax: 65_536,
  overduePoll: { initialMs: 4, maxMs: 250 },
} as const;

/** Which state of the store a read wants. Without any field it is the present one, linearizably. */
export interface Consistency {
  /** What this node has will do. */
  readonly isStale?: boolean;
  /** How old that may be; 0: any age. */
  readonly maxLagMs?: number;
  /** 0: the present one. */
  readonly revision?: number;
  /** The kept versions will do if the history does not reach back to the revision. */
  readonly isKept?: boolean;
}

export interface Found extends Age {
  readonly item: Item;
  /** The revision of the store that was read. */
  readonly revision: number;
}

/** What a read of one key sees, whether the key exists or not. */
export interface Seen extends Pick<Found, 'revision'> {
  readonly item: Item | undefined;
}

/** The age in an answer, which only stale reads have. */
export interface Age {
  readonly ageMs?: number;
}

interface ReadView {
  readonly view: StoreView;
  readonly age: Age;
}

interface SharedBarrier {
  readonly passed: PromiseWithResolvers<void>;
  reads: number;
}

type Reader = Pick<Caller, 'peer' | 'memory'>;
type KeysView = Pick<StoreView, 'get' | 'revision'>;
type KeyTest = (key: ByteString) => boolean;
type Pause = (ms: number) => Promise<void>;

/** Reads the store of this node when it satisfies the consistency of the request. */
export class StoreReads {
  readonly #node: LocalNode;
  readonly #hasCaughtUp: () => boolean;
  readonly #pause: Pause;
  readonly #startedAt = performance.now();
  readonly #waits = new Waits<(error: MokvError) => void>((reject) => reject(late()));
  /** The barrier that the node was not asked for yet. */
  #next: SharedBarrier | undefined;
  #waiting = 0;

  /** `hasCaughtUp`: whether the node has applied everything that was acknowledged before it started. */
  constructor(node: LocalNode, hasCaughtUp: () => boolean, pause: Pause = delay) {
    this.#pause = pause;
    this.#node = node;
    this.#hasCaughtUp = hasCaughtUp;
  }

  /** Rejects with NOT_FOUND, and like `view`. */
  get(key: ByteString, consistency: Consistency, reader: Reader): Promise<Found> {
    if (!isLinearizable(consistency)) return this.#getEarlier(key, consistency, reader);
    return this.barrier().then(() => this.getPresent(key, reader));
  }

  async #getEarlier(key: ByteString, consistency: Consistency, reader: Reader): Promise<Found> {
    const { view, age } = consistency.revision
      ? await this.view(consistency, rangeOfKey(key))
      : { view: this.#node, age: this.#staleAge(consistency) };
    return { ...existing(key, await this.#seen(key, view, reader)), ...age };
  }

  /** Like `lookUp`. @throws NOT_FOUND */
  getPresent(key: ByteString, reader: Reader): Found | Promise<Found> {
    const seen = this.lookUp(key, reader);
    return seen instanceof Promise ? seen.then((late) => existing(key, late)) : existing(key, seen);
  }

  /** Reads a key after a barrier, mostly at once. An overdue key waits to be deleted. */
  lookUp(key: ByteString, reader: Reader): Seen | Promise<Seen> {
    const node = this.#node;
    const item = node.get(key);
    const isOverdue =
      item !== undefined && item.expiresAtMs > 0 && item.expiresAtMs <= node.barrierTimeMs;
    if (isOverdue)
      return this.#awaitExpiry([rangeOfKey(key)]).then(() => this.#seen(key, node, reader));
    const turn = item && this.#turnFor(item.value.length, reader);
    return turn?.then(() => seenIn(node, key)) ?? { item, revision: node.revision };
  }

  async #seen(key: ByteString, view: KeysView, reader: Reader): Promise<Seen> {
    await this.#turnFor(view.get(key)?.value.length ?? 0, reader);
    return seenIn(view, key);
  }

  /**
   * A large value waits for a heavy step in which to be copied, and for the memory. Its key is read again after that,
   * so that those who wait keep no overwritten values alive.
   */
  #turnFor(bytes: number, { peer, memory }: Reader): Promise<void> | undefined {
    if (bytes <= pacing.smallBytesMax) return memory.roomFor(bytes);
    return this.#node.pacer.heavyStep(peer).then(() => memory.roomFor(bytes));
  }

  /** Answers a transaction that only reads, without the log. */
  async query(query: Query, consistency: Consistency, reader: Reader): Promise<CommandOutcome> {
    await this.#readable(consistency, usedRanges(query, this.#node));
    const ranges = operationsOf(query).filter((part) => part.type === 'range');
    // The query would go back to an old revision without a pause.
    const old = ranges.find(({ revision }) => revision > 0);
    if (old !== undefined) await this.#node.viewAt(old.revision);
    const key = onlyKeyOf(query);
    const bytes = key === undefined ? 0 : (this.#node.get(key)?.value.length ?? 0);
    const turn = this.#turnFor(bytes, reader);
    if (turn !== undefined) await turn;
    return this.#node.query(query);
  }

  /**
   * Resolves when these keys of the present store satisfy the consistency of the request. Rejects with NO_LEADER or
   * UNAVAILABLE.
   */
  async #readable(consistency: Consistency, ranges: readonly KeyRange[]): Promise<Age> {
    if (consistency.isStale) return this.#staleAge(consistency);
    await this.barrierFor(ranges);
    return {};
  }

  /** The barrier for a read of keys. It also waits until those whose time to live was over at the call are deleted. */
  async barrierFor(ranges: readonly KeyRange[]): Promise<void> {
    await this.barrier();
    if (this.#hasOverdue(ranges, this.#node.barrierTimeMs)) await this.#awaitExpiry(ranges);
  }

  /**
   * Only the log deletes keys (docs/internals/decisions.md, "A read waits for overdue keys"). Each further barrier
   * notices a lost leader, or a new one whose clock is slow.
   */
  async #awaitExpiry(ranges: readonly KeyRange[]): Promise<void> {
    let timeMs = this.#node.barrierTimeMs;
    let pausedMs = 0;
    for (let polls = 0; this.#hasOverdue(ranges, timeMs); polls += 1) {
      if (pausedMs > waitMs) throw notExpired();
      const pauseMs = backoffMs(limits.overduePoll, polls);
      await this.#pause(pauseMs);
      await this.barrier();
      timeMs = Math.min(timeMs, this.#node.barrierTimeMs);
      pausedMs += pauseMs;
    }
  }

  #hasOverdue(ranges: readonly KeyRange[], timeMs: number): boolean {
    return ranges.some(({ start, end }) => this.#node.hasOverdue(start, end, timeMs));
  }

  /** Resolves when this node has applied every write that was acknowledged before the call. */
  barrier(): Promise<void> {
    if (this.#node.isOutvoted) return Promise.reject(outvotedNode(this.#node.id));
    if (this.#waiting >= limits.waitingMax) {
      const message = `${limits.waitingMax} reads already wait on this node`;
      return Promise.reject(overloaded(message, 'retry later'));
    }
    this.#next ??= this.#sharedBarrier();
    this.#next.reads += 1;
    this.#waiting += 1;
    return this.#next.passed.promise;
  }

  /** To be called when the node has answered every read. */
  close(): void {
    this.#waits.close();
  }

  /**
   * The store at the revision of the request, or the present one. Rejects like `#readable`, and with COMPACTED, which
   * names no key that the caller is not `allowed` to read.
   */
  async view(
    consistency: Consistency,
    range: KeyRange,
    allowed: KeyTest = () => true,
  ): Promise<ReadView> {
    if (!consistency.revision) {
      const age = await this.#readable(consistency, [range]);
      return { view: this.#node.view(), age };
    }
    checkContents(this.#node);
    // The past is the same on every node, so a known revision needs no read index. This saves one for each page of a
    // list.
    const { isStale = false } = consistency;
    const known = isStale ? undefined : await this.#node.viewAt(consistency.revision);
    if (known !== undefined) return { view: known, age: {} };
    const age = await this.#readable(consistency, []);
    const { revision, isKept } = consistency;
    const isForgotten = revision < this.#node.history.compactedRevision;
    if (isKept && isForgotten) return { view: await this.#keptView(revision, range, allowed), age };
    return { view: await this.#viewAt(revision, isStale), age };
  }

  async #keptView(revision: number, range: KeyRange, allowed: KeyTest): Promise<StoreView> {
    const node = this.#node;
    const view = await node.pacer.run(
      node.views.guard((track) =>
        keptViewAt(node.view(), range, revision, { matters: allowed, track }),
      ),
    );
    if ('forgotten' in view) throw notKept(node, view.forgotten, `revision ${revision}`);
    return view;
  }

  /** Reads that arrive together share a barrier. The node is asked after the last of them, so none sees too little. */
  #sharedBarrier(): SharedBarrier {
    const barrier: SharedBarrier = { passed: Promise.withResolvers(), reads: 0 };
    const { resolve, reject } = barrier.passed;
    const ask = async (): Promise<void> => {
      this.#next = undefined;
      const wait = this.#waits.begin(reject);
      await this.#node.readBarrier().then(resolve, reject);
      this.#waits.end(wait);
      this.#waiting -= barrier.reads;
    };
    void Promise.resolve().then(ask);
    return barrier;
  }

  /**
   * The time since the last contact with a leader, or since the node had all that was committed, if that is longer.
   * After a start it only counts when the node has caught up, because it may lack older writes until then. Without a
   * leader, the data of a started node is at most as old as its last batch.
   */
  #ageMs(): number {
    checkContents(this.#node);
    const { leaderContactMs, lagMs = 0, leader, isRemoved } = this.#node.status().raft;
    if (isRemoved) throw removedNode(this.#node.id);
    if (this.#hasCaughtUp() && leaderContactMs !== undefined) {
      return Math.max(leaderContactMs, lagMs);
    }
    const lastBatchMs = this.#node.view().timeline.wallMs;
    if (leader === undefined && lastBatchMs > 0) {
      // The clocks of two nodes can differ, but the data is at least as old as the start.
      return Math.max(Date.now() - lastBatchMs, performance.now() - this.#startedAt);
    }
    throw new MokvError(
      'UNAVAILABLE',
      'the node has not caught up with a leader since it started',
      { hint: 'until it has, it cannot say how old its data is; read from another server' },
    );
  }

  async #viewAt(revision: number, isStale: boolean): Promise<StoreView> {
    const view = await this.#node.viewAt(revision);
    if (view !== undefined) return view;
    const current = this.#node.status().revision;
    if (revision <= current) throw compacted(this.#node, revision);
    throw new MokvError(
      isStale ? 'UNAVAILABLE' : 'INVALID_ARGUMENT',
      `revision ${revision} is still to come: the store is at ${current}`,
      { metadata: { revision: String(current) } },
    );
  }

  #staleAge({ maxLagMs = 0 }: Consistency): Age {
    const ageMs = Math.ceil(this.#ageMs());
    if (maxLagMs > 0 && ageMs > maxLagMs) {
      throw new MokvError(
        'UNAVAILABLE',
        `the node may be ${ageMs} ms behind, at most ${maxLagMs} are wanted`,
        { hint: 'read from another server', metadata: { age_ms: String(ageMs) } },
      );
    }
    return { ageMs };
  }
}

export function isLinearizable({ revision, isStale }: Consistency): boolean {
  return !revision && !isStale;
}

/** The key of a query that is no more than a get. Like a get, it is answered when there is room for the value. */
export function onlyKeyOf({ success, failure }: Query): ByteString | undefined {
  const [only] = success;
  if (only?.type !== 'range' || success.length + failure.length > 1) return undefined;
  return only.revision === 0 && isOneKey(only) ? only.start : undefined;
}

function seenIn(view: KeysView, key: ByteString): Seen {
  return { item: view.get(key), revision: view.revision };
}

/** @throws NOT_FOUND */
function existing(key: ByteString, { item, revision }: Seen): Found {
  if (item === undefined) throw keyNotFound(textOf(key), revision);
  return { item, revision };
}

function notExpired(): MokvError {
  return new MokvError('DEADLINE_EXCEEDED', 'keys whose time to live is over are not deleted yet', {
    hint: 'retry; a stale read does not wait for that',
  });
}

function late(): MokvError {
  return new MokvError('DEADLINE_EXCEEDED', 'the node did not catch up with the leader in time');
}
