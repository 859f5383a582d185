import { api } from '../../../api/gen/messages.js';
import { byteStringOfText } from '../../../shared/byte-string.ts';
import { MokvError } from '../../../shared/errors.ts';
import type { StoreView } from '../../kv/store-state.ts';
import type { LocalNode } from '../local-node.ts';
import { itemMessage, keyNotFound } from './response-of-outcome.ts';

const limits = {
  /** How long a read waits for the cluster when its deadline is later. */
  waitMs: 30_000,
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

/** Reads the store of this node when it satisfies the consistency of the request. */
export class StoreReads {
  readonly #node: LocalNode;
  readonly #hasCaughtUp: () => boolean;
  readonly #startedAt = performance.now();

  /** `hasCaughtUp`: whether the node has applied everything that was acknowledged before it started. */
  constructor(node: LocalNode, hasCaughtUp: () => boolean) {
    this.#node = node;
    this.#hasCaughtUp = hasCaughtUp;
  }

  /** Reads a key with the consistency and at the revision of the request. Rejects with NOT_FOUND, and like `view`. */
  async get(request: api.IGetRequest): Promise<api.IGetResponse> {
    const key = request.key ?? '';
    if (!request.revision) {
      const age = await this.readable(request);
      return { ...this.getPresent(key), ...age };
    }
    const { view, age } = await this.view(request);
    const item = view.get(byteStringOfText(key));
    if (item === undefined) throw keyNotFound(key);
    return { ...itemMessage(key, item, this.#node), revision: view.revision, ...age };
  }

  /** Reads a key of the present store without waiting. @throws NOT_FOUND */
  getPresent(key: string): api.IGetResponse {
    const item = this.#node.get(byteStringOfText(key));
    if (item === undefined) throw keyNotFound(key);
    const response: api.IGetResponse = itemMessage(key, item, this.#node);
    response.revision = this.#node.revision;
    return response;
  }

  /**
   * Resolves when the present store satisfies the consistency of the request. Rejects with NO_LEADER or UNAVAILABLE.
   */
  async readable(request: ReadRequest): Promise<Age> {
    if (request.consistency === api.Consistency.CONSISTENCY_STALE) {
      return this.#staleAge(request.maxLagMs ?? 0);
    }
    await this.barrier();
    return {};
  }

  /** Resolves when this node has applied every write that was acknowledged before the call. */
  barrier(): Promise<void> {
    return within(
      this.#node.readBarrier(),
      limits.waitMs,
      () => new MokvError('DEADLINE_EXCEEDED', 'the node did not catch up with the leader in time'),
    );
  }

  /** The store at the revision of the request, or the present one. Rejects like `readable`, and with COMPACTED. */
  async view(request: ReadRequest): Promise<ReadView> {
    if (!request.revision) {
      const age = await this.readable(request);
      return { view: this.#node.view(), age };
    }
    // The past is the same on every node, so a known revision needs no read index. This saves one for each page of a
    // list.
    const isStale = request.consistency === api.Consistency.CONSISTENCY_STALE;
    const known = isStale ? undefined : await this.#node.viewAt(request.revision);
    if (known !== undefined) return { view: known, age: {} };
    const age = await this.readable(request);
    return { view: await this.#viewAt(request.revision, isStale), age };
  }

  /**
   * The time since the last contact with a leader. After a start it only counts when the node has caught up, because
   * it may lack older writes until then. Without a leader, the data of a started node is at most as old as its last
   * batch.
   */
  #ageMs(): number {
    const { leaderContactMs, leader, isRemoved } = this.#node.status().raft;
    if (isRemoved) throw removedNode(this.#node.id);
    if (this.#hasCaughtUp() && leaderContactMs !== undefined) return leaderContactMs;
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

/** The data of a removed node is out of date. */
export function removedNode(id: string): MokvError {
  return new MokvError('UNAVAILABLE', `${id} was removed from the cluster`, {
    hint: 'ask another server',
  });
}

/** The history of the node does not reach back to this revision. */
export function compacted(node: LocalNode, revision: number): MokvError {
  const { compactedRevision } = node.history;
  const current = node.status().revision;
  return new MokvError(
    'COMPACTED',
    `revision ${revision} is no longer known: this node remembers what came after ${compactedRevision}`,
    {
      hint: 'ask another node, or read the present state and go on from its revision',
      metadata: { compacted_revision: String(compactedRevision), revision: String(current) },
    },
  );
}

/** The outcome of the promise, or after `ms` milliseconds an error. The promise itself goes on. */
function within<Result>(
  promise: Promise<Result>,
  ms: number,
  late: () => MokvError,
): Promise<Result> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => reject(late()), ms);
    void promise.then(resolve, reject).then(() => clearTimeout(timer));
  });
}
