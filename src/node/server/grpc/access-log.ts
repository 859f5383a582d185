import { nameOfStatus } from '../../../api/status.ts';
import { MokvError } from '../../../shared/errors.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import { RateLimit } from '../../http2/abuse-limits.ts';
import type { Journal } from '../../observability/journal.ts';
import type { Logger } from '../../runtime/logger.ts';
import type { CallRecord } from './call-context.ts';

const limits = {
  /**
   * At most this many denials are recorded per second, so that a caller that is always denied does not displace all
   * other events.
   */
  perSecondMax: 5,
  /** Anybody can call without a user. After so many, the log takes one a second, and the journal one a minute. */
  unauthenticatedLinesMax: 20,
} as const;

const message = 'call';

/**
 * Logs one line for each call: the method, the user, the result and the duration. Successful calls are only logged at
 * the debug level, because a line would cost a tenth of a call. Values are never logged, and keys only at the debug
 * level. An error that is no MokvError is a bug in mokv, so its stack is logged.
 */
export function accessLog(log: Logger): (call: CallRecord) => void {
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
      code: nameOfStatus(code),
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

/**
 * Records in the journal which user was denied which method. The key is left out, because observers may not be allowed
 * to see it.
 */
export function denialJournal(journal: Journal): (call: CallRecord) => void {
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
