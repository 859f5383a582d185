import { api, type mokv } from '../../../../api/gen/messages.js';
import { keysService, kvService } from '../../../../api/services.ts';
import { MokvError } from '../../../../shared/errors.ts';
import { bufferOf } from '../../../../shared/keys/byte-string.ts';
import { requestIdOf } from '../../../../shared/keys/request-id.ts';
import { millisecondsOf } from '../../../../shared/text/quantity.ts';
import { quoted } from '../../../../shared/text/quoted.ts';
import type { RequestHead } from '../../grpc/http-exchange.ts';
import { invalid } from '../../refusals.ts';
import { keyNotFound } from '../../store/outcomes.ts';
import type { HttpForm, Reply } from '../http-call.ts';
import { listForm } from './list-form.ts';
import { both, conditionOf, holds, ifMatch, ifNoneMatch, transactionOf } from './preconditions.ts';
import { errorReply, formOf, reply } from './replies.ts';
import { keysPath, type Route, routeOf, Target } from './target.ts';
import { watchForm } from './watch-form.ts';

const verbs = new Map([
  ['GET', { method: kvService.get, translate: readForm }],
  ['HEAD', { method: kvService.get, translate: readForm }],
  ['PUT', { method: kvService.set, translate: putForm }],
  ['DELETE', { method: kvService.delete, translate: deleteForm }],
]);

/** Maps a /v1/ request (proto/openapi.yaml) to a mokv API call. Returns an error reply if no route matches. */
export function keysForm(head: RequestHead): HttpForm | Reply {
  const { method = '', path = '' } = head;
  const route = routeOf(path);
  if (route === undefined) {
    const hint = `use ${keysPath}KEY for a key, or ${keysPath}PREFIX?prefix to list keys`;
    return errorReply(new MokvError('NOT_FOUND', 'unknown API path', { hint }));
  }
  const verb = verbs.get(method);
  if (verb === undefined || !route.methods.includes(method)) return wrongMethodReply(method, route);
  try {
    return verb.translate(new Target(path, route), head);
  } catch (error) {
    // Dispatch the invalid request anyway, so that it is authenticated first and appears in the access log.
    const refuse = (): never => {
      throw error;
    };
    return { ...formOf<never, unknown>(verb.method, refuse, refuse), partsOf: refuse };
  }
}

function wrongMethodReply(method: string, { methods }: Route): Reply {
  const [subject, hint] = methods.includes('PUT')
    ? ['a key', 'use PUT to write a key, e.g. curl -X PUT']
    : ['this path', 'use GET'];
  const { headers, ...rest } = errorReply(
    new MokvError('INVALID_ARGUMENT', `${subject} has no method ${quoted(method)}`, { hint }),
  );
  return { ...rest, status: 405, headers: { ...headers, allow: methods.join(', ') } };
}

function readForm(target: Target, head: RequestHead): HttpForm {
  const { read } = target.route;
  const isPrefix = read === 'list' || target.flag('prefix');
  if (target.key === '' && !isPrefix) {
    throw new MokvError('INVALID_ARGUMENT', 'the key is empty', {
      hint: `use ${keysPath}?prefix to select all keys`,
    });
  }
  const kind = read ?? (target.flag('watch') ? 'watch' : isPrefix ? 'list' : 'get');
  if (kind === 'watch') return watchForm(target, head);
  const state = {
    revision: target.number('rev') ?? 0,
    consistency: target.flag('stale') ? api.Consistency.CONSISTENCY_STALE : null,
    // Fall back to retained versions after compaction only if the client passed `rev`. Retained versions exclude leased
    // keys, so the fallback would silently drop keys from later pages of a normal list.
    kept: target.text('rev') !== undefined,
  };
  if (kind === 'list') return listForm(target, state);
  target.checkFor('get');
  const [match, noneMatch] = [ifMatch(head), ifNoneMatch(head)];
  return formOf(
    kvService.get,
    () => ({ key: target.key, ...state }),
    ({ value, modRevision, revision, remainingMs }) => {
      if (!holds(match, modRevision)) return failedReply(revision);
      const headers = {
        etag: `"${modRevision}"`,
        'mokv-revision': `${revision}`,
        ...(typeof remainingMs === 'number' && { 'mokv-ttl-ms': `${remainingMs}` }),
      };
      if (!holds(noneMatch, modRevision)) return reply(304, headers);
      return reply(
        200,
        { 'content-type': 'application/octet-stream', ...headers },
        bufferOf(value),
      );
    },
  );
}

