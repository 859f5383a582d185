import { setTimeout as delay } from 'node:timers/promises';
import { api } from '../../../api/gen/messages.js';
import { byteStringOfText } from '../../../shared/byte-string.ts';
import { MokvError } from '../../../shared/errors.ts';
import { outvotedNode, overloaded } from '../../../shared/leader-errors.ts';
import type { Item } from '../../kv/items.ts';
import type { StoreView } from '../../kv/store-state.ts';
import { pacing } from '../../pacer/pacer.ts';
import { boundsOfKey, type KeyBounds } from '../access/key-bounds.ts';
import type { LocalNode } from '../local-node.ts';
import { itemMessage, keyNotFound } from '../mokv/response-of-outcome.ts';
import { checkContents, compacted, removedNode } from '../refusals.ts';
import { Waits, waitMs } from './waits.ts';

const limits = {
  /** Reads that wait for a barrier; more are refused. */
  waitingMax: 65_536,
  /** The pause between two looks at overdue keys doubles from the first to the second. */
  overduePauseMsMin: 4,
  overduePauseMsMax: 250,
} as const;

/** The consistency and the revision that a read requests. A field that the caller left out is undefined or 0. */
export interface ReadRequest {
  readonly consistency?: api.Consistency | null;
  readonly maxLagMs?: number | null;
  readonly revision?: number | null;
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

  /** Reads a key with the consistency and at the revision of the request. Rejects with NOT_FOUND, and like `view`. */
  get(request: api.IGetRequest, peer: string): Promise<api.IGetResponse> {
    const key = request.key ?? '';
    if (!isPlainRead(request)) return this.#getEarlier(key, request, peer);
    return this.barrier().then(() => this.getPresent(key, peer));
  }

  /** A stale read, or one at a revision. */
  async #getEarlier(key: string, request: ReadRequest, peer: string): Promise<api.IGetResponse> {
    if (!request.revision) {
      const age = this.#staleAge(request.maxLagMs ?? 0);
      return Object.assign(await this.#read(this.#node, key, peer), age);
    }
    const { view, age } = await this.view(request, boundsOfKey(byteStringOfText(key)));
    return Object.assign(await this.#read(view, key, peer), age);
  }

  /**
   * Reads a key after a barrier, mostly at once. An overdue key waits to be deleted, and a large value to be copied.
   * @throws NOT_FOUND
   */
  getPresent(key: string, peer: string): api.IGetResponse | Promise<api.IGetResponse> {
    const node = this.#node;
    const bytes = byteStringOfText(key);
    const item = node.get(bytes);
    const isOverdue =
      item !== undefined && item.expiresAtMs > 0 && item.expiresAtMs <= node.barrierTimeMs;
    if (!isOverdue) return this.#answer(key, item, node.revision, peer);
    return this.#awaitExpiry([boundsOfKey(bytes)]).then(() => this.#read(node, key, peer));
  }

  #read(
    store: Pick<StoreView, 'get' | 'revision'>,
    key: string,
    peer: string,
  ): api.IGetResponse | Promise<api.IGetResponse> {
    return this.#answer(key, store.get(byteStringOfText(key)), store.revision, peer);
  }

  #answer(
    key: string,
    item: Item | undefined,
    revision: number,
    peer: string,
  ): api.IGetResponse | Promise<api.IGetResponse> {
    if (item === undefined) throw keyNotFound(key);
    if (item.value.length <= pacing.smallBytesMax) return this.#responseOf(key, item, revision);
    return this.#node.pacer.heavyStep(peer).then(() => this.#responseOf(key, item, revision));
  }

  #responseOf(key: string, item: Item, revision: number): api.IGetResponse {
    const response: api.IGetResponse = itemMessage(key, item, this.#node);
    response.revision = revision;
    return response;
  }

  /**
   * Resolves when these keys of the present store satisfy the consistency of the request. Rejects with NO_LEADER or
   * UNAVAILABLE.
   */
  async readable(request: ReadRequest, ranges: readonly KeyBounds[]): Promise<Age> {
    if (request.consistency === api.Consistency.CONSISTENCY_STALE) {
      return this.#staleAge(request.maxLagMs ?? 0);
    }
    await this.barrierFor(ranges);
    return {};
  }

  /** The barrier for a read of keys. It also waits until those whose time to live was over at the call are deleted. */
  async barrierFor(ranges: readonly KeyBounds[]): Promise<void> {
    await this.barrier();
    if (this.#hasOverdue(ranges, this.#node.barrierTimeMs)) await this.#awaitExpiry(ranges);
  }

  /**
   * Only the log deletes keys (docs/internals/decisions.md, "A read waits for overdue keys"). Each further barrier
   * notices a lost leader, or a new one whose clock is behind.
   */
  async #awaitExpiry(ranges: readonly KeyBounds[]): Promise<void> {
    let timeMs = this.#node.barrierTimeMs;
    let pauseMs: number = limits.overduePauseMsMin;
    for (let pausedMs = 0; this.#hasOverdue(ranges, timeMs); pausedMs += pauseMs) {
      if (pausedMs > waitMs) throw notExpired();
      await this.#pause(pauseMs);
      await this.barrier();
      timeMs = Math.min(timeMs, this.#node.barrierTimeMs);
      pauseMs = Math.min(2 * pauseMs, limits.overduePauseMsMax);
    }
  }

  #hasOverdue(ranges: readonly KeyBounds[], timeMs: number): boolean {
    return ranges.some(({ lo, hi }) => this.#node.hasOverdue(lo, hi, timeMs));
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

  /** The store at the revision of the request, or the present one. Rejects like `readable`, and with COMPACTED. */
  async view(request: ReadRequest, bounds: KeyBounds): Promise<ReadView> {
    if (!request.revision) {
      const age = await this.readable(request, [bounds]);
      return { view: this.#node.view(), age };
    }
    checkContents(this.#node);
    // The past is the same on every node, so a known revision needs no read index. This saves one for each page of a
    // list.
    const isStale = request.consistency === api.Consistency.CONSISTENCY_STALE;
    const known = isStale ? undefined : await this.#node.viewAt(request.revision);
    if (known !== undefined) return { view: known, age: {} };
    const age = await this.readable(request, []);
    return { view: await this.#viewAt(request.revision, isStale), age };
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
   * The time since the last contact with a leader, or since the node had all that was committed, if that is longer. After a start it only counts when the node has caught up, because
   * it may lack older writes until then. Without a leader, the data of a started node is at most as old as its last
   * batch.
   */
  #ageMs(): number {
    checkContents(this.#node);
    const { leaderContactMs, lagMs = 0, leader, isRemoved } = this.#node.status().raft;
    if (isRemoved) throw removedNode(this.#node.id);
    if (this.#hasCaughtUp() && leaderContactMs !== undefined) {
      return Math.max(leaderContactMs, lagMs);
    }
    const { lastBatchMs } = this.#node;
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

  #staleAge(maxLagMs: number): Age {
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

/** Whether the request reads the present store linearizably. */
export function isPlainRead({ revision, consistency }: ReadRequest): boolean {
  return !revision && consistency !== api.Consistency.CONSISTENCY_STALE;
}

function notExpired(): MokvError {
  return new MokvError('DEADLINE_EXCEEDED', 'keys whose time to live is over are not deleted yet', {
    hint: 'retry; a stale read does not wait for that',
  });
}

function late(): MokvError {
  return new MokvError('DEADLINE_EXCEEDED', 'the node did not catch up with the leader in time');
}
