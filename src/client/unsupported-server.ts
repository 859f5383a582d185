import { MokvError } from '../shared/errors.ts';
import type { Method } from './check-arguments.ts';

export type Feature =
  Method | 'subjects' | 'revocation' | 'tokenSwitch' | 'invitations' | 'keepCertificates';

const unsupportedMessages: Partial<Record<Feature, string>> = {
  tokenSwitch: 'the server version enables tokens only through the client-auth setting',
  subjects: 'the server version does not support users, roles or tokens',
  revocation: 'the server version does not support revoking certificates',
  keepCertificates: 'the server version has no option to keep certificates; nothing was removed',
  sessions: "the leader's version does not support listing sessions",
  invitations: 'the server version does not support invitations',
  increment: 'the server version does not support increments',
  newChangeset: 'the server version does not support changesets',
  revisionAt: 'the server version does not record timestamps for changes',
  retention: 'the server version does not support retention',
};

/** Matches the errors that Go mökv and servers of 0.3 and earlier return for an unknown method. */
const unknownMethod = /has no (such )?method|not implement|unknown (service|method)/;

/** Matches the error that servers of 0.2 and earlier return for an increment in a transaction, batch or pipeline. */
const unknownOperation = /^an operation of no (known )?kind/;

/** Returns a clearer error if the call failed because the server is too old. Returns any other error unchanged. */
export function explainUnsupported<Failure>(error: Failure, method: Feature): Failure | MokvError {
  if (!(error instanceof MokvError)) return error;
  const isUnknown = error.code === 'UNIMPLEMENTED' && unknownMethod.test(error.message);
  const message = unknownOperation.test(error.message)
    ? unsupportedMessages.increment
    : isUnknown && unsupportedMessages[method];
  if (!message) return error;
  return new MokvError('UNIMPLEMENTED', message, {
    hint: "upgrade all members to this version of mokv; 'mokv member list' shows their versions",
    cause: error,
  });
}
