import { hintOf, MokvError } from '../errors.ts';
import { heldVersionError } from './version-hold.ts';

/** Error `reason`: leadership is changing. The request had no effect and can be retried on the next leader. */
export const leaderChange = 'leader-change';

/** OUTCOME_UNKNOWN `reason`: the leader was lost, and a retry on the next leader can succeed. */
export const leaderLost = 'leader-lost';

/** Error `reason`: a node-wide limit was reached, as opposed to a per-user limit. */
export const overload = 'overload';

/** Error `reason`: the leader could not reach the node being added. */
export const absentMember = 'absent-member';

/** @param scope `cluster` if every node would refuse the call */
export function overloadError(message: string, hint: string, scope?: 'cluster'): MokvError {
  const metadata = { reason: overload, ...(scope && { scope }) } as const;
  return new MokvError('RESOURCE_EXHAUSTED', message, { hint, metadata });
}

/**
 * Creates the error that a non-leader returns for a leader-only call. `leader` is undefined if there is no known
 * leader.
 */
export function notLeaderError(
  leader: { readonly id: string; readonly address: string } | undefined,
): MokvError {
  if (leader === undefined) {
    return new MokvError('NO_LEADER', 'the cluster has no leader', {
      hint: "a quorum of voters must be reachable; check 'mokv status', and use 'mokv data recover' if a majority is permanently lost",
    });
  }
  return new MokvError('NOT_LEADER', `this node is not the leader; the leader is ${leader.id}`, {
    hint: `send the request to ${leader.address}`,
    metadata: { leader_id: leader.id, leader_addr: leader.address },
  });
}

/** Creates the error for a call to a node whose data has diverged from the majority. */
export function divergedNodeError(id: string, metadata: Record<string, string> = {}): MokvError {
  return new MokvError('UNAVAILABLE', `the data on ${id} has diverged from the majority`, {
    hint: "use another server, and run 'mokv doctor' for repair steps",
    metadata,
  });
}

/** Creates the error for a call to a node that dropped its store to free memory for a snapshot. */
export function loadingSnapshotError(metadata: Record<string, string> = {}): MokvError {
  return new MokvError('UNAVAILABLE', 'this node is loading a snapshot', {
    hint: 'retry, or use another server',
    metadata,
  });
}

/** Whether a call failed only because the node is not the leader. It had no effect and can be retried on the leader. */
export function isNotLeaderError(error: unknown): boolean {
  return error instanceof MokvError && isNotLeaderFailure(error);
}

/**
 * Whether this error code is a write's final result from the state machine. The state machine deduplicates writes by
 * request ID, so these codes also prove that no earlier attempt of the same write has taken or will take effect.
 */
export function isDefinitiveFailure(code: string | null | undefined): boolean {
  return code === 'CONDITION_FAILED' || code === 'NOT_FOUND' || code === 'ALREADY_EXISTS';
}

/** Like `isNotLeaderError`, but for a failed operation in a batch. */
export function isNotLeaderFailure({
  code,
  metadata,
}: {
  readonly code?: string | null;
  readonly metadata?: Readonly<Record<string, string>> | null;
}): boolean {
  return code === 'NOT_LEADER' || code === 'NO_LEADER' || metadata?.reason === leaderChange;
}

/**
 * Converts the error to OUTCOME_UNKNOWN if an import has already written some keys and the original code would imply
 * that nothing was written.
 */
export function partialImportError(error: unknown, written: number): unknown {
  if (written === 0 || !(error instanceof MokvError)) return error;
  const isOverload = error.metadata.reason === overload;
  if (!(isNotLeaderError(error) || isOverload || error.code === 'UNAVAILABLE')) return error;
  return new MokvError('OUTCOME_UNKNOWN', `the import was interrupted: ${error.message}`, {
    hint: 'some keys were written; run the import again',
    cause: error,
  });
}

/** Adds to the number of keys that a failed import has written, which is `metadata.written`. */
export function withKeysWritten(error: unknown, written: number): unknown {
  if (!(error instanceof MokvError) || error.code === 'OUTCOME_UNKNOWN') return error;
  const metadata = {
    ...error.metadata,
    written: `${Number(error.metadata.written ?? 0) + written}`,
  };
  return new MokvError(error.code, error.message, {
    hint: hintOf(error),
    metadata,
    cause: error.cause,
  });
}

/** Creates the error for a feature that needs a higher cluster version. `holders` have hold-version. */
export function clusterVersionError(feature: string, holders: readonly string[]): MokvError {
  const held = heldVersionError('UNIMPLEMENTED', feature, holders);
  if (held !== undefined) return held;
  return new MokvError('UNIMPLEMENTED', `not all cluster members support ${feature}`, {
    hint: "nothing was written; every member must be up and run this version of mokv ('mokv member list' shows their states and versions)",
  });
}

/** Whether a node responded, but is too far behind or too long without a leader to serve the call. */
export function isStaleNodeError({ metadata }: MokvError): boolean {
  return metadata.reason === 'behind';
}

export function leaderLostError(message: string): MokvError {
  return new MokvError('OUTCOME_UNKNOWN', message, {
    hint: 'read the key to check whether the write was applied',
    metadata: { reason: leaderLost },
  });
}
