import type { api } from '../../../src/api/gen/messages.js';
import { toConsistency } from '../../../src/node/server/mokv/requests.ts';
import { toGetResponse } from '../../../src/node/server/mokv/responses.ts';
import { type ErrorCode, MokvError } from '../../../src/shared/errors.ts';
import {
  type ByteString,
  byteStringOf,
  byteStringOfText,
} from '../../../src/shared/keys/byte-string.ts';
import { unlimitedReader } from '../../support/server/call-memory.ts';
import { Violation } from '../checkers/violation.ts';
import type { Answer, ReadItem } from '../history.ts';
import type { Marks } from '../marks.ts';
import type { RunningProcess } from '../world.ts';

/** Classifies an error as either definitely not applied or an unknown outcome. */
export function answerOfError(error: Error, marks: Marks): Answer {
  if (!(error instanceof MokvError)) throw error;
  if (error.code === 'RESOURCE_EXHAUSTED') marks.hit('overloadedRefusal');
  if (error.message.startsWith('leadership was lost and')) marks.hit('replacedProposalAnswered');
  if (definiteFailures.has(error.code)) return { type: 'notApplied' };
  marks.hit('outcomeUnknown');
  return { type: 'unknown' };
}

/** Reads a key as the gRPC service does. For a missing key, `done` gets neither an error nor a result. */
export function get(
  process: RunningProcess,
  request: api.IGetRequest,
  done: (error: Error | undefined, found?: api.IGetResponse) => void,
): void {
  process.call(
    () => process.reads.get(keyOf(request.key ?? ''), toConsistency(request), unlimitedReader),
    (error, found) => {
      const isAbsent = error instanceof MokvError && error.code === 'NOT_FOUND';
      done(isAbsent ? undefined : error, found && toGetResponse(request, found, process.node));
    },
  );
}

export function itemOf(found: api.IGetResponse | undefined): ReadItem | undefined {
  if (found === undefined) return undefined;
  return {
    value: byteStringOf(found.value ?? Buffer.alloc(0)),
    modRevision: found.modRevision ?? 0,
  };
}

/** Returns the leader hint from an error, if any. */
export function leaderOf(error: Error): string | undefined {
  return error instanceof MokvError ? error.metadata.leader_id : undefined;
}

const definiteFailures: ReadonlySet<ErrorCode> = new Set([
  'NOT_LEADER',
  'NO_LEADER',
  'UNAVAILABLE',
  'RESOURCE_EXHAUSTED',
]);

export function keyOf(text: string): ByteString {
  const known = keys.get(text);
  if (known !== undefined) return known;
  const key = byteStringOfText(text);
  keys.set(text, key);
  return key;
}

const keys = new Map<string, ByteString>();

/** Returns a guard that throws if a node responds to the same call twice. */
export function createResponseGuard({ machine }: RunningProcess): () => void {
  let isAnswered = false;
  return () => {
    if (isAnswered) throw new Violation('I5', `${machine.id} responded twice to the same request`);
    isAnswered = true;
  };
}
