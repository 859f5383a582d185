import type { RevisionChange } from '../../../src/node/kv/history/history.ts';
import type { Item } from '../../../src/node/kv/tree/items.ts';

interface Version {
  readonly revision: number;
  /** Undefined when the key was deleted. */
  readonly item: Item | undefined;
}

/** The keys at every index and revision of the committed log. */
export class StateHistory {
  /** Changes in revision order, starting at revision 1. */
  readonly #changes: RevisionChange[] = [];
  /** The store revision at each log index. */
  readonly #revisions: number[] = [0];
  readonly #versions = new Map<string, Version[]>();

  get revision(): number {
    return this.#changes.length;
  }

  applied(index: number, changes: readonly RevisionChange[]): void {
    for (const change of changes) {
      this.#changes.push(change);
      for (const { key, item } of change.events) {
        const version = { revision: change.revision, item };
        const versions = this.#versions.get(key);
        if (versions === undefined) this.#versions.set(key, [version]);
        else versions.push(version);
      }
    }
    this.#revisions[index] = this.revision;
  }

  /** Returns the revision of a store that has applied everything up to this index. */
  revisionAt(index: number): number | undefined {
    return this.#revisions[index];
  }

  changeAt(revision: number): RevisionChange | undefined {
    return this.#changes[revision - 1];
  }

  /** Returns the keys that existed at `revision`, in byte order. */
  keysAt(revision: number): readonly string[] {
    return [...this.#versions.keys()].filter((key) => this.itemAt(key, revision)).sort();
  }

  itemAt(key: string, revision: number): Item | undefined {
    const versions = this.#versions.get(key) ?? [];
    return versions.findLast((version) => version.revision <= revision)?.item;
  }
}
