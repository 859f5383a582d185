import type { Entry } from '../../../src/node/raft/entry.ts';
import type { RaftMessage } from '../../../src/node/raft/messages.ts';
import type { RoleName } from '../../../src/node/raft/output.ts';
import type { HardState } from '../../../src/node/raft/persistence.ts';
import { DurabilityChecker } from './durability.ts';
import type { LogView } from './log-view.ts';
import { check } from './violation.ts';

/** Tracks a process since startup. I5: entries are applied once, in order. I6: term and commit index never regress. */
export class ProcessView {
  readonly node: string;
  readonly promises: DurabilityChecker;
  /** Everything that was passed to the disk, durable or not. */
  readonly issued: LogView;
  /** The term in which this process is leader, or 0 if it is not the leader. */
  leaderTerm = 0;
  isCandidate = false;
  hasWrittenOwn = false;
  comparedIndex = 0;
  /** The index of the snapshot that the store was loaded from, or 0. */
  snapshotIndex = 0;
  /** The highest index observed by any client when the process started. */
  acknowledgedAtStart = 0;
  committedAtStart = 0;
  /** When the process last had leader contact or was the leader, by its own clock. */
  leaderContactMs = Number.NEGATIVE_INFINITY;
  /** The highest commit index, or bound on it, in any heartbeat that the process has received. */
  heardIndex = 0;
  #appliedIndex = 0;
  #isFirst = true;
  #commitIndex = 0;
  readonly #reads = new Map<number, number>();

  constructor(node: string, issued: LogView) {
    this.node = node;
    this.issued = issued;
    this.promises = new DurabilityChecker(node);
  }

  get appliedIndex(): number {
    return this.#appliedIndex;
  }

  changesRole(role: RoleName, term: number): void {
    this.leaderTerm = role === 'leader' ? term : 0;
    this.isCandidate = role === 'candidate';
    this.hasWrittenOwn = false;
  }

  applies({ index }: Entry): void {
    check(
      this.#isFirst || index === this.#appliedIndex + 1,
      'I5',
      () => `${this.node} applied entry ${index} after entry ${this.#appliedIndex}`,
    );
    this.#isFirst = false;
    this.#appliedIndex = index;
  }

  restores(index: number): void {
    check(
      index > this.#appliedIndex,
      'I12',
      () => `${this.node} regressed from applied index ${this.#appliedIndex} to snapshot ${index}`,
    );
    this.#isFirst = false;
    this.#appliedIndex = index;
    this.snapshotIndex = index;
  }

  commits(index: number): void {
    check(
      index >= this.#commitIndex,
      'I6',
      () => `${this.node}'s commit index regressed from ${this.#commitIndex} to ${index}`,
    );
    this.#commitIndex = index;
  }

  hearsLeader(message: RaftMessage, nowMs: number): void {
    this.leaderContactMs = nowMs;
    if (message.type === 'appendEntries')
      this.heardIndex = Math.max(this.heardIndex, message.commitBound ?? 0);
  }

  adopts({ term, votedFor, holdsLostEntries }: HardState): void {
    check(!holdsLostEntries, 'I4', () => `${this.node} has commits that a leader lacks`);
    const before = this.issued.hardState;
    check(
      term >= before.term,
      'I6',
      () => `${this.node} regressed from term ${before.term} to ${term}`,
    );
    check(
      term > before.term || before.votedFor === '' || votedFor === before.votedFor,
      'I7',
      () => `${this.node} changed its vote from ${before.votedFor} to ${votedFor} in term ${term}`,
    );
  }

  /** I24: a node that started with an empty disk votes only because of a configuration that is newer than its start. */
  trustsRecord(index: number): void {
    check(
      index > this.committedAtStart,
      'I24',
      () => `${this.node} resumed voting based on entry ${index}, which is older than its start`,
    );
  }

  readRequested(id: number, floor: number): void {
    this.#reads.set(id, floor);
  }

  /** Returns the highest index that clients had observed when this read was requested. */
  readCompleted(id: number): number {
    const floor = this.#reads.get(id) ?? 0;
    this.#reads.delete(id);
    return floor;
  }
}
