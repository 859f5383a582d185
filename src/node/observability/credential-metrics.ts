import { findDueCredentials, isShortLived } from '../../shared/cluster/credential-expiry.ts';
import { unixTimeMs } from '../../shared/time/unix-time.ts';
import type { Subjects } from '../kv/subjects.ts';
import type { MetricFamily, Sample } from './metric-families.ts';

/** Exports counts only: user names would be unbounded labels, and the metrics port needs no authentication. */
export function credentialMetrics(
  node: { readonly summary: { readonly subjects: Subjects } },
  users: { readonly acceptsTokens: boolean },
): MetricFamily[] {
  const read = (): Sample[] => {
    const due = findDueCredentials(node.summary.subjects.byName.values(), {
      nowMs: unixTimeMs(),
      acceptsTokens: users.acceptsTokens,
    }).filter((one) => !isShortLived(one));
    return ['certificate', 'token'].flatMap((kind) =>
      ['expiring', 'expired'].map((state) => ({
        labels: { kind, state },
        value: due.filter((one) => one.kind === kind && one.state === state).length,
      })),
    );
  };
  return [
    {
      name: 'mokv_user_credentials_due',
      help: 'Long-lived user credentials that expire soon or expired recently, and have not been replaced.',
      read,
    },
  ];
}
