import { setTimeout as delay } from 'node:timers/promises';
import { backoffMs } from '../../../shared/async/backoff.ts';
import { divergedNodeError, overloadError } from '../../../shared/cluster/leader-errors.ts';
import { MokvError } from '../../../shared/errors.ts';
import { type ByteString, textOf } from '../../../shared/keys/byte-string.ts';
import { unixTimeMs } from '../../../shared/time/unix-time.ts';
import type { CommandOutcome, Query } from '../../kv/commands/command.ts';
import { isOneKey, type KeyRange, rangeOfKey } from '../../kv/key-range.ts';
import { retainedViewAt } from '../../kv/retention/retained-view.ts';
import type { StoreView } from '../../kv/store-state.ts';
import { operationsOf } from '../../kv/transaction.ts';
import type { Item } from '../../kv/tree/items.ts';
import { usedRanges } from '../../kv/used-ranges.ts';
import { pacing } from '../../runtime/pacer/pacer.ts';
import { type Actor, internal } from '../actor.ts';
import { checkNotDiverged, compactedError, notRetainedError, removedNodeError } from '../errors.ts';
import { type LocalNode, viewAt } from '../local-node.ts';
import type { StoreCall } from './key-access.ts';
import { keyNotFound } from './outcomes.ts';
import { TimeoutQueue, waitMs } from './timeout-queue.ts';

const limits = {
  /** Maximum reads waiting for a read barrier. Further reads are rejected. */
  waitingMax: 65_536,
  overduePoll: { initialMs: 4, maxMs: 250 },
} as const;

/** Read consistency options. The default is a linearizable read of the current revision. */
export interface Consistency {
  /** Read this node's local state without contacting the leader. */
  readonly isStale?: boolean;
  /** Maximum staleness for a stale read; 0 means unlimited. */
  readonly maxLagMs?: number;
  /** The revision to read; 0 means the current one. */
  readonly revision?: number;
  /** Fall back to retained versions if the revision has been compacted. */
  readonly isKept?: boolean;
}

export interface Found extends Age {
  readonly key: ByteString;
  readonly item: Item;
  /** The revision of the store that was read. */
  readonly revision: number;
}

/** The result of reading a key that may not exist. */
export interface LookupResult extends Pick<Found, 'revision'> {
  readonly item: Item | undefined;
}

/** How old the returned data may be. Set only for stale reads. */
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

type Reader = Actor & Pick<StoreCall, 'memory'> & { readonly peer: string };
type KeyTest = (key: ByteString) => boolean;
type Pause = (ms: number) => Promise<void>;

