import type { History } from '../../../src/node/kv/history/history.ts';
import type { Item } from '../../../src/node/kv/tree/items.ts';
import { requestKeyOf } from '../../../src/node/server/store/sessions.ts';
import { type ByteString, byteStringOfText, textOf } from '../../../src/shared/keys/byte-string.ts';
import { stringOf } from '../../../src/shared/keys/stored-bytes.ts';
import { FakeNode } from './fake-node.ts';

/** The store that the servers of a FakeCluster share, with what tests look at. */
export class FakeStore extends FakeNode {
  /** Every change of a key, in order; a write that was sent twice must be here once. */
  readonly applied: string[] = [];
  /** Watches from this revision and older ones fail with COMPACTED. */
  compactedRevision = 0;

  constructor() {
    super();
    this.followChanges({
      changed: (changes) => {
        for (const { key, item } of changes.flatMap(({ events }) => [...events])) {
          const name = textOf(key);
          this.applied.push(
            item ? `set ${name} ${textOf(stringOf(item.value))}` : `delete ${name}`,
          );
        }
      },
      restored: () => undefined,
    });
  }

  get items(): ReadonlyMap<string, Item> {
    const entries = this.view().entries();
    return new Map([...entries].map(([key, item]) => [textOf(key), item]));
  }

  override get history(): History {
    const known = super.history;
    return {
      compactedRevision: Math.max(known.compactedRevision, this.compactedRevision),
      compaction: known.compaction,
      since: (revision) => known.since(revision),
      eventsAt: (revision) => known.eventsAt(revision),
    };
  }

  /** Sets keys of any bytes, one for each character, as etcd's API can. */
  putRaw(keys: readonly string[], value: Uint8Array): void {
    for (const key of keys) this.apply({ type: 'set', key: key as ByteString, value });
  }

  delete(key: string): void {
    this.apply({ type: 'delete', key: byteStringOfText(key) });
  }

  endLease(leaseId: number): void {
    this.apply({ type: 'revokeLease', leaseId });
  }

  /** The sequences below 100 of a client whose outcomes it remembers. */
  remembered(client: string): number[] {
    const sequences = Array.from({ length: 100 }, (_, index) => index + 1);
    return sequences.filter((sequence) =>
      this.outcomeOf(requestKeyOf('anonymous', { client, sequence })),
    );
  }
}
