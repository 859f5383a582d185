import {
  certificatesInForce,
  formatLeft,
  nameOfUse,
  refusedFiles,
} from '../../client/administration/certificates-in-force.ts';
import { alarmFindings } from '../../client/administration/cluster-findings.ts';
import type { ClusterView } from '../../client/administration/cluster-view.ts';
import {
  isSilent,
  type MemberRecord,
  memberRecords,
} from '../../client/administration/member-records.ts';
import {
  attendanceText,
  canVote,
  countVoters,
  isInContact,
  isLeaderOutOfReach,
  isVoter,
  outOfReach,
  quorumRecord,
} from '../../client/administration/quorum.ts';
import { agreementOnRules, refusedRules } from '../../client/administration/trust-findings.ts';
import { endsSoon } from '../../shared/certificate-validity.ts';
import { count, entriesText, formatContact } from '../../shared/quantity.ts';
import { backupCheck } from './backup-check.ts';

/** From best to worst; the index is the exit code of a Nagios plugin. */
export const checkStates = ['ok', 'warning', 'critical'] as const;

export type CheckState = (typeof checkStates)[number];

/** The limits above which a check reports a warning. */
export interface Thresholds {
  /** Committed entries that a member may lack. Undefined: any number, as long as it is not behind. */
  readonly maxLag: number | undefined;
  /** Milliseconds since a member answered the leader. */
  readonly maxContact: number;
  /** Milliseconds that a certificate must last. Undefined: it depends on its lifetime (`endsSoon`). */
  readonly certWarn: number | undefined;
  /** How many voters there must be. Undefined: any number is right. */
  readonly voters: number | undefined;
}

/** The result of one check. */
export interface Check {
  readonly name:
    | 'leader'
    | 'quorum'
    | 'voters'
    | 'lag'
    | 'contact'
    | 'certificate'
    | 'ready'
    | 'access'
    | 'audit'
    | 'alarms'
    | 'backup';
  readonly state: CheckState;
  /** One line for people. */
  readonly text: string;
  /** For graphs: the worst value of all members. */
  readonly value: number;
}

export function clusterChecks(view: ClusterView, thresholds: Thresholds): Check[] {
  const members = memberRecords(view).filter(({ raft }) => raft !== null);
  const backup = backupCheck(view);
  return [
    leaderCheck(view),
    quorumCheck(view, members),
    votersCheck(view, thresholds),
    lagCheck(members, thresholds),
    contactCheck(members, thresholds),
    certificateCheck(view, members, thresholds),
    readyCheck(view),
    accessCheck(view),
    auditCheck(view),
    alarmsCheck(view),
    ...(backup === undefined ? [] : [{ name: 'backup', ...backup } as const]),
  ];
}

export function worstOf(checks: readonly Check[]): CheckState {
  const worst = Math.max(...checks.map(({ state }) => checkStates.indexOf(state)));
  return checkStates[worst] ?? 'ok';
}

function leaderCheck(view: ClusterView): Check {
  const { status } = view;
  if (isLeaderOutOfReach(view)) {
    const text = `${status.leaderId} leads, but does not answer here`;
    return { name: 'leader', state: 'warning', text, value: 1 };
  }
  const leads = status.role === 'leader';
  const text = leads ? `${status.leaderId} leads term ${status.term}` : 'there is no leader';
  return { name: 'leader', state: leads ? 'ok' : 'critical', text, value: leads ? 1 : 0 };
}

function quorumCheck(view: ClusterView, members: readonly MemberRecord[]): Check {
  const { voters, needed } = quorumRecord(countVoters(view.status.servers));
  const voting = members.filter((one) => canVote(view, one));
  const up = voting.filter(({ behind }) => !behind).length;
  const inContact = members.filter((one) => isVoter(one) && isInContact(view, one)).length;
  const attendance = { inContact, voting: voting.length, current: up };
  const text = `${attendanceText(voters, attendance)}, ${needed} needed`;
  if (isLeaderOutOfReach(view)) {
    return { name: 'quorum', state: 'warning', text: 'the quorum is not known', value: up };
  }
  const spare = up - needed;
  if (spare < 0) return { name: 'quorum', state: 'critical', text, value: up };
  // One or two voters have no spare one even when all are up: that is no warning.
  const state = spare === 0 && up < voters ? 'warning' : 'ok';
  return { name: 'quorum', state, text, value: up };
}

function votersCheck({ status }: ClusterView, { voters: wanted }: Thresholds): Check {
  const voters = countVoters(status.servers);
  const state = wanted === undefined || voters >= wanted ? 'ok' : 'critical';
  const text = count(voters, 'voter') + (state === 'ok' ? '' : `, ${wanted} wanted`);
  return { name: 'voters', state, text, value: voters };
}

