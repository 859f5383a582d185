import type { DurableState } from '../../../src/node/raft/persistence.ts';
import { LogView } from './log-view.ts';
import { Violation } from './violation.ts';

/** What the disk of a stopped node may hold. */
export interface StoppedDisk {
  readonly synced: LogView;
  /** With the write that was under way, which a crash leaves whole or not at all. */
  readonly issued: LogView;
}

/** I6 and I20: a start finds exactly what was written. Returns which of the two it found. */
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
  // A snapshot of a later term proves that term.
  const isOfSnapshot = term > disk.hardState.term && term === snapshot?.term && votedFor === '';
  if (!isOfSnapshot && (term !== disk.hardState.term || votedFor !== disk.hardState.votedFor)) {
    const had = `term ${disk.hardState.term} and '${disk.hardState.votedFor}'`;
    return new Violation(
      'I6',
      `${node} starts in term ${term}, voted for '${votedFor}', and had ${had}`,
    );
  }
  // Entries that conflict with a snapshot are not committed and may be deleted, with all after them (Raft paper §7).
  if (snapshot !== undefined && !disk.has(snapshot.index, snapshot.term)) return undefined;
  const found = LogView.of(durable);
  if (found.lastIndex !== disk.lastIndex) {
    return new Violation(
      'I20',
      `${node} starts with a log to ${found.lastIndex}, synced was ${disk.lastIndex}`,
    );
  }
  const other = disk.terms.findIndex((synced, at) => !found.has(disk.baseIndex + at + 1, synced));
  if (other === -1) return undefined;
  return new Violation('I20', `${node} starts with another entry ${disk.baseIndex + other + 1}`);
}
