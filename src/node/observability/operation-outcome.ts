import { clusterReasons } from '../../api/cluster-header.ts';
import { leaderChange, overload } from '../../shared/cluster/leader-errors.ts';

/** `ok`: it got its answer, which may be no. `refused`: the caller is at fault. `failed`: the cluster is. */
export type Outcome = 'ok' | 'refused' | 'failed';

/** A MokvError, or the failure of an operation in a batch. */
export interface Failure {
  readonly code?: string | null;
  readonly metadata?: Readonly<Record<string, string>> | null;
}

/** Undefined for an operation that is sent on to the leader, or to the next one. It is counted there. */
export function outcomeOf(failure: Failure | undefined): Outcome | undefined {
  if (failure === undefined) return 'ok';
  const reason = failure.metadata?.reason;
  switch (failure.code) {
    case 'NOT_LEADER':
      return undefined;
    case 'NOT_FOUND':
    case 'ALREADY_EXISTS':
    case 'CONDITION_FAILED':
      return 'ok';
    case 'INVALID_ARGUMENT':
    case 'UNAUTHENTICATED':
    case 'PERMISSION_DENIED':
    case 'COMPACTED':
    case 'CANCELLED':
    case 'UNIMPLEMENTED':
      return 'refused';
    case 'RESOURCE_EXHAUSTED':
      return reason === overload || reason === 'store-full' ? 'failed' : 'refused';
    case 'UNAVAILABLE':
      if (reason === leaderChange) return undefined;
      return reason === clusterReasons.other ? 'refused' : 'failed';
    default:
      return 'failed';
  }
}
