import { api, type mokv } from '../../../../api/gen/messages.js';
import { keysService, kvService } from '../../../../api/services.ts';
import { errorFromFailure } from '../../../../api/status.ts';
import { MokvError } from '../../../../shared/errors.ts';
import { bufferOf } from '../../../../shared/keys/byte-string.ts';
import { splitRequestId } from '../../../../shared/keys/request-id.ts';
import { durationToMs } from '../../../../shared/text/quantity.ts';
import { quoted } from '../../../../shared/text/quoted.ts';
import { invalid } from '../../errors.ts';
import type { RequestHead } from '../../grpc/http-exchange.ts';
import { keyNotFound } from '../../store/outcomes.ts';
import type { HttpBinding, Reply } from '../http-call.ts';
import { listBinding } from './list-binding.ts';
import {
  combinePreconditions,
  holds,
  ifMatch,
  ifNoneMatch,
  toConditionalTxn,
  toWriteCondition,
} from './preconditions.ts';
import { createBinding, errorReply, reply } from './replies.ts';
import { findRoute, keysPath, type Route, Target } from './target.ts';
import { watchBinding } from './watch-binding.ts';

const verbs = new Map([
  ['GET', { method: kvService.get, translate: readBinding }],
  ['HEAD', { method: kvService.get, translate: readBinding }],
  ['PUT', { method: kvService.set, translate: putBinding }],
  ['DELETE', { method: kvService.delete, translate: deleteBinding }],
]);

/** Maps a /v1/ request (proto/openapi.yaml) to a mokv API call. Returns an error reply if no route matches. */
export function keysBinding(head: RequestHead): HttpBinding | Reply {
  const { method = '', path = '' } = head;
  const route = findRoute(path);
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
    const rethrow = (): never => {
      throw error;
    };
    return { ...createBinding<never, unknown>(verb.method, rethrow, rethrow), splitBody: rethrow };
  }
}

function wrongMethodReply(method: string, { methods }: Route): Reply {
  const [subject, hint] = methods.includes('PUT')
    ? ['a key', 'use PUT to write a key, e.g. curl -X PUT']
    : ['this path', 'use GET'];
  const { headers, ...rest } = errorReply(
    new MokvError('INVALID_ARGUMENT', `method ${quoted(method)} is not allowed on ${subject}`, {
      hint,
    }),
  );
  return { ...rest, status: 405, headers: { ...headers, allow: methods.join(', ') } };
}