function lagCheck(members: readonly MemberRecord[], thresholds: Thresholds): Check {
  const { maxLag = Number.POSITIVE_INFINITY } = thresholds;
  const byLag = members
    .map((member) => ({ ...member, lag: member.lag ?? 0 }))
    .toSorted((a, b) => b.lag - a.lag);
  const value = byLag[0]?.lag ?? 0;
  // The contact check reports a silent member, which is behind even if nothing was written.
  const worst = byLag.find(
    (one) => one.lag > maxLag || (one.behind && (one.lag > 0 || !isSilent(one))),
  );
  if (worst === undefined) return { name: 'lag', state: 'ok', text: `lag ${value}`, value };
  const entries = worst.lag === 0 ? '' : `${entriesText(worst.lag)} `;
  return { name: 'lag', state: 'warning', text: `${worst.id} is ${entries}behind`, value };
}

function contactCheck(members: readonly MemberRecord[], { maxContact }: Thresholds): Check {
  const never = members.find((member) => isSilent(member) && member.contact_ms === null);
  const [worst] = members.toSorted((a, b) => (b.contact_ms ?? 0) - (a.contact_ms ?? 0));
  const contact = worst?.contact_ms ?? 0;
  const name = 'contact';
  if (never !== undefined) {
    return { name, state: 'warning', text: `${never.id} never answered`, value: contact };
  }
  if (contact <= maxContact) {
    return {
      name,
      state: 'ok',
      text: `last contact ${formatContact(contact)} ago`,
      value: contact,
    };
  }
  const text = `${worst?.id} is silent for ${formatContact(contact)}`;
  return { name, state: 'warning', text, value: contact };
}

/** Of all certificates and CAs of the members, names the first that needs attention, or else the first to end. */
function certificateCheck(
  { nodes, now }: ClusterView,
  members: readonly MemberRecord[],
  { certWarn }: Thresholds,
): Check {
  const reporting = members.map(({ id }) => ({ id, status: nodes.get(id) ?? {} }));
  const all = reporting
    .flatMap(({ id, status }) => certificatesInForce(status).map((one) => ({ id, ...one })))
    .toSorted((a, b) => a.expiryMs - b.expiryMs);
  const ending = all.find((one) =>
    certWarn === undefined ? endsSoon(one, now) : one.expiryMs - now < certWarn,
  );
  const first = ending ?? all[0];
  const name = 'certificate';
  if (first === undefined) return { name, state: 'ok', text: 'no certificate is known', value: 0 };
  const leftMs = first.expiryMs - now;
  const value = Math.floor(leftMs / 86_400_000);
  const what = first.use === 'server' ? 'certificate' : nameOfUse(first.use);
  if (leftMs <= 0) {
    return { name, state: 'critical', text: `the ${what} of ${first.id} has ended`, value };
  }
  const text = `the first ${what}, of ${first.id}, ends in ${formatLeft(leftMs)}`;
  const refusing = reporting.filter(({ status }) => refusedFiles(status).length > 0);
  if (refusing.length === 0) return { name, state: ending ? 'warning' : 'ok', text, value };
  const refused = `new certificate files are refused on ${refusing.map(({ id }) => id).join(', ')}`;
  return { name, state: 'warning', text: `${text}; ${refused}`, value };
}

/** Counts only nodes that answer; the contact check reports the others. */
function readyCheck(view: ClusterView): Check {
  const { nodes } = view;
  const unready = [...nodes].filter(([, { ready }]) => !ready).map(([id]) => id);
  const value = nodes.size - unready.length;
  if (unready.length === 0) {
    const others = outOfReach(view).join(', ');
    const text = `${count(value, 'node')} ready${others && `; not checked from here: ${others}`}`;
    return { name: 'ready', state: 'ok', text, value };
  }
  return { name: 'ready', state: 'warning', text: `not ready: ${unready.join(', ')}`, value };
}

/** Whether every member gives a user the same rights, now and after a restart. */
function accessCheck(view: ClusterView): Check {
  const { groups, majority } = agreementOnRules(view);
  const value = groups.length;
  const name = 'access';
  if (value > 1) {
    const others = groups.filter((group) => group !== majority).flatMap(({ ids }) => ids);
    const text = `${majority ? 'other' : 'different'} access rules on ${others.join(', ')}`;
    return { name, state: 'warning', text, value };
  }
  const refusing = [...refusedRules(view).values()].flat();
  if (refusing.length === 0) return { name, state: 'ok', text: 'the same access rules', value };
  const text = `changed access rules are refused on ${refusing.join(', ')}`;
  return { name, state: 'warning', text, value };
}

function auditCheck({ nodes }: ClusterView): Check {
  const silent = [...nodes].filter(([, { auditFailure }]) => auditFailure !== '');
  const value = silent.length;
  if (value === 0) return { name: 'audit', state: 'ok', text: 'audit logs are written', value };
  const names = silent.map(([id]) => id).join(', ');
  return { name: 'audit', state: 'warning', text: `no audit log is written by ${names}`, value };
}

function alarmsCheck(view: ClusterView): Check {
  const alarms = alarmFindings(view);
  const value = alarms.length;
  if (value === 0) return { name: 'alarms', state: 'ok', text: 'no alarms', value };
  const state = alarms.some(({ severity }) => severity === 'critical') ? 'critical' : 'warning';
  return { name: 'alarms', state, text: alarms.map(({ what }) => what).join('; '), value };
}
