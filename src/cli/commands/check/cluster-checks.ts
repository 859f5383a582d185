import {
  describeCertificateUse,
  formatTimeLeft,
} from '../../../client/health/active-certificates.ts';
import type { Assessment } from '../../../client/health/assess.ts';
import { isLeaderUnreachable, unreachableFromClient } from '../../../client/health/cluster-view.ts';
import { agreementOnRules } from '../../../client/health/findings/access.ts';
import { newestBackup } from '../../../client/health/findings/backups.ts';
import { memberCertificates } from '../../../client/health/findings/certificates.ts';
import {
  healthyVotersText,
  promotionNotes,
  quorumSeverity,
} from '../../../client/health/quorum.ts';
import { ownState } from '../../../client/health/states.ts';
import { meetsLevel } from '../../../shared/cluster/member-state.ts';
import { count, entriesText, formatShortDuration } from '../../../shared/text/quantity.ts';

/** From best to worst; the index is the exit code of a Nagios plugin. */
export const checkStates = ['ok', 'warning', 'critical'] as const;

export type CheckState = (typeof checkStates)[number];

export interface Thresholds {
  /** Maximum lag in committed entries. If undefined, any lag is accepted unless the member is marked as behind. */
  readonly maxLag?: number | undefined;
  /** Maximum time in milliseconds since a member last responded to the leader. */
  readonly maxContact: number;
  readonly voters?: number | undefined;
}

export interface Check {
  readonly name: string;
  readonly state: CheckState;
  readonly text: string;
  /** The worst value across all members, for graphing. */
  readonly value: number;
}

/**
 * A check's measured result. `state` defaults to 'ok', and is overridden if the health assessment found a related
 * problem.
 */
type Measurement = Pick<Check, 'text' | 'value'> & { readonly state?: CheckState };

type Input = Assessment & Thresholds;

/** The checks in output order. Each returns undefined if it doesn't apply. */
const measurements: Record<string, (input: Input) => Measurement | undefined> = {
  leader: (input) => ({
    text: `${input.status.leaderId} is leader in term ${input.status.term}`,
    value: Number(input.status.role === 'leader' || isLeaderUnreachable(input)),
  }),
  quorum: measureQuorum,
  voters: measureVoters,
  lag: measureLag,
  contact: measureContact,
  certificate: measureCertificates,
  ready: measureReadiness,
  access: (input) => ({
    text: 'access rules match',
    value: agreementOnRules(input).groups.length,
  }),
  audit: (input) => ({
    text: 'audit logs are being written',
    value: findingsOf(input, 'audit').length,
  }),
  alarms: (input) => ({ text: 'no alarms', value: findingsOf(input, 'alarms').length }),
  backup: newestBackup,
};

export const checkNames = Object.keys(measurements);

/**
 * Converts a cluster health assessment to the fixed set of monitoring checks. If the assessment has warnings or
 * critical problems for a check, they replace the check's measured state and text.
 */
export function clusterChecks(assessment: Assessment, thresholds: Thresholds): Check[] {
  return Object.entries(measurements).flatMap(([name, measure]): Check[] => {
    const measured = measure({ ...thresholds, ...assessment });
    if (measured === undefined) return [];
    const { state = 'ok', text, value } = measured;
    const found = findingsOf(assessment, name);
    const severity = found[0]?.severity ?? 'notice';
    if (severity === 'notice') return [{ name, state, text, value }];
    return [{ name, state: severity, text: found.map(({ what }) => what).join('; '), value }];
  });
}

export function worstOf(checks: readonly Check[]): CheckState {
  return checkStates.findLast((worst) => checks.some(({ state }) => state === worst)) ?? 'ok';
}

function findingsOf({ findings }: Assessment, name: string): Assessment['findings'] {
  return findings.filter(({ check }) => check === name);
}

