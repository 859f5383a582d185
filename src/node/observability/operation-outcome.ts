import { clusterReasons } from '../../api/cluster-header.ts';
import { leaderChange, overload } from '../../shared/cluster/leader-errors.ts';

/**
 * An operation's outcome:
 * - `ok`: completed, possibly with a negative result.
 * - `refused`: rejected because of a client error.
 * - `failed`: failed because of a cluster error.
 */
export type Outcome = 'ok' | 'refused' | 'failed';

/** A MokvError, or the failure of an operation in a batch. */
export interface Failure {
  readonly code?: string | null;
  readonly metadata?: Readonly<Record<string, string>> | null;
}

/**
 * Classifies an operation's result for metrics. Returns undefined for an operation that is redirected to the leader,
 * because the leader counts it.
 */
export function classifyOutcome(failure: Failure | undefined): Outcome | undefined {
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
