import { MokvError } from '../errors.ts';

/** The `reason` in the metadata of an error: leadership moves, nothing was done, and the next leader can do it. */
export const leaderChange = 'leader-change';

/** The `reason` in the metadata of OUTCOME_UNKNOWN: the leader was lost, and a retry at the next one can succeed. */
export const leaderLost = 'leader-lost';

/** The `reason` in the metadata of an error: the limit that was reached is that of the node, not that of a user. */
export const overload = 'overload';

/** The `reason` in the metadata of an error: the leader did not find the node that it is to add. */
export const absentMember = 'absent-member';

export function overloaded(message: string, hint: string): MokvError {
  return new MokvError('RESOURCE_EXHAUSTED', message, { hint, metadata: { reason: overload } });
}

/** Why a node that does not lead refuses a call. `leader` is undefined while it knows none. */
export function notLeader(
  leader: { readonly id: string; readonly address: string } | undefined,
): MokvError {
  if (leader === undefined) {
    return new MokvError('NO_LEADER', 'the cluster has no leader', {
      hint: "a quorum of voters must be reachable; 'mokv status' shows them, and 'mokv data recover' is the way when a majority is lost for good",
    });
  }
  return new MokvError('NOT_LEADER', `this node does not lead: ${leader.id} does`, {
    hint: `send it to ${leader.address}`,
    metadata: { leader_id: leader.id, leader_addr: leader.address },
  });
}

/** Why a node refuses a call whose contents differ from those of the majority. */
export function outvotedNode(id: string, metadata: Record<string, string> = {}): MokvError {
  return new MokvError('UNAVAILABLE', `the contents of ${id} differ from those of the majority`, {
    hint: "ask another server; 'mokv doctor' tells how to fix it",
    metadata,
  });
}

/** Why a node rejects a call after it has dropped its store to make room for a snapshot. */
export function loadingSnapshot(metadata: Record<string, string> = {}): MokvError {
  return new MokvError('UNAVAILABLE', 'this node is loading a snapshot', {
    hint: 'retry, or use another server',
    metadata,
  });
}

/** Whether a call failed only because the node does not lead. Then nothing was done, and the leader can do it. */
export function isForLeader(error: unknown): boolean {
  return error instanceof MokvError && isLeaderRefusal(error);
}

/**
 * Whether the state machine returned this error. If so, an earlier attempt with the same request id was not applied,
 * and never will be.
 */
export function isVerdict(code: string | null | undefined): boolean {
  return code === 'CONDITION_FAILED' || code === 'NOT_FOUND' || code === 'ALREADY_EXISTS';
}

/** The same as `isForLeader`, for the failure of an operation in a batch. */
export function isLeaderRefusal({
  code,
  metadata,
}: {
  readonly code?: string | null;
  readonly metadata?: Readonly<Record<string, string>> | null;
}): boolean {
  return code === 'NOT_LEADER' || code === 'NO_LEADER' || metadata?.reason === leaderChange;
}

/** The error of an import that has set so many keys. It must not be one that promises that nothing was written. */
export function afterWrites(error: unknown, written: number): unknown {
  if (written === 0 || !(error instanceof MokvError)) return error;
  const isOverload = error.metadata.reason === overload;
  if (!(isForLeader(error) || isOverload || error.code === 'UNAVAILABLE')) return error;
  return new MokvError('OUTCOME_UNKNOWN', `the import was cut short: ${error.message}`, {
    hint: 'some of the keys are set; import them again',
    cause: error,
  });
}

/** The cluster version is too low. */
export function notYet(unknown: string): MokvError {
  return new MokvError('UNIMPLEMENTED', `not every member of the cluster can take ${unknown}`, {
    hint: "nothing was written; run this version of mokv on all members, 'mokv status' shows theirs",
  });
}
