import { type Command, InvalidArgumentError } from 'commander';
import type { Condition, RequestId } from '../../client/kv-api.ts';
import { flag, parseWholeNumber } from './flags.ts';

export interface RequestIdOptions {
  readonly requestId?: RequestId;
}

/** Makes a write safe to repeat. */
export const requestIdFlag = flag(
  '--request-id <id>',
  'CLIENT/NUMBER or a name of your own: however often it is sent, it is done once',
  parseRequestId,
);

export const ifRevFlag = flag(
  '--if-rev <n>',
  'only when the last change of the key was at revision n',
  parseWholeNumber,
);

// old way {
export function addRequestIdOption(command: Command): Command {
  return command.addOption(requestIdFlag);
}

export function addRevisionCondition(command: Command): Command {
  return command.addOption(ifRevFlag);
}
// } old way

export function revisionCondition(revision: number | undefined): Condition | undefined {
  return revision === undefined ? undefined : { type: 'revision', revision };
}

/** Returns "OK rev 48213", or "OK" for a mökv server, which has no revisions. */
export function doneText(revision: number): string {
  return revision === 0 ? 'OK' : `OK rev ${revision}`;
}

/** The limit of the server. */
const clientBytesMax = 64;

/** Parses CLIENT/SEQUENCE, or a single name, whose sequence is 1. */
export function parseRequestId(text: string): RequestId {
  const { client = text, sequence = '1' } =
    /^(?<client>.+)\/(?<sequence>[1-9]\d{0,14})$/s.exec(text)?.groups ?? {};
  const sizeBytes = Buffer.byteLength(client);
  if (sizeBytes > 0 && sizeBytes <= clientBytesMax) {
    return { client, sequence: Number(sequence) };
  }
  throw new InvalidArgumentError(
    `It must be CLIENT/NUMBER or a name, with at most ${clientBytesMax} bytes.`,
  );
}
