import { type CallStatus, errorFromCallStatus } from '../../../api/error-status.ts';
import { statusCodes } from '../../../api/status.ts';
import { leaderChange, overload } from '../../../shared/cluster/leader-errors.ts';
import { type ErrorCode, MokvError } from '../../../shared/errors.ts';
import type { CommandOutcome } from '../../kv/commands/command.ts';
import { credentialReasons } from '../access/users/cluster-users.ts';
import { expectOutcome } from '../store/outcomes.ts';

// etcd clients match on error strings, so these must be identical to etcd's.

/** Creates an etcd-compatible error. `code` must map to the gRPC status that etcd uses for it. */
export function etcdError(code: ErrorCode, text: string): MokvError {
  return new MokvError(code, `etcdserver: ${text}`);
}

/** Creates a lock or election error, which etcd reports with status UNKNOWN. */
export function concurrencyError(text: string): MokvError {
  return new MokvError('CONDITION_FAILED', text, { metadata: { reason: 'recipe' } });
}

export function revisionError(why: 'compacted' | 'future'): MokvError {
  const state = why === 'future' ? 'is a future revision' : 'has been compacted';
  return etcdError('COMPACTED', `mvcc: required revision ${state}`);
}

/** Returns the outcome if it has the expected type, and otherwise throws the matching etcd error. */
export function expectEtcdOutcome<Type extends CommandOutcome['type']>(
  outcome: CommandOutcome,
  type: Type,
): Extract<CommandOutcome, { type: Type }> {
  if (outcome.type === 'noRevision') throw revisionError(outcome.why);
  if (outcome.type === 'leaseExists') throw etcdError('CONDITION_FAILED', 'lease already exists');
  if (outcome.type === 'notFound' && outcome.what === 'key')
    throw etcdError('INVALID_ARGUMENT', 'key not found');
  return expectOutcome(outcome, type);
}

/** Maps errors from the shared layers to etcd errors. Errors with no etcd equivalent keep mokv's message. */
export function toEtcdStatus(failure: CallStatus): CallStatus {
  const error = errorFromCallStatus(failure);
  const text = toEtcdMessage(error);
  const status = isNodeOverload(error)
    ? statusCodes.UNAVAILABLE
    : (statusByReason[error.metadata.reason ?? ''] ?? failure.code);
  if (text === undefined) return { code: status, details: formatWithHint(error) };
  // Report OUTCOME_UNKNOWN as UNAVAILABLE. This is safe because etcd clients do not assume that a write failing with
  // UNAVAILABLE was not applied.
  const code = error.code === 'OUTCOME_UNKNOWN' ? statusCodes.UNAVAILABLE : status;
  return { code, details: `etcdserver: ${text}` };
}

/** etcd's Go client sends a write to another node only after this exact message. */
export function toEtcdWriteStatus(failure: CallStatus): CallStatus {
  return errorFromCallStatus(failure).metadata.limit === 'connections'
    ? { code: statusCodes.UNAVAILABLE, details: 'there is no connection available' }
    : toEtcdStatus(failure);
}

/**
 * Whether one node refused the call at a limit of its own, without applying it. The etcd API reports that as
 * UNAVAILABLE, the only status on which etcd's Go client tries another node or resumes its watches.
 */
export function isNodeOverload(error: unknown): boolean {
  return error instanceof MokvError && error.metadata.reason === overload && !error.metadata.scope;
}

/** Appends the hint to the message, because etcd clients display only one string. */
export function formatWithHint({ message, hint }: MokvError): string {
  return hint === undefined ? message : `${message}; ${hint}`;
}

function toEtcdMessage({ code, metadata }: MokvError): string | undefined {
  switch (code) {
    case 'PERMISSION_DENIED':
      return 'permission denied';
    case 'NO_LEADER':
      return 'no leader';
    case 'NOT_LEADER':
      return 'leader changed';
    case 'OUTCOME_UNKNOWN':
      return 'request timed out';
    default:
      return messageByReason[metadata.reason ?? ''];
  }
}

const messageByReason: Readonly<Record<string, string>> = {
  [leaderChange]: 'leader changed',
  'store-full': 'mvcc: database space exceeded',
  'no-lease': 'requested lease not found',
  // etcd client libraries re-authenticate on the next two errors.
  [credentialReasons.none]: 'user name is empty',
  [credentialReasons.invalid]: 'invalid auth token',
  [credentialReasons.password]: 'authentication failed, invalid user ID or password',
};

const statusByReason: Readonly<Record<string, CallStatus['code']>> = {
  recipe: statusCodes.UNKNOWN,
  [credentialReasons.none]: statusCodes.INVALID_ARGUMENT,
  [credentialReasons.password]: statusCodes.INVALID_ARGUMENT,
};

export function isCompacted(error: unknown): boolean {
  return error instanceof MokvError && error.code === 'COMPACTED';
}
