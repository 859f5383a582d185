import { type ByteString, byteStringOfText } from '../../shared/byte-string.ts';
import type { StoredBytes } from '../../shared/stored-bytes.ts';
import type { Command, LoggedOf } from './commands/command.ts';
import { Items } from './tree/items.ts';
import { type PackedItem, pack } from './tree/packed-item.ts';

/** The keys that a restore has sent so far. Another restore takes the place of an unfinished one. */
export class StagedRestore {
  #restoreId: ByteString;
  #items: Items;

  constructor(restoreId: ByteString, items: Items) {
    this.#restoreId = restoreId;
    this.#items = items;
  }

  get restoreId(): ByteString {
    return this.#restoreId;
  }

  /** The size of all keys and values. */
  get bytes(): number {
    return this.#items.bytes;
  }

  /** Returns how many keys are staged. */
  add({ restoreId, keys }: LoggedOf<'stageRestore'>): number {
    if (restoreId !== this.#restoreId) this.#reset(restoreId);
    for (const { key, value, expiresAtMs } of keys) {
      this.#items.write(key, stagedItem(key, value, expiresAtMs));
    }
    return this.#items.size;
  }

  /** Why a restore cannot finish; undefined when all its keys are staged. */
  flawOf(restoreId: ByteString, keys: number): string | undefined {
    if (restoreId === noRestore || restoreId !== this.#restoreId)
      return 'no such restore is staged';
    const { size } = this.#items;
    return size === keys ? undefined : `${size} keys are staged, not ${keys}`;
  }

  /** Returns the staged keys as items of this revision, and has none afterwards. */
  take(revision: number): Items {
    const items = this.#items.restoredAt(revision);
    this.#reset(noRestore);
    return items;
  }

  /** O(1). */
  view(): Items {
    return this.#items.clone();
  }

  #reset(restoreId: ByteString): void {
    this.#restoreId = restoreId;
    this.#items = new Items();
  }
}

/** The revisions are 0 until the restore finishes. */
export function stagedItem(key: ByteString, value: StoredBytes, expiresAtMs: number): PackedItem {
  return pack(key, {
    value,
    createRevision: 0,
    modRevision: 0,
    version: 1,
    expiresAtMs,
    leaseId: 0,
  });
}

const noRestore = byteStringOfText('');

/** Drops the keys of a restore that will not finish. */
export const dropStaged: Command = { type: 'stageRestore', restoreId: noRestore, keys: [] };
