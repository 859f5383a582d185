import { createHash, type Hash } from 'node:crypto';
import type { StateView } from '../../kv/store-state.ts';
import { toSubjectsMessage } from '../../kv/subjects.ts';
import type { Items } from '../../kv/tree/items.ts';
import { contentFieldsOf, type PackedItem, unpack } from '../../kv/tree/packed-item.ts';
import type { Pacer } from '../../runtime/pacer/pacer.ts';

const limits = {
  /** Items are hashed in chunks of this size. One hash update per item would take twice as long. */
  chunkBytes: 64 * 1024,
  /** Hashes are truncated to 48 bits of Base64, because a member's gossip tags are limited to 512 bytes in total. */
  hashCharacters: 8,
} as const;

/** Hashes of a node's in-memory state at one log index. */
export interface ContentsReport {
  readonly index: number;
  /**
   * A short form of the running hash of applied log entries. It differs between nodes if one started from a Go mökv
   * snapshot, which has no metadata. The `metadata` hashes are therefore compared only if all nodes have the same
   * lineage.
   */
  readonly lineage: string;
  /** The hash of the keys and values. */
  readonly values: string;
  /**
   * The hash of revisions, versions, TTLs, leases, authors, retention and users, none of which exist in a Go mökv
   * snapshot.
   */
  readonly metadata: string;
}

/**
 * Selects the parts of the state to hash, to avoid pinning the history and sessions in memory. Only state that must be
 * identical on all nodes is hashed, because a false mismatch would take a node out of service.
 */
export function contentsOf(state: StateView) {
  const { items, leases, retention, subjects, revision, appliedIndex, appliedHash } = state;
  return { items, leases, retention, subjects, revision, appliedIndex, appliedHash };
}

export type Contents = ReturnType<typeof contentsOf>;

function* drainItems(items: Items): Generator<PackedItem> {
  for (const piece of items.drain()) yield* piece.allPacked();
}

/**
 * Hashes a copy of the store's state, removing items from the copy as it goes. Runs at background priority unless
 * `isUrgent` returns true. Nodes exchange these hashes through gossip, so any change to the hashing requires a new
 * format number in `formatContentsTag`.
 */
export async function hashContents(
  state: Contents,
  pacer: Pacer,
  signal: AbortSignal,
  isUrgent: () => boolean = () => false,
): Promise<ContentsReport> {
  const values = new ChunkedHash();
  const metadata = new ChunkedHash();
  const slices = pacer.slices('background');
  const pause = async (): Promise<void> => {
    await slices.next(isUrgent() ? 'call' : 'background');
    signal.throwIfAborted();
  };
  for (const packed of drainItems(state.items)) {
    values.add(contentFieldsOf(packed));
    // Hash the decoded fields, not the raw bytes: an item loaded from a snapshot may encode zero values explicitly.
    const {
      createRevision,
      modRevision,
      version,
      expiresAtMs,
      leaseId,
      leaseAlias = '',
      stamp = '',
    } = unpack(packed);
    metadata.add(
      `${createRevision} ${modRevision} ${version} ${expiresAtMs} ${leaseId} ${leaseAlias}${stamp}\n`,
    );
    if (slices.isOver(1 + (packed.length >> 10))) await pause();
  }
  for (const { id, alias = '', owner, ttlMs, expiresAtMs } of state.leases.values()) {
    metadata.add(`${id} ${alias} ${ttlMs} ${expiresAtMs} ${owner}\n`);
    if (slices.isOver()) await pause();
  }
  for (const record of state.retention.drain()) {
    metadata.add(record);
    if (slices.isOver(1 + (record.length >> 10))) await pause();
  }
  // Hash users and roles only if any have ever been created. Peers compare the hashes, so the layout must not change.
  if (state.subjects.version > 0)
    metadata.add(Buffer.from(JSON.stringify(toSubjectsMessage(state.subjects))));
  metadata.add(`${state.revision}`);
  return {
    index: state.appliedIndex,
    lineage: (state.appliedHash % 36 ** 5).toString(36),
    values: values.digest(),
    metadata: metadata.digest(),
  };
}

class ChunkedHash {
  readonly #hash = createHash('sha256');
  #chunk = '';

  add(bytes: string | Uint8Array): void {
    if (typeof bytes !== 'string') this.#flushed().update(bytes);
    else {
      this.#chunk += bytes;
      if (this.#chunk.length >= limits.chunkBytes) this.#flushed();
    }
  }

  digest(): string {
    return this.#flushed().digest('base64url').slice(0, limits.hashCharacters);
  }

  #flushed(): Hash {
    this.#hash.update(this.#chunk, 'latin1');
    this.#chunk = '';
    return this.#hash;
  }
}

/** Formats the gossip tag value. It starts with a format number; reports in other formats are ignored. */
export function formatContentsTag({ index, lineage, values, metadata }: ContentsReport): string {
  return [1, index, lineage, values, metadata].join();
}

export function parseContentsTag(tag: string | undefined): ContentsReport | undefined {
  const [, index, lineage, values, metadata] =
    /^1,(\d{1,16}),(\w+),([\w-]+),([\w-]+)$/.exec(tag ?? '') ?? [];
  if (!(index && lineage && values && metadata)) return undefined;
  return { index: Number(index), lineage, values, metadata };
}
