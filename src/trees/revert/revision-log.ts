import { extractChanges, type KeyChange } from '../../client/keys/key-changes.ts';
import { peek } from '../../client/keys/read-keys.ts';
import type {
  Author,
  HistoryMessage,
  Item,
  KeyRange,
  LeasedSpans,
  ReadOptions,
} from '../../client/kv-api.ts';
import { MokvError } from '../../shared/errors.ts';
import { orFailure } from '../../shared/failures.ts';
import type { TreeContext } from '../context.ts';
import { limitTree } from '../tree-size.ts';

/** The changes that one revision made within a range. */
export interface Revision {
  readonly revision: number;
  readonly author: Author | undefined;
  readonly changes: readonly KeyChange[];
}

/** Iterates over a range's available history from a given revision, oldest first, including previous values. */
export class RevisionLog implements AsyncIterable<Revision> {
  /** Changes before this revision may be missing. The public fields are set once the iteration has begun. */
  completeFrom = 1;
  /** Whether the user's permissions may hide changes. */
  isRestricted = false;
  leased: LeasedSpans | undefined;
  readonly #read: () => AsyncIterable<HistoryMessage>;

  constructor({ client, call }: TreeContext, range: KeyRange, fromRevision = 1) {
    const onRestricted = (): void => {
      this.isRestricted = true;
    };
    const options = { ...call, fromRevision, previous: true, onRestricted };
    this.#read = () => client.history(range, options);
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<Revision, void, void> {
    for await (const message of this.#read()) {
      if (message.type === 'start') {
        this.completeFrom = message.completeFrom;
        this.leased = message.leased;
        continue;
      }
      const changes = extractChanges(message);
      yield { revision: message.revision, author: changes[0]?.author, changes };
    }
  }

  async first(): Promise<Revision | undefined> {
    for await (const revision of this) return revision;
    return undefined;
  }

  async last(matches = (_: Revision) => true): Promise<Revision | undefined> {
    let last: Revision | undefined;
    for await (const revision of this) if (matches(revision)) last = revision;
    return last;
  }
}

/**
 * Returns an ID for the command that made a change. The ID includes the user name, so a write that reuses another
 * user's changeset ID is not treated as part of that user's command.
 */
export function actionIdOf({ revision, author }: Pick<KeyChange, 'revision' | 'author'>): string {
  return author?.changeset ? `${author.changeset} ${author.user}` : `${revision}`;
}

/** Reads a range into a map indexed by `rawNameOf`. */
export async function readRangeItems(
  { client, call }: TreeContext,
  range: KeyRange,
  read: ReadOptions = call,
): Promise<Map<string, Item>> {
  const [items, hold] = [new Map<string, Item>(), limitTree()];
  for await (const entry of client.rangeAll(range, read)) {
    if (entry.type === 'item') items.set(rawNameOf(entry), hold(entry));
  }
  return items;
}

/** The key's bytes as a latin1 string, which is unique even if the key is not UTF-8. */
export function rawNameOf({ key, rawKey }: Pick<KeyChange, 'key' | 'rawKey'>): string {
  return Buffer.from(rawKey ?? key).toString('latin1');
}

/**
 * Whether the revision is still in the store's full history. After compaction, only versions kept by retention rules
 * remain.
 */
export async function isInHistory(
  { client, call }: TreeContext,
  range: KeyRange,
  revision: number,
): Promise<boolean> {
  const read = await orFailure(peek(client, range, { ...call, revision }), ['COMPACTED']);
  return !(read instanceof MokvError);
}