function measureQuorum(input: Input): Measurement {
  const { healthy: value, needed } = input.quorum;
  if (isLeaderUnreachable(input)) return { state: 'warning', text: 'quorum status unknown', value };
  const text = `${healthyVotersText(input.quorum)}, ${needed} needed`;
  return { state: quorumSeverity(input.quorum) ?? 'ok', text, value };
}

function measureVoters(input: Input): Measurement {
  const { voters: value } = input.quorum;
  const text = [count(value, 'voter'), ...promotionNotes(input).map((note) => `(${note})`)].join(
    ' ',
  );
  if (value >= (input.voters ?? 0)) return { text, value };
  return { state: 'critical', text: `${text}, expected ${input.voters}`, value };
}

/** Only a leader measures lag and contact, and each new leader starts from scratch. */
function hasStableLeader({ status, rapidElections }: Input): boolean {
  return status.role === 'leader' && rapidElections === undefined;
}

function measureLag(input: Input): Measurement {
  if (!hasStableLeader(input)) return { text: 'unknown', value: 0 };
  const { members, maxLag = Number.POSITIVE_INFINITY } = input;
  const byLag = members
    .map((member) => ({ ...member, lag: member.lag ?? 0 }))
    .toSorted((a, b) => b.lag - a.lag);
  const value = byLag[0]?.lag ?? 0;
  // Unreachable members are always marked as behind, even if they have every log entry. Ignore that case here, because
  // the `contact` check already reports unreachable members.
  const worst = byLag.find(
    ({ lag, behind, state }) =>
      lag > maxLag || (behind && (lag > 0 || meetsLevel('inContact', state))),
  );
  if (worst === undefined) return { text: `lag ${value}`, value };
  const entries = worst.lag === 0 ? '' : `${entriesText(worst.lag)} `;
  return { state: 'warning', text: `${worst.id} is ${entries}behind`, value };
}

function measureContact(input: Input): Measurement {
  if (!hasStableLeader(input)) return { text: 'unknown', value: 0 };
  const { status, maxContact } = input;
  const { peers } = status;
  const value = Math.max(0, ...peers.map(({ lastContactMs }) => lastContactMs ?? 0));
  const silent = peers.flatMap(({ id, lastContactMs }) => {
    if (lastContactMs == null) return `${id} has never responded to this leader`;
    return lastContactMs > maxContact
      ? `${id} has not responded for ${formatShortDuration(lastContactMs)}`
      : [];
  });
  if (silent.length > 0) return { state: 'warning', text: silent.join('; '), value };
  return { text: `last contact ${formatShortDuration(value)} ago`, value };
}

/** Reports the certificate that expires first, giving priority to certificates that are due for renewal. */
function measureCertificates(input: Input): Measurement {
  const all = memberCertificates(input).toSorted((a, b) => a.expiryMs - b.expiryMs);
  const first = all.find(({ isExpiring }) => isExpiring) ?? all[0];
  if (first === undefined) return { text: 'no certificates found', value: 0 };
  const leftMs = first.expiryMs - input.now;
  const what = first.use === 'server' ? 'certificate' : describeCertificateUse(first.use);
  const text = `earliest ${what} (${first.id}) expires in ${formatTimeLeft(leftMs)}`;
  return { text, value: Math.floor(leftMs / 86_400_000) };
}

/** Checks the readiness of the nodes that responded. Unlike `mokv doctor`, treats a drained node as a warning. */
function measureReadiness(input: Input): Measurement {
  const { nodes } = input;
  const unready = [...nodes].flatMap(([id, node]) =>
    node.ready ? [] : `${id} (${ownState(node)})`,
  );
  const value = nodes.size - unready.length;
  if (unready.length > 0)
    return { state: 'warning', text: `not ready: ${unready.join(', ')}`, value };
  const others = unreachableFromClient(input).filter((id) => !nodes.has(id));
  const unchecked = others.length === 0 ? '' : `; not checked from here: ${others.join(', ')}`;
  return { text: `${count(value, 'node')} ready${unchecked}`, value };
}
