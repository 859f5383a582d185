import type { History } from '../../../src/node/kv/history/history.ts';
import type { Store } from '../../../src/node/kv/store.ts';
import type { Item } from '../../../src/node/kv/tree/items.ts';
import { requestKeyOf } from '../../../src/node/server/store/sessions.ts';
import { type ByteString, byteStringOfText, textOf } from '../../../src/shared/keys/byte-string.ts';
import { stringOf } from '../../../src/shared/keys/stored-bytes.ts';
import { FakeNode } from './fake-node.ts';
import { withOverrides } from './with-overrides.ts';

/** The store shared by a FakeCluster's servers, with helpers for assertions. */
export class FakeStore extends FakeNode {
  /** Every key change, in order. A retried write must appear only once. */
  readonly applied: string[] = [];
  /** Watches that start at or before this revision fail with COMPACTED. */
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

  override get summary(): Store {
    const store = super.summary;
    const known = store.history;
    const history: History = {
      compactedRevision: Math.max(known.compactedRevision, this.compactedRevision),
      compaction: known.compaction,
      since: (revision) => known.since(revision),
      eventsAt: (revision) => known.eventsAt(revision),
    };
    return this.compactedRevision === 0 ? store : withOverrides(store, { history });
  }

  /** Sets binary keys (one byte per character), as the etcd API allows. */
  putRaw(keys: readonly string[], value: Uint8Array): void {
    for (const key of keys) this.apply({ type: 'set', key: key as ByteString, value });
  }

  delete(key: string): void {
    this.apply({ type: 'delete', key: byteStringOfText(key) });
  }

  revokeLease(leaseId: number): void {
    this.apply({ type: 'revokeLease', leaseId });
  }

  /** Returns the client's sequence numbers, up to 100, for which an outcome is stored. */
  remembered(client: string): number[] {
    const sequences = Array.from({ length: 100 }, (_, index) => index + 1);
    return sequences.filter((sequence) =>
      this.outcomeOf(requestKeyOf('anonymous', { client, sequence })),
    );
  }
}
