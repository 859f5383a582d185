import { api, mokv } from '../../api/gen/messages.js';
import { keysService, kvService } from '../../api/services.ts';
import { errorFromStatus, statusCodes } from '../../api/status.ts';
import { FailedCall } from './call-status.ts';

/** Receives a revision, and whether it comes from a linearizable read or a renewal. */
type Observe = (revision: number, isLinearizable: boolean) => void;
type Request = api.IGetRequest & Pick<mokv.v1.IWatchRequest, 'fromRevision'>;
type Response = mokv.v1.IWatchResponse & {
  results: (mokv.v1.IOperationResult & mokv.v1.IPipelinedResult)[];
};

const { get } = kvService;
const { range, keepLease, watch, pipeline, batch } = keysService;
const { deleteRange, touch, increment, txn, grantLease, revokeLease } = keysService;
const writes = [
  kvService.set,
  kvService.delete,
  deleteRange,
  touch,
  increment,
  txn,
  grantLease,
  revokeLease,
];

/**
 * The methods that return a committed revision, and whether it is current. A retried write returns its first attempt's
 * revision, and a lagging node may serve a watch.
 */
const isCurrentByPath = new Map([
  ...[get, range, keepLease].map(({ path }) => [path, true] as const),
  ...[watch, ...writes].map(({ path }) => [path, false] as const),
]);

/** Reports the revisions in a response or a failure, except those of stale and past reads. */
export function reportRevisions(
  path: string,
  sent: unknown,
  received: unknown,
  observe: Observe,
): void {
  const request = (sent ?? {}) as Request;
  if (request.revision || request.consistency === api.Consistency.CONSISTENCY_STALE) return;
  if (received instanceof FailedCall) {
    const isMissing = received.code === statusCodes.NOT_FOUND && isCurrentByPath.get(path);
    if (isMissing) reportNotFound(errorFromStatus(received), observe);
    return;
  }
  const response = received as Response;
  // A watch's first message repeats the requested revision, which may be in the future.
  if (!request.fromRevision || response.kind !== mokv.v1.WatchResponse.Kind.CREATED)
    reportResponse(path, response, observe);
}

function reportResponse(path: string, { revision, results }: Response, observe: Observe): void {
  if (path === pipeline.path || path === batch.path)
    for (const one of results) reportResult(one.result ?? one, observe);
  const isCurrent = isCurrentByPath.get(path);
  // Release 0.6.0 sends no revision with a renewal, and Go mökv's gets decode as 0, which no key has.
  const isMissing = revision == null || (revision === 0 && path === get.path);
  if (isCurrent !== undefined && !isMissing) observe(revision, isCurrent);
}

/** The client sends only linearizable gets in a pipeline or batch. */
function reportResult(result: mokv.v1.IOperationResult, observe: Observe): void {
  const { get, set, delete: deletion, touch, deleteRange, failure } = result;
  const revision = (get ?? set ?? deletion ?? touch ?? deleteRange)?.revision;
  if (revision) observe(revision, Boolean(get));
  else if (failure?.code === 'NOT_FOUND') reportNotFound(failure, observe);
}

/** Only the NOT_FOUND error of a get or a renewal has a revision. */
function reportNotFound({ metadata }: Pick<mokv.v1.IFailure, 'metadata'>, observe: Observe): void {
  if (metadata?.revision) observe(Number(metadata.revision), true);
}
