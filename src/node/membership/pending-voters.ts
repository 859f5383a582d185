import { faultTolerantVotersMin } from '../../shared/cluster/majority.ts';
import type { Member } from '../gossip/core/output.ts';
import { gossipTags } from '../gossip/tags.ts';
import { isVoter, serverOf, votersOf } from '../raft/membership/configuration.ts';
import type { RaftStatus } from '../raft/status.ts';
import { memberState } from '../raft/voter-health.ts';
import type { Replica } from '../replica/replica.ts';
import type { AccessWriter } from '../server/administration/access-writer.ts';
import { isNewMember } from './admission.ts';

const limits = {
  /**
   * How many invited nodes that have not joined are remembered. This is a count rather than an age, so that a node that
   * first starts days after redeeming its invitation still does not become the second voter.
   */
  absentMax: 16,
} as const;

/**
 * The replicated list of invited nodes that await promotion. They join as non-voters, because a cluster of two voters
 * stops when either one fails.
 */
export class PendingVoters {
  /** Set when the services start. Undefined without TLS, where there are no invitations. */
  writer: Pick<AccessWriter, 'commit'> | undefined;
  readonly #replica: Pick<Replica, 'summary' | 'readBarrier'>;

  constructor(replica: Pick<Replica, 'summary' | 'readBarrier'>) {
    this.#replica = replica;
  }

  /** Oldest first. May be stale while the node replays its log. */
  get names(): readonly string[] {
    return this.writer ? this.#replica.summary.subjects.trust.pendingVoters : [];
  }

  /** Like `names`, but first waits until a new leader has applied its predecessors' entries. */
  read(): Promise<readonly string[]> {
    if (this.writer === undefined) return Promise.resolve([]);
    return new Promise((resolve, reject) =>
      this.#replica.readBarrier((error) => (error ? reject(error) : resolve(this.names))),
    );
  }

  /** Resolves with whether the node was listed. */
  async remove(id: string): Promise<boolean> {
    if (!(await this.read()).includes(id)) return false;
    await this.writer?.commit(() => ({ trust: { removePendingVoters: [id] } }));
    return true;
  }
}

export interface PendingStep {
  readonly type: 'promote' | 'forget';
  readonly id: string;
}

/**
 * Returns the leader's next step for the nodes that await promotion. It depends only on the current state, so any
 * leader can resume after a crash between two steps.
 */
export function nextPendingStep(
  names: readonly string[],
  members: readonly Member[],
  status: RaftStatus,
): PendingStep | undefined {
  const { configuration, configurationIndex, commitIndex } = status;
  // An uncommitted promotion can still be lost, so its entry must stay.
  if (names.length === 0 || configurationIndex > commitIndex) return undefined;
  const candidates = names.filter((id) => {
    const member = members.find(({ name }) => name === id);
    const isWilling = member?.status === 'alive' && !member.tags.has(gossipTags.joinNonVoter);
    const isFit = isWilling && !isNewMember(member) && memberState(status, id) === 'healthy';
    return isFit && !isVoter(configuration, id);
  });
  const [first] = candidates;
  if (first && votersOf(configuration).length + candidates.length >= faultTolerantVotersMin)
    return { type: 'promote', id: first };
  const absent = names.filter((id) => serverOf(configuration, id) === undefined);
  const obsolete =
    absent.length > limits.absentMax ? absent[0] : names.find((id) => isVoter(configuration, id));
  return obsolete === undefined ? undefined : { type: 'forget', id: obsolete };
}
