import { InvalidArgumentError } from 'commander';
import type { Condition, RequestId } from '../../../client/kv-api.ts';
import { MokvError } from '../../../shared/errors.ts';
import { parseCounter } from '../../../shared/keys/counter.ts';
import { splitRequestId } from '../../../shared/keys/request-id.ts';
import { limits } from '../../../shared/keys/size-limits.ts';
import { flag, parseWholeNumber } from './flags.ts';

/** Makes a write safe to retry. */
export const requestIdFlag = flag(
  '--request-id <id>',
  'idempotency key (CLIENT/NUMBER or any name); a retried write is applied only once',
  parseRequestId,
);

/** The --note flag. `withClient` attaches its value to every call. */
export const noteFlag = flag(
  '-m, --note <text>',
  "reason for the change, shown by 'mokv history'",
  (text) => {
    if (Buffer.byteLength(text) <= limits.noteBytesMax) return text;
    throw new InvalidArgumentError(`Expected at most ${limits.noteBytesMax} bytes.`);
  },
);

export const ifRevFlag = flag(
  '--if-rev <n>',
  'only if the key was last modified at revision n',
  parseWholeNumber,
);

export function revisionCondition(revision: number | undefined): Condition | undefined {
  return revision === undefined ? undefined : { type: 'revision', revision };
}

/** Maximum size that a server accepts for the CLIENT part of a request ID (CLIENT/NUMBER). */
const clientBytesMax = 64;

export function parseRequestId(text: string): RequestId {
  const id = splitRequestId(text);
  if (text !== '' && Buffer.byteLength(id.client) <= clientBytesMax) return id;
  throw new InvalidArgumentError(
    `Expected CLIENT/NUMBER or a name of at most ${clientBytesMax} bytes.`,
  );
}

/** Parses the amount to increment by. Throws USAGE if it is invalid. */
export function parseIncrement(text = '1'): bigint {
  const by = parseCounter(text.replace(/^\+(?=\d)/, ''));
  if (by === undefined) throw new MokvError('USAGE', 'the amount is not a 64-bit integer');
  return by;
}