function readBinding(target: Target, head: RequestHead): HttpBinding {
  const { read } = target.route;
  const isPrefix = read === 'list' || target.flag('prefix');
  if (target.key === '' && !isPrefix) {
    throw new MokvError('INVALID_ARGUMENT', 'the key is empty', {
      hint: `use ${keysPath}?prefix to select all keys`,
    });
  }
  const kind = read ?? (target.flag('watch') ? 'watch' : isPrefix ? 'list' : 'get');
  if (kind === 'watch') return watchBinding(target, head);
  const state = {
    revision: target.number('rev') ?? 0,
    consistency: target.flag('stale') ? api.Consistency.CONSISTENCY_STALE : null,
    // `kept` serves a compacted revision from the versions preserved by retention rules, which exclude leased keys.
    // Enable it only if the client passed `rev`. Otherwise a compaction during a paginated list would silently drop
    // leased keys from the later pages.
    kept: target.text('rev') !== undefined,
  };
  if (kind === 'list') return listBinding(target, state);
  target.checkParameters('get');
  const [match, noneMatch] = [ifMatch(head), ifNoneMatch(head)];
  return createBinding(
    kvService.get,
    () => ({ key: target.key, ...state }),
    ({ value, modRevision, revision, remainingMs }) => {
      if (!holds(match, modRevision)) return preconditionFailedReply(revision);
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

function putBinding(target: Target, head: RequestHead): HttpBinding {
  target.checkParameters('put');
  const { 'content-encoding': encoding = 'identity', 'content-range': range } = head.headers;
  if (range !== undefined) throw invalid('Content-Range is not supported: send the whole value');
  if (encoding !== 'identity') {
    throw new MokvError(
      'INVALID_ARGUMENT',
      'Content-Encoding is not supported: values are stored exactly as sent',
      { metadata: { reason: 'encoding' } },
    );
  }
  if (/^multipart\/form-data\s*(;|$)/i.test(head.contentType ?? '')) {
    throw new MokvError(
      'INVALID_ARGUMENT',
      'multipart/form-data is not supported: the form would be stored as the value',
      {
        hint: 'send the value itself, e.g. with curl --data-binary @FILE; to store a form, use another Content-Type',
        metadata: { reason: 'encoding' },
      },
    );
  }
  const set = {
    key: target.key,
    ttlMs: parseTtl(target.text('ttl')),
    keepTtl: target.flag('keep_ttl'),
  };
  return writeBinding(target, head, (value) => ({ set: { ...set, value } }));
}

function parseTtl(text: string | undefined): number {
  if (text === undefined) return 0;
  const ms = durationToMs(text);
  if (ms >= 1 && ms <= Number.MAX_SAFE_INTEGER) return Math.round(ms);
  throw invalid(`invalid ttl ${quoted(text)}: expected a duration such as 30s, 10m, 1h or 30d`);
}

function deleteBinding(target: Target, head: RequestHead): HttpBinding {
  target.checkParameters('delete');
  return writeBinding(target, head, () => ({ delete: { key: target.key } }));
}

function writeBinding(
  target: Target,
  head: RequestHead,
  toWrite: (body: Buffer) => mokv.v1.IOperation,
): HttpBinding {
  const { key } = target;
  const common = { note: target.text('note') ?? null, requestId: parseIdempotencyKey(head) };
  const precondition = combinePreconditions(ifMatch(head), ifNoneMatch(head));
  const condition = toWriteCondition(precondition);
  const toReply = (revision: number, result: mokv.v1.IOperationResult | undefined): Reply => {
    if (result === undefined) return preconditionFailedReply(revision);
    const headers = { 'mokv-revision': `${revision}` };
    if (result.set)
      return reply(result.set.created ? 201 : 204, { etag: `"${revision}"`, ...headers });
    return result.delete?.deleted ? reply(204, headers) : errorReply(keyNotFound(key, revision));
  };
  // Without a Content-Length, an empty body is a missing one, which must not erase a value.
  const mayLackBody =
    head.method === 'PUT' && head.contentLength === undefined && !condition?.absent;
  let lacksBody = false;
  const toOperation = (body: Buffer): mokv.v1.IOperation => {
    lacksBody = mayLackBody && body.length === 0;
    const write = toWrite(body);
    return lacksBody ? { set: { ...write.set, condition: { empty: true } } } : write;
  };
  const toErrorReply = (error: MokvError): Reply =>
    errorReply(lacksBody && error.code === 'CONDITION_FAILED' ? missingBodyError(key) : error);
  const toTxn = (body: Buffer) => ({
    ...toConditionalTxn(precondition, key, toOperation(body)),
    ...common,
  });
  const toSet = (body: Buffer) => ({
    condition: condition ?? null,
    ...toOperation(body).set,
    ...common,
  });
  const toTxnReply = ({ revision, results }: mokv.v1.ITxnResponse): Reply =>
    toReply(revision ?? 0, results?.[0]);
  const toSetReply = (set: api.ISetResponse): Reply => toReply(set.revision ?? 0, { set });
  if (condition === undefined)
    return createBinding(keysService.txn, toTxn, toTxnReply, toErrorReply);
  // Two conditions need a transaction, and so read permission. A batch defers that choice until the body has arrived.
  if (mayLackBody && condition) {
    return createBinding(
      keysService.batch,
      (body) => ({ operations: [body.length === 0 ? { txn: toTxn(body) } : { set: toSet(body) }] }),
      ({ results: [{ txn, set, failure } = {}] }) => {
        if (txn) return toTxnReply(txn);
        return set ? toSetReply(set) : toErrorReply(errorFromFailure(failure ?? {}));
      },
    );
  }
  if (head.method === 'PUT') return createBinding(kvService.set, toSet, toSetReply, toErrorReply);
  return createBinding(
    kvService.delete,
    () => ({ key, condition, ...common }),
    (deletion) => toReply(deletion.revision, { delete: deletion }),
  );
}

/** Quotes around Idempotency-Key are optional: the IETF draft requires them, but most clients omit them. */
function parseIdempotencyKey({
  headers: { 'idempotency-key': id },
}: RequestHead): api.IRequestId | null {
  if (id === undefined) return null;
  return splitRequestId(
    Buffer.from(id, 'latin1')
      .toString()
      .replace(/^"(.*)"$/, '$1'),
  );
}

function missingBodyError(key: string): MokvError {
  const message = `the request has no body, so it would erase the value of ${quoted(key)}`;
  return new MokvError('INVALID_ARGUMENT', message, {
    hint: "nothing was written; to store an empty value, send Content-Length: 0, e.g. with curl -d ''",
    metadata: { reason: 'no-body' },
  });
}

function preconditionFailedReply(revision: number): Reply {
  return errorReply(
    new MokvError('CONDITION_FAILED', 'precondition failed', {
      hint: 'nothing was written; read the key again before retrying',
      metadata: { revision: `${revision}` },
    }),
  );
}
