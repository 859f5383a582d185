import { statusCodes } from '../../../api/status.ts';
import { type CallStatus, errorOfCallStatus } from '../../../api/status-of-error.ts';
import { type ErrorCode, MokvError } from '../../../shared/errors.ts';
import { leaderChange } from '../../../shared/leader-errors.ts';

// The clients of etcd tell errors apart by their texts, so these are etcd's to the letter.

/** An error that etcd has, too. `code` must be one with the gRPC status that etcd gives it. */
export function etcdError(code: ErrorCode, text: string): MokvError {
  return new MokvError(code, `etcdserver: ${text}`);
}

/** Translates the failures of the parts that all APIs share. Those that etcd does not have keep mokv's words. */
export function translate(failure: CallStatus): CallStatus {
  const error = errorOfCallStatus(failure);
  const text = etcdTextOf(error);
  if (text === undefined) {
    const details = error.hint === undefined ? error.message : `${error.message}; ${error.hint}`;
    return { code: failure.code, details };
  }
  // To the clients of etcd UNAVAILABLE does not promise that nothing was written.
  const code = error.code === 'OUTCOME_UNKNOWN' ? statusCodes.UNAVAILABLE : failure.code;
  return { code, details: `etcdserver: ${text}` };
}

function etcdTextOf({ code, metadata }: MokvError): string | undefined {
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
      return textOfReason[metadata.reason ?? ''];
  }
}

const textOfReason: Readonly<Record<string, string>> = {
  [leaderChange]: 'leader changed',
  'store-full': 'mvcc: database space exceeded',
  'no-lease': 'requested lease not found',
};
