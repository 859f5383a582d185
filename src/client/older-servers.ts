import { MokvError } from '../shared/errors.ts';
import type { Method } from './check-arguments.ts';

const lacks: Partial<Record<Method | 'subjects', string>> = {
  subjects: 'the server runs a version that keeps no users, roles and tokens',
  sessions: 'the leader runs a version that cannot list sessions',
  increment: 'the server runs a version that cannot increment',
  newChangeset: 'the server runs a version without changesets',
  revisionAt: 'the server runs a version that does not know the times of changes',
  retention: 'the server runs a version that keeps no versions of keys',
};

/** What released servers and mökv answer to a method that they do not have. */
const unknownMethod = /has no (such )?method|not implement|unknown (service|method)/;

/** What released servers answer to an increment in a transaction, a batch or a pipeline. */
const unknownOperation = /^an operation of no (known )?kind/;

/** Says so if a call has failed because the server is too old for it. Any other error stays as it is. */
export function ofOlderServer<Failure>(
  error: Failure,
  method: Method | 'subjects',
): Failure | MokvError {
  if (!(error instanceof MokvError)) return error;
  const isUnknown = error.code === 'UNIMPLEMENTED' && unknownMethod.test(error.message);
  const lack = unknownOperation.test(error.message) ? lacks.increment : isUnknown && lacks[method];
  if (!lack) return error;
  return new MokvError('UNIMPLEMENTED', lack, {
    hint: "run this version of mokv on all members, 'mokv status' shows theirs",
    cause: error,
  });
}