/** Serves reads from the local store at the requested consistency level. */
export class StoreReads {
  readonly #node: LocalNode;
  readonly #hasCaughtUp: () => boolean;
  readonly #pause: Pause;
  readonly #startedAt = performance.now();
  readonly #waits = new TimeoutQueue<(error: MokvError) => void>((reject) =>
    reject(readTimeoutError()),
  );
  /** The next read barrier. It has not been requested yet, so new reads can still share it. */
  #next: SharedBarrier | undefined;
  #waiting = 0;

  /** `hasCaughtUp`: whether the node has applied everything that was acknowledged before it started. */
  constructor(node: LocalNode, hasCaughtUp: () => boolean, pause: Pause = delay) {
    this.#pause = pause;
    this.#node = node;
    this.#hasCaughtUp = hasCaughtUp;
  }

  /** Reads a key. Rejects with NOT_FOUND if it does not exist, or with the same errors as `view`. */
  get(key: ByteString, consistency: Consistency, reader: Reader): Promise<Found> {
    if (!isLinearizable(consistency)) return this.#getStaleOrPast(key, consistency, reader);
    return this.barrier().then(() => this.getCurrent(key, reader));
  }

  async #getStaleOrPast(key: ByteString, consistency: Consistency, reader: Reader): Promise<Found> {
    const { view, age } = consistency.revision
      ? await this.view(reader, consistency, rangeOfKey(key))
      : { view: undefined, age: this.#staleAge(consistency) };
    return { ...requireItem(key, await this.#readKey(key, reader, view)), ...age };
  }

  /** Like `lookUp`, but throws NOT_FOUND if the key does not exist. */
  getCurrent(key: ByteString, reader: Reader): Found | Promise<Found> {
    const seen = this.lookUp(key, reader);
    return 'then' in seen
      ? seen.then((result) => requireItem(key, result))
      : requireItem(key, seen);
  }

  /** Reads a key, usually synchronously. Call after a read barrier. If the key has expired, waits for its deletion. */
  lookUp(key: ByteString, reader: Reader): LookupResult | Promise<LookupResult> {
    const node = this.#node;
    const store = node.read(reader);
    const item = store.get(key);
    const isOverdue =
      item !== undefined && item.expiresAtMs > 0 && item.expiresAtMs <= node.barrierTimeMs;
    if (isOverdue)
      return this.#awaitExpiry([rangeOfKey(key)]).then(() => this.#readKey(key, reader));
    const capacity = item && this.#waitForCapacity(item.value.length, reader);
    return capacity?.then(() => this.#lookUpIn(key, reader)) ?? { item, revision: store.revision };
  }

  async #readKey(key: ByteString, reader: Reader, past?: StoreView): Promise<LookupResult> {
    await this.#waitForCapacity(this.#lookUpIn(key, reader, past).item?.value.length ?? 0, reader);
    return this.#lookUpIn(key, reader, past);
  }

  #lookUpIn(key: ByteString, reader: Reader, past?: StoreView): LookupResult {
    const store = this.#node.read(reader);
    const view = past ?? store;
    return { item: view.get(key), revision: view.revision };
  }

  /**
   * Waits until response memory is available and, for a large value, until the pacer schedules the copy. Callers reread
   * the key afterwards, so that waiting reads do not keep overwritten values in memory.
   */
  #waitForCapacity(bytes: number, { peer, memory }: Reader): Promise<void> | undefined {
    if (bytes <= pacing.smallBytesMax) return memory.reserveForResponse(bytes);
    return this.#node.pacer.heavyStep(peer).then(() => memory.reserveForResponse(bytes));
  }

  /** Executes a read-only transaction without writing to the log. */
  async query(query: Query, consistency: Consistency, reader: Reader): Promise<CommandOutcome> {
    await this.#waitUntilReadable(consistency, usedRanges(query, this.#node.read(reader)));
    const ranges = operationsOf(query).filter((part) => part.type === 'range');
    // Build the store view for the past revision in advance. The query would build it synchronously and block the event
    // loop.
    const old = ranges.find(({ revision }) => revision > 0);
    if (old !== undefined) await viewAt(this.#node, reader, old.revision);
    const key = onlyKeyOf(query);
    const bytes = key === undefined ? 0 : (this.#node.read(reader).get(key)?.value.length ?? 0);
    const capacity = this.#waitForCapacity(bytes, reader);
    if (capacity !== undefined) await capacity;
    return this.#node.read(reader).query(query);
  }

  /** Resolves when the ranges can be read at the requested consistency. Rejects with NO_LEADER or UNAVAILABLE. */
  async #waitUntilReadable(consistency: Consistency, ranges: readonly KeyRange[]): Promise<Age> {
    if (consistency.isStale) return this.#staleAge(consistency);
    await this.barrierFor(ranges);
    return {};
  }

  /** A read barrier that also waits for already expired keys in the ranges to be deleted. */
  async barrierFor(ranges: readonly KeyRange[]): Promise<void> {
    await this.barrier();
    if (this.#hasOverdue(ranges, this.#node.barrierTimeMs)) await this.#awaitExpiry(ranges);
  }

  /**
   * Polls until the leader's deletions of the expired keys in `ranges` have been applied. Each poll runs a new read
   * barrier, so that the wait also ends if the leader is lost, or if the keys have not expired yet on a new leader's
   * clock.
   *
   * Hiding an expired key instead would be unsafe: a pending touch, or a new leader with a slower clock, could revive a
   * key that was already reported as missing.
   */
  async #awaitExpiry(ranges: readonly KeyRange[]): Promise<void> {
    let timeMs = this.#node.barrierTimeMs;
    let pausedMs = 0;
    for (let polls = 0; this.#hasOverdue(ranges, timeMs); polls += 1) {
      if (pausedMs > waitMs) throw expiryTimeoutError();
      const pauseMs = backoffMs(limits.overduePoll, polls);
      await this.#pause(pauseMs);
      await this.barrier();
      timeMs = Math.min(timeMs, this.#node.barrierTimeMs);
      pausedMs += pauseMs;
    }
  }

  #hasOverdue(ranges: readonly KeyRange[], timeMs: number): boolean {
    return ranges.some(({ start, end }) =>
      this.#node.read(internal).hasOverdue(start, end, timeMs),
    );
  }

  /** Resolves when this node has applied every write that was acknowledged before the call. */
  barrier(): Promise<void> {
    if (this.#node.isDiverged) return Promise.reject(divergedNodeError(this.#node.id));
    if (this.#waiting >= limits.waitingMax) {
      const message = `${limits.waitingMax} reads are already waiting on this node`;
      return Promise.reject(overloadError(message, 'retry later'));
    }
    this.#next ??= this.#sharedBarrier();
    this.#next.reads += 1;
    this.#waiting += 1;
    return this.#next.passed.promise;
  }

  /** Call after all reads have completed. */
  close(): void {
    this.#waits.close();
  }

  /**
   * Returns a store view at the requested or current revision. Rejects with NO_LEADER, UNAVAILABLE or COMPACTED. The
   * COMPACTED error mentions only keys that pass the `allowed` check.
   */
  async view(
    actor: Actor,
    consistency: Consistency,
    range: KeyRange,
    allowed: KeyTest = () => true,
  ): Promise<ReadView> {
    if (!consistency.revision) {
      const age = await this.#waitUntilReadable(consistency, [range]);
      return { view: this.#node.read(actor).view(), age };
    }
    checkNotDiverged(this.#node);
    // Past revisions are identical on every node, so skip the read index if this node has the revision. This saves a
    // round trip per list page.
    const { isStale = false } = consistency;
    const known = isStale ? undefined : await viewAt(this.#node, actor, consistency.revision);
    if (known !== undefined) return { view: known, age: {} };
    const age = await this.#waitUntilReadable(consistency, []);
    const { revision, isKept } = consistency;
    const isCompacted = revision < this.#node.summary.history.compactedRevision;
    if (isKept && isCompacted)
      return { view: await this.#retainedView(actor, revision, range, allowed), age };
    return { view: await this.#viewAt(actor, revision, isStale), age };
  }

  async #retainedView(
    actor: Actor,
    revision: number,
    range: KeyRange,
    allowed: KeyTest,
  ): Promise<StoreView> {
    const node = this.#node;
    const view = await node.pacer.run(
      node.views.guard((track) =>
        retainedViewAt(node.read(actor).view(), range, revision, { isRelevant: allowed, track }),
      ),
    );
    if ('forgotten' in view) throw notRetainedError(node, view.forgotten, `revision ${revision}`);
    return view;
  }

  /**
   * Reads that arrive together share a barrier. It is requested only after the last one arrives, which keeps all of
   * them linearizable.
   */
  #sharedBarrier(): SharedBarrier {
    const barrier: SharedBarrier = { passed: Promise.withResolvers(), reads: 0 };
    const { resolve, reject } = barrier.passed;
    const request = async (): Promise<void> => {
      this.#next = undefined;
      const wait = this.#waits.begin(reject);
      await this.#node.readBarrier().then(resolve, reject);
      this.#waits.end(wait);
      this.#waiting -= barrier.reads;
    };
    void Promise.resolve().then(request);
    return barrier;
  }

  /**
   * Returns the data's staleness: the time since the last leader contact or the replication lag, whichever is greater.
   * If the node has not caught up since it started, returns the age of the last applied write batch when there is no
   * leader, and otherwise throws UNAVAILABLE.
   */
  #ageMs(): number {
    checkNotDiverged(this.#node);
    const { leaderContactMs, lagMs = 0, leader, isRemoved } = this.#node.status().raft;
    if (isRemoved) throw removedNodeError(this.#node.id);
    if (this.#hasCaughtUp() && leaderContactMs !== undefined) {
      return Math.max(leaderContactMs, lagMs);
    }
    const lastBatchMs = this.#node.read(internal).view().timeline.wallMs;
    if (leader === undefined && lastBatchMs > 0) {
      // The last write's timestamp may come from another node's clock. To guard against clock skew, use this node's
      // uptime as the minimum age, since the node has not caught up since it started.
      return Math.max(unixTimeMs() - lastBatchMs, performance.now() - this.#startedAt);
    }
    throw new MokvError(
      'UNAVAILABLE',
      'the node has not caught up with a leader since it started',
      {
        hint: 'the node cannot determine how stale its data is until it catches up; read from another server',
      },
    );
  }

  async #viewAt(actor: Actor, revision: number, isStale: boolean): Promise<StoreView> {
    const view = await viewAt(this.#node, actor, revision);
    if (view !== undefined) return view;
    const current = this.#node.status().revision;
    if (revision <= current) throw compactedError(this.#node, revision);
    throw new MokvError(
      isStale ? 'UNAVAILABLE' : 'INVALID_ARGUMENT',
      `revision ${revision} is in the future: the current revision is ${current}`,
      { metadata: { revision: String(current) } },
    );
  }

  #staleAge({ maxLagMs = 0 }: Consistency): Age {
    const ageMs = Math.ceil(this.#ageMs());
    if (maxLagMs > 0 && ageMs > maxLagMs) {
      throw new MokvError(
        'UNAVAILABLE',
        `the node may be ${ageMs} ms behind, more than the requested maximum of ${maxLagMs} ms`,
        { hint: 'read from another server', metadata: { age_ms: String(ageMs) } },
      );
    }
    return { ageMs };
  }
}

export function isLinearizable({ revision, isStale }: Consistency): boolean {
  return !revision && !isStale;
}

/**
 * If a read-only transaction just reads one key at the current revision, returns that key, so that the caller can
 * reserve memory for the response as it does for a Get request.
 */
export function onlyKeyOf({ success, failure }: Query): ByteString | undefined {
  const [only] = success;
  if (only?.type !== 'range' || success.length + failure.length > 1) return undefined;
  return only.revision === 0 && isOneKey(only) ? only.start : undefined;
}

/** @throws NOT_FOUND if the key does not exist */
function requireItem(key: ByteString, { item, revision }: LookupResult): Found {
  if (item === undefined) throw keyNotFound(textOf(key), revision);
  return { key, item, revision };
}

function expiryTimeoutError(): MokvError {
  return new MokvError('DEADLINE_EXCEEDED', 'timed out waiting for expired keys to be deleted', {
    hint: 'retry, or use a stale read, which does not wait for expiry',
  });
}

function readTimeoutError(): MokvError {
  return new MokvError('DEADLINE_EXCEEDED', 'the node did not catch up with the leader in time');
}
