import type { Configuration } from '../../../src/node/raft/membership/configuration.ts';
import type { LogView } from './log-view.ts';
import { check } from './violation.ts';

interface Commit {
  readonly index: number;
  /** The term of both the entry and the leader that committed it. */
  readonly term: number;
}

export interface Leadership {
  readonly node: string;
  readonly term: number;
  readonly commitIndex: number;
  readonly configuration: Configuration;
}

/**
 * I9 and I10: a leader commits by counting synced copies on a quorum of voters, and only up to an
 * entry of its own term. I4: every later leader has all entries that were committed before.
 */
export class Commits {
  readonly #commits: Commit[] = [];
  readonly #terms = new Map<number, number>();
  readonly #disks: ReadonlyMap<string, LogView>;
  /** The contents of lost disks. Entries they acknowledged still count toward a quorum. */
  readonly #lost = new Map<string, LogView[]>();

  constructor(disks: ReadonlyMap<string, LogView>) {
    this.#disks = disks;
  }

  wiped(node: string, disk: LogView): void {
    this.#lost.set(node, [...(this.#lost.get(node) ?? []), disk]);
  }

  /**
   * I24: a wiped voter resumes voting once an entry has been committed without it. Checks that none of its lost disks
   * held that entry.
   */
  committedWithout(node: string, index: number): void {
    const commit = this.#commits.find((one) => one.index >= index);
    const wasHeld =
      commit && this.#lost.get(node)?.some((disk) => disk.has(commit.index, commit.term));
    check(
      !wasHeld,
      'I24',
      () =>
        `${node} resumed voting based on entry ${index}, which it had stored before losing its disk`,
    );
  }

  get index(): number {
    return this.#commits.at(-1)?.index ?? 0;
  }

  committed({ node, term, commitIndex, configuration }: Leadership): void {
    if (commitIndex <= this.index) return;
    const voters = configuration.servers.filter(({ suffrage }) => suffrage === 'voter');
    const copies = voters.filter(({ id }) => this.#hasHeld(id, commitIndex, term));
    check(
      copies.length * 2 > voters.length,
      'I9',
      () =>
        `${node} committed entry ${commitIndex} in term ${term}, but it is synced on only ${copies.length} of ${voters.length} voters`,
    );
    this.#commits.push({ index: commitIndex, term });
    this.#terms.set(commitIndex, term);
  }

  /** Checks that a node applies only entries that a leader has committed. */
  learned(node: string, index: number): void {
    check(
      index <= this.index,
      'I9',
      () => `${node} applied entry ${index}, which no leader committed`,
    );
  }

  /** Checks that a new leader's log has all committed entries before it appends the first entry of its term. */
  leads(node: string, term: number, log: LogView): void {
    const earlier = this.#commits.findLast((commit) => commit.term < term);
    if (earlier === undefined) return;
    check(
      log.lastIndex >= earlier.index && log.has(earlier.index, earlier.term),
      'I4',
      () => `${node} became leader in term ${term} without committed entry ${earlier.index}`,
    );
  }

  /** Returns the entry's term if a leader's commit index ever stopped at exactly this index. */
  termAt(index: number): number | undefined {
    return this.#terms.get(index);
  }

  #hasHeld(node: string, index: number, term: number): boolean {
    const disks = [this.#disks.get(node), ...(this.#lost.get(node) ?? [])];
    return disks.some((disk) => disk?.has(index, term) === true);
  }
}
