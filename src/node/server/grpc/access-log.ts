import { statusCodeName } from '../../../api/status.ts';
import { MokvError } from '../../../shared/errors.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import type { Journal } from '../../observability/journal.ts';
import type { Logger } from '../../runtime/logger.ts';
import { RateLimit } from '../http2/abuse-limits.ts';
import type { CallRecord } from './interceptor.ts';

const limits = {
  /** Limits denial events per second, so that one misconfigured client cannot flood the journal. */
  perSecondMax: 5,
  /**
   * Burst limit for logging unauthenticated calls. The sustained rate is one log line per second and one journal event
   * per minute.
   */
  unauthenticatedLinesMax: 20,
} as const;

const message = 'call';

/**
 * Logs each call's method, user, result and duration. Successful calls are logged only at debug level, because logging
 * adds about 10% to a call's cost. Values are never logged, and keys only at debug level. Any error other than a
 * MokvError is a bug, so its stack is logged.
 */
export function createAccessLogger(log: Logger): (call: CallRecord) => void {
  const unauthenticated = new RateLimit(limits.unauthenticatedLinesMax, 1);
  let suppressed = 0;
  return ({ method, user, peer, code, durationMs, error, key }) => {
    if (error === undefined && !log.isLevelEnabled('debug')) return;
    if (user === undefined && !unauthenticated.take(performance.now())) {
      suppressed += 1;
      return;
    }
    const ms = Math.round(durationMs * 1000) / 1000;
    const line = {
      method,
      user,
      peer,
      code: statusCodeName(code),
      ms,
      ...(suppressed > 0 && { suppressed }),
    };
    suppressed = 0;
    if (error === undefined)
      log.debug(key === undefined ? line : { ...line, key: quoted(key) }, message);
    else if (error instanceof MokvError) log.info({ ...line, reason: error.code }, message);
    else log.error({ ...line, error }, message);
  };
}

/** Records denied calls in the journal. The key is omitted, because observers may not be allowed to see it. */
export function createDenialRecorder(journal: Journal): (call: CallRecord) => void {
  const unauthenticated = new RateLimit(limits.unauthenticatedLinesMax, 1 / 60);
  let second = 0;
  let recorded = 0;
  return ({ method, user, peer, error }) => {
    if (!(error instanceof MokvError)) return;
    if (error.code !== 'PERMISSION_DENIED' && error.code !== 'UNAUTHENTICATED') return;
    if (user === undefined && !unauthenticated.take(performance.now())) return;
    const now = Math.floor(performance.now() / 1000);
    if (now !== second) recorded = 0;
    second = now;
    recorded += 1;
    if (recorded > limits.perSecondMax) return;
    if (user !== undefined) journal.record({ code: 'call-denied', method, user, peer });
    else journal.record({ code: 'call-rejected', method, user: '', peer, message: error.message });
  };
}