function putForm(target: Target, head: RequestHead): HttpForm {
  target.checkFor('put');
  const { 'content-encoding': encoding = 'identity', 'content-range': range } = head.headers;
  if (range !== undefined) throw invalid('Content-Range is not supported: send the whole value');
  if (encoding !== 'identity') {
    throw new MokvError(
      'INVALID_ARGUMENT',
      'Content-Encoding is not supported: values are stored exactly as sent',
      { metadata: { reason: 'encoding' } },
    );
  }
  const set = {
    key: target.key,
    ttlMs: ttlMsOf(target.text('ttl')),
    keepTtl: target.flag('keep_ttl'),
  };
  return writeForm(target, head, (value) => ({ set: { ...set, value } }));
}

function ttlMsOf(text: string | undefined): number {
  if (text === undefined) return 0;
  const ms = millisecondsOf(text);
  if (ms >= 1 && ms <= Number.MAX_SAFE_INTEGER) return Math.round(ms);
  throw invalid(`invalid ttl ${quoted(text)}: expected a duration such as 30s, 10m, 1h or 30d`);
}

function deleteForm(target: Target, head: RequestHead): HttpForm {
  target.checkFor('delete');
  return writeForm(target, head, () => ({ delete: { key: target.key } }));
}

function writeForm(
  target: Target,
  head: RequestHead,
  writeOf: (body: Buffer) => mokv.v1.IOperation,
): HttpForm {
  const { key } = target;
  const common = { note: target.text('note') ?? null, requestId: requestIdIn(head) };
  const precondition = both(ifMatch(head), ifNoneMatch(head));
  const condition = conditionOf(precondition);
  const replyOf = (revision: number, result: mokv.v1.IOperationResult | undefined): Reply => {
    if (result === undefined) return failedReply(revision);
    const headers = { 'mokv-revision': `${revision}` };
    if (result.set)
      return reply(result.set.created ? 201 : 204, { etag: `"${revision}"`, ...headers });
    return result.delete?.deleted ? reply(204, headers) : errorReply(keyNotFound(key, revision));
  };
  if (condition === undefined) {
    return formOf(
      keysService.txn,
      (body) => ({ ...transactionOf(precondition, key, writeOf(body)), ...common }),
      ({ revision, results }) => replyOf(revision, results[0]),
    );
  }
  if (head.method === 'PUT') {
    return formOf(
      kvService.set,
      (body) => ({ ...writeOf(body).set, condition, ...common }),
      (set) => replyOf(set.revision, { set }),
    );
  }
  return formOf(
    kvService.delete,
    () => ({ key, condition, ...common }),
    (deletion) => replyOf(deletion.revision, { delete: deletion }),
  );
}

/** Quotes around Idempotency-Key are optional: the IETF draft requires them, but most clients omit them. */
function requestIdIn({ headers: { 'idempotency-key': id } }: RequestHead): api.IRequestId | null {
  if (id === undefined) return null;
  return requestIdOf(
    Buffer.from(id, 'latin1')
      .toString()
      .replace(/^"(.*)"$/, '$1'),
  );
}

function failedReply(revision: number): Reply {
  return errorReply(
    new MokvError('CONDITION_FAILED', 'precondition failed', {
      hint: 'nothing was written; read the key again before retrying',
      metadata: { revision: `${revision}` },
    }),
  );
}
