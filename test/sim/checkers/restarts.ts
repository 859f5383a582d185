import type { DurableState } from '../../../src/node/raft/persistence.ts';
import { LogView } from './log-view.ts';
import { Violation } from './violation.ts';

/** The two possible states of a stopped node's disk. */
export interface StoppedDisk {
  readonly synced: LogView;
  /** Includes the in-flight write, which a crash either keeps in full or drops. */
  readonly issued: LogView;
}

/** I6 and I20: a restart recovers exactly what was written. Returns whether that is the synced or the issued state. */
export function checkRestart(
  node: string,
  durable: DurableState,
  { synced, issued }: StoppedDisk,
): keyof StoppedDisk {
  const difference = differenceOf(node, durable, synced);
  if (difference === undefined) return 'synced';
  if (differenceOf(node, durable, issued) === undefined) return 'issued';
  throw difference;
}

function differenceOf(node: string, durable: DurableState, disk: LogView): Violation | undefined {
  const { snapshot, hardState } = durable;
  const { term, votedFor } = hardState;
  // The term may also be recovered from a snapshot with a later term.
  const isOfSnapshot = term > disk.hardState.term && term === snapshot?.term && votedFor === '';
  if (!isOfSnapshot && (term !== disk.hardState.term || votedFor !== disk.hardState.votedFor)) {
    const had = `term ${disk.hardState.term} and vote '${disk.hardState.votedFor}'`;
    return new Violation(
      'I6',
      `${node} restarted with term ${term} and vote '${votedFor}', but had persisted ${had}`,
    );
  }
  // Entries that conflict with a snapshot are uncommitted, so the log may be truncated there (Raft paper §7).
  if (snapshot !== undefined && !disk.has(snapshot.index, snapshot.term)) return undefined;
  const found = LogView.of(durable);
  if (found.lastIndex !== disk.lastIndex) {
    return new Violation(
      'I20',
      `${node} restarted with last index ${found.lastIndex}, but had synced up to ${disk.lastIndex}`,
    );
  }
  const other = disk.terms.findIndex((synced, at) => !found.has(disk.baseIndex + at + 1, synced));
  if (other === -1) return undefined;
  return new Violation(
    'I20',
    `${node} restarted with a different entry at index ${disk.baseIndex + other + 1}`,
  );
}
