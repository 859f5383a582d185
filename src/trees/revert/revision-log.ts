import { extractChanges, type KeyChange } from '../../client/keys/key-changes.ts';
import type { Author, HistoryOptions, KeyRange, LeasedSpans } from '../../client/kv-api.ts';
import type { Cluster } from '../context.ts';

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
  readonly #client: Cluster['client'];
  readonly #range: KeyRange;
  readonly #options: HistoryOptions;

  constructor({ client, call }: Cluster, range: KeyRange, fromRevision = 1) {
    const onRestricted = (): void => {
      this.isRestricted = true;
    };
    this.#client = client;
    this.#range = range;
    this.#options = { ...call, fromRevision, previous: true, onRestricted };
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<Revision, void, void> {
    for await (const message of this.#client.history(this.#range, this.#options)) {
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

  async last(): Promise<Revision | undefined> {
    let last: Revision | undefined;
    for await (const revision of this) last = revision;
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
