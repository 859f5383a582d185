import { createHash, type Hash } from 'node:crypto';
import type { StateView } from '../kv/store-state.ts';
import { messageOfSubjects } from '../kv/subjects.ts';
import type { Items } from '../kv/tree/items.ts';
import { contentFieldsOf, type PackedItem, unpack } from '../kv/tree/packed-item.ts';
import type { Pacer } from '../pacer/pacer.ts';

const limits = {
  /** Hashed at once: a call for each item would take twice as long. */
  chunkBytes: 64 * 1024,
  /** A hash is cut to 48 bits in Base64. The tags of a member have 512 bytes together. */
  hashCharacters: 8,
} as const;

/** What a node had in memory at one index of the log. */
export interface ContentsReport {
  readonly index: number;
  /** From the running hash of the log. A node that began with a snapshot of mökv has another one than the others. */
  readonly lineage: string;
  /** The hash of the keys and values. */
  readonly values: string;
  /** The hash of revisions, versions, times to live, leases, authors, retention and users. A snapshot of mökv has none. */
  readonly metadata: string;
}

/** The parts of a state that are hashed. The history and the sessions would stay in memory for nothing. */
export function contentsOf(state: StateView) {
  const { items, leases, retention, subjects, revision, appliedIndex, appliedHash } = state;
  return { items, leases, retention, subjects, revision, appliedIndex, appliedHash };
}

export type Contents = ReturnType<typeof contentsOf>;

function* drainItems(items: Items): Generator<PackedItem> {
  for (const piece of items.drain()) yield* piece.allPacked();
}

/** Drains the state, with pauses for other work unless `isUrgent`. What it hashes, and how, belongs to the format of the tag. */
export async function reportOn(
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
    // Not their bytes: an item keeps those that it had in a snapshot, which may spell out a 0.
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
  // Older releases, which have none, must come to the same hash.
  if (state.subjects.version > 0)
    metadata.add(Buffer.from(JSON.stringify(messageOfSubjects(state.subjects))));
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

/** The value of the gossip tag. It begins with its format, and reports of another format are not compared. */
export function tagOf({ index, lineage, values, metadata }: ContentsReport): string {
  return [1, index, lineage, values, metadata].join();
}

export function reportOf(tag: string | undefined): ContentsReport | undefined {
  const [, index, lineage, values, metadata] =
    /^1,(\d{1,16}),(\w+),([\w-]+),([\w-]+)$/.exec(tag ?? '') ?? [];
  if (!(index && lineage && values && metadata)) return undefined;
  return { index: Number(index), lineage, values, metadata };
}
