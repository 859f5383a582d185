import type { Configuration } from '../../../src/node/raft/membership/configuration.ts';
import { check } from './violation.ts';

/** I1 and I7: each term has at most one leader, elected by a quorum of voters that each voted once. */
export class Elections {
  readonly #leaders = new Map<number, string>();
  readonly #votes = new Map<number, Map<string, string>>();
  /** How many times each voter has lost its disk. Its earlier votes still count, but it may vote again. */
  readonly #losses = new Map<string, number>();

  wiped(voter: string): void {
    this.#losses.set(voter, this.#lossesOf(voter) + 1);
  }

  /** Records a vote when the response is sent, or when a candidate's own vote becomes durable. */
  voted(voter: string, term: number, candidate: string): void {
    const votes = this.#votes.get(term) ?? new Map<string, string>();
    this.#votes.set(term, votes);
    const name = nameOf(voter, this.#lossesOf(voter));
    const earlier = votes.get(name) ?? candidate;
    check(
      earlier === candidate,
      'I7',
      () => `${voter} voted for ${earlier} and for ${candidate} in term ${term}`,
    );
    votes.set(name, candidate);
  }

  /** Whether another candidate got a vote in this term. */
  isContested(candidate: string, term: number): boolean {
    return [...(this.#votes.get(term)?.values() ?? [])].some((voted) => voted !== candidate);
  }

  won(leader: string, term: number, configuration: Configuration): void {
    this.led(leader, term);
    const voters = configuration.servers.filter(({ suffrage }) => suffrage === 'voter');
    const granted = voters.filter(({ id }) => this.#hasVoted(id, term, leader)).length;
    check(
      granted * 2 > voters.length,
      'I7',
      () => `${leader} won term ${term} with ${granted} of ${voters.length} votes`,
    );
  }

  /** Records that the node acted as leader in this term, and checks that no other node did. */
  led(node: string, term: number): void {
    const leader = this.#leaders.get(term) ?? node;
    check(leader === node, 'I1', () => `two leaders in term ${term}: ${leader} and ${node}`);
    this.#leaders.set(term, node);
  }

  wasLeader(node: string, term: number): boolean {
    return this.#leaders.get(term) === node;
  }

  /** Whether the voter voted for the candidate in this term, including before a disk loss. */
  #hasVoted(voter: string, term: number, candidate: string): boolean {
    const votes = this.#votes.get(term);
    for (let losses = this.#lossesOf(voter); losses >= 0; losses -= 1) {
      if (votes?.get(nameOf(voter, losses)) === candidate) return true;
    }
    return false;
  }

  #lossesOf(voter: string): number {
    return this.#losses.get(voter) ?? 0;
  }
}

function nameOf(voter: string, losses: number): string {
  return losses === 0 ? voter : `${voter} after ${losses} losses`;
}
