import type { Entry, SnapshotMeta } from '../../../src/node/raft/entry.ts';
import { bootstrapEntry } from '../../../src/node/raft/membership/bootstrap.ts';
import type { Configuration } from '../../../src/node/raft/membership/configuration.ts';
import type { DurableState, HardState, Write } from '../../../src/node/raft/persistence.ts';
import { invariant } from '../../../src/shared/invariant.ts';

/** An in-memory Raft disk. Snapshots are persisted separately from log writes. */
export class RaftDisk implements DurableState {
  hardState: HardState = { term: 0, votedFor: '', votedForAddress: '' };
  snapshot: SnapshotMeta | undefined;
  entries: Entry[] = [];
  commitIndex: number | undefined;

  /** Applies a write, asserting that it is consistent with the disk's contents. */
  apply(write: Write): void {
    if (write.hardState !== undefined) this.hardState = write.hardState;
    this.commitIndex = write.commitIndex ?? this.commitIndex;
    if (write.resetTo !== undefined) {
      invariant((this.snapshot?.index ?? 0) >= write.resetTo.index, 'a reset has its snapshot');
      this.entries = [];
    }
    if (write.truncateFrom !== undefined) {
      const { truncateFrom } = write;
      this.entries = this.entries.filter((entry) => entry.index < truncateFrom);
    }
    for (const entry of write.entries) {
      const last = this.entries.at(-1)?.index ?? write.resetTo?.index;
      const fits = last === undefined || entry.index === last + 1;
      invariant(fits, `entry ${entry.index} written behind ${last}`);
      this.entries.push(entry);
    }
    if (write.compactTo !== undefined) {
      const { compactTo } = write;
      invariant(
        (this.snapshot?.index ?? 0) >= compactTo,
        'only what a snapshot covers is compacted',
      );
      this.entries = this.entries.filter((entry) => entry.index > compactTo);
    }
  }

  /** Whether the log or the snapshot contains this entry. */
  holds(index: number, term: number): boolean {
    if (index <= (this.snapshot?.index ?? 0)) return true;
    const first = this.entries[0]?.index ?? 0;
    return this.entries[index - first]?.term === term;
  }

  /** Whether the log contains this entry, or starts after it and the snapshot covers it. */
  logHolds(index: number, term: number): boolean {
    const first = this.entries[0];
    if (first === undefined || first.index > index) return index <= (this.snapshot?.index ?? 0);
    return this.entries[index - first.index]?.term === term;
  }

  copy(): RaftDisk {
    const copy = new RaftDisk();
    copy.hardState = this.hardState;
    copy.snapshot = this.snapshot;
    copy.entries = [...this.entries];
    copy.commitIndex = this.commitIndex;
    return copy;
  }
}

/** A server's bootstrap write, for tests that start from an already bootstrapped cluster. */
export function bootstrapWrite(configuration: Configuration): Write {
  return {
    sequence: 1,
    hardState: { term: 1, votedFor: '', votedForAddress: '' },
    entries: [bootstrapEntry(configuration, 1)],
  };
}
