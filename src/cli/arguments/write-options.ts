import { InvalidArgumentError } from 'commander';
import type { Compare, Condition, RequestId } from '../../client/kv-api.ts';
import { MokvError } from '../../shared/errors.ts';
import { counterOf } from '../../shared/keys/counter.ts';
import { requestIdOf } from '../../shared/keys/request-id.ts';
import { limits } from '../../shared/keys/size-limits.ts';
import { quoted } from '../../shared/text/quoted.ts';
import { flag, parseWholeNumber } from './flags.ts';

/** Makes a write safe to repeat. */
export const requestIdFlag = flag(
  '--request-id <id>',
  'CLIENT/NUMBER or a name of your own: however often it is sent, it is done once',
  parseRequestId,
);

/** `withClient` puts the note into the options of every call. */
export const noteFlag = flag('-m, --note <text>', "why; 'mokv history' shows it", (text) => {
  if (Buffer.byteLength(text) <= limits.noteBytesMax) return text;
  throw new InvalidArgumentError(`It must have at most ${limits.noteBytesMax} bytes.`);
});

export const ifRevFlag = flag(
  '--if-rev <n>',
  'only when the last change of the key was at revision n',
  parseWholeNumber,
);

export function revisionCondition(revision: number | undefined): Condition | undefined {
  return revision === undefined ? undefined : { type: 'revision', revision };
}

/** Holds if the last change of the key was at this revision. Revision 0 stands for an absent key. */
export function isAtRevision(key: string, revision: number): Compare {
  return { key, relation: 'equal', target: { type: 'modRevision', number: revision } };
}

/** Returns "OK rev 48213", or "OK" for a mökv server, which has no revisions. */
export function doneText(revision: number): string {
  return revision === 0 ? 'OK' : `OK rev ${revision}`;
}

/** A server refuses a longer name of a client. */
const clientBytesMax = 64;

export function parseRequestId(text: string): RequestId {
  const id = requestIdOf(text);
  if (text !== '' && Buffer.byteLength(id.client) <= clientBytesMax) return id;
  throw new InvalidArgumentError(
    `It must be CLIENT/NUMBER or a name, with at most ${clientBytesMax} bytes.`,
  );
}

/** What an increment adds. Throws USAGE. */
export function incrementOf(text = '1'): bigint {
  const by = counterOf(text.replace(/^\+(?=\d)/, ''));
  if (by === undefined)
    throw new MokvError('USAGE', `${quoted(text)} is no whole number of 64 bits`);
  return by;
}
