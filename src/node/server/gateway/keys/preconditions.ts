import { type api, mokv } from '../../../../api/gen/messages.js';
import { MokvError } from '../../../../shared/errors.ts';
import { quoted } from '../../../../shared/text/quoted.ts';
import type { RequestHead } from '../../grpc/http-exchange.ts';

/**
 * Requires the key's revision to be in `revisions` if `isAmong`, and not in it otherwise. A missing key has revision 0.
 */
export interface Precondition {
  readonly isAmong: boolean;
  readonly revisions: readonly number[];
}

const always: Precondition = { isAmong: false, revisions: [] };

/** Parses the If-Match header (RFC 9110 §13.1.1). @throws INVALID_ARGUMENT */
export function ifMatch({ headers: { 'if-match': tags } }: RequestHead): Precondition {
  if (tags === undefined) return always;
  if (tags === '*') return { isAmong: false, revisions: [0] };
  return { isAmong: true, revisions: parseEtags(tags, 'If-Match') };
}

/** Parses the If-None-Match header (RFC 9110 §13.1.2). @throws INVALID_ARGUMENT */
export function ifNoneMatch({ headers: { 'if-none-match': tags } }: RequestHead): Precondition {
  if (tags === undefined) return always;
  if (tags === '*') return { isAmong: true, revisions: [0] };
  return { isAmong: false, revisions: parseEtags(tags, 'If-None-Match') };
}

export function holds({ isAmong, revisions }: Precondition, revision: number): boolean {
  return revisions.includes(revision) === isAmong;
}

export function combinePreconditions(one: Precondition, other: Precondition): Precondition {
  if (one.isAmong) return { ...one, revisions: one.revisions.filter((each) => holds(other, each)) };
  if (other.isAmong) return combinePreconditions(other, one);
  return { ...one, revisions: [...one.revisions, ...other.revisions] };
}

/**
 * Converts a precondition to a write condition. Returns null if none is needed, or undefined if it requires a
 * transaction.
 */
export function toWriteCondition({
  isAmong,
  revisions,
}: Precondition): api.ICondition | null | undefined {
  const [revision] = revisions;
  if (revisions.length > 1) return undefined;
  if (revision === undefined) return isAmong ? { revision: Number.MAX_SAFE_INTEGER } : null;
  if (revision === 0) return isAmong ? { absent: true } : { exists: true };
  return isAmong ? { revision } : undefined;
}

/**
 * Wraps the write in a transaction that checks the precondition. Comparisons can only be ANDed, so to match any of
 * several revisions, it tests that none matches and puts the write in the failure branch.
 */
export function toConditionalTxn(
  { isAmong, revisions }: Precondition,
  key: string,
  write: mokv.v1.IOperation,
): mokv.v1.ITxnRequest {
  const relation = mokv.v1.Compare.Relation.NOT_EQUAL;
  const compares = revisions.map((modRevision) => ({ key, relation, modRevision }));
  return isAmong ? { compares, failure: [write] } : { compares, success: [write] };
}

/**
 * Parses an ETag list. Accepts unquoted numbers, because shells often strip the quotes. Non-numeric tags never match.
 */
function parseEtags(list: string, header: 'If-Match' | 'If-None-Match'): number[] {
  const tags = [...list.matchAll(/[ \t,]*(?:(W\/)?"([^"]*)"|(\d+))[ \t]*(?:,[ \t,]*|$)/gy)];
  if (tags.length === 0 || tags.map(([text]) => text).join('') !== list) {
    throw new MokvError('INVALID_ARGUMENT', `invalid ${header} ${quoted(list)}: expected an ETag`, {
      hint: 'use a revision such as "12", a list of revisions, or *',
    });
  }
  return tags.flatMap(([, weak, inQuotes, tag = inQuotes ?? '']) =>
    /^[1-9]\d{0,14}$/.test(tag) && !(weak && header === 'If-Match') ? [Number(tag)] : [],
  );
}
