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
  memberRecords,
  type ReportedMember,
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
import { endsSoon } from '../../shared/net/certificate-validity.ts';
import { count, entriesText, formatContact } from '../../shared/text/quantity.ts';
import { backupCheck } from '../cluster/backup-check.ts';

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
interface Verdict {
  readonly state: CheckState;
  /** One line for people. */
  readonly text: string;
  /** For graphs: the worst value of all members. */
  readonly value: number;
}

export interface Check extends Verdict {
  readonly name: string;
}

/** What the checks examine. The members are those of the Raft configuration. */
interface Facts extends ClusterView, Thresholds {
  readonly members: readonly ReportedMember[];
}

/** The checks by name, in the order in which they are printed. One that does not apply returns undefined. */
const checksByName = {
  leader: leaderCheck,
  quorum: quorumCheck,
  voters: votersCheck,
  lag: lagCheck,
  contact: contactCheck,
  certificate: certificateCheck,
  ready: readyCheck,
  access: accessCheck,
  audit: auditCheck,
  alarms: alarmsCheck,
  backup: backupCheck,
};

export const checkNames = Object.keys(checksByName);

export function clusterChecks(view: ClusterView, thresholds: Thresholds): Check[] {
  const members = memberRecords(view).filter(({ raft }) => raft !== null);
  const facts = { ...thresholds, ...view, members };
  return Object.entries(checksByName).flatMap(([name, check]) => {
    const verdict = check(facts);
    return verdict ? [{ name, ...verdict }] : [];
  });
}

export function worstOf(checks: readonly Check[]): CheckState {
  const worst = Math.max(...checks.map(({ state }) => checkStates.indexOf(state)));
  return checkStates[worst] ?? 'ok';
}

function leaderCheck(view: ClusterView): Verdict {
  const { status } = view;
  if (isLeaderOutOfReach(view)) {
    const text = `${status.leaderId} leads, but does not answer here`;
    return { state: 'warning', text, value: 1 };
  }
  const leads = status.role === 'leader';
  const text = leads ? `${status.leaderId} leads term ${status.term}` : 'there is no leader';
  return { state: leads ? 'ok' : 'critical', text, value: leads ? 1 : 0 };
}

function quorumCheck(view: Facts): Verdict {
  const { members } = view;
  const { voters, needed } = quorumRecord(countVoters(view.status.servers));
  const voting = members.filter((one) => canVote(view, one));
  const up = voting.filter(({ behind }) => !behind).length;
  const inContact = members.filter((one) => isVoter(one) && isInContact(view, one)).length;
  const attendance = { inContact, voting: voting.length, current: up };
  const text = `${attendanceText(voters, attendance)}, ${needed} needed`;
  if (isLeaderOutOfReach(view)) {
    return { state: 'warning', text: 'the quorum is not known', value: up };
  }
  const spare = up - needed;
  if (spare < 0) return { state: 'critical', text, value: up };
  // One or two voters have no spare one even when all are up: that is no warning.
  const state = spare === 0 && up < voters ? 'warning' : 'ok';
  return { state, text, value: up };
}

function votersCheck({ status, voters: wanted }: Facts): Verdict {
  const voters = countVoters(status.servers);
  const state = wanted === undefined || voters >= wanted ? 'ok' : 'critical';
  const text = count(voters, 'voter') + (state === 'ok' ? '' : `, ${wanted} wanted`);
  return { state, text, value: voters };
}

function lagCheck({ members, maxLag = Number.POSITIVE_INFINITY }: Facts): Verdict {
  const byLag = members
    .map((member) => ({ ...member, lag: member.lag ?? 0 }))
    .toSorted((a, b) => b.lag - a.lag);
  const value = byLag[0]?.lag ?? 0;
  // The contact check reports a silent member, which is behind even if nothing was written.
  const worst = byLag.find(
    (one) => one.lag > maxLag || (one.behind && (one.lag > 0 || !isSilent(one))),
  );
  if (worst === undefined) return { state: 'ok', text: `lag ${value}`, value };
  const entries = worst.lag === 0 ? '' : `${entriesText(worst.lag)} `;
  return { state: 'warning', text: `${worst.id} is ${entries}behind`, value };
}

function contactCheck({ members, maxContact }: Facts): Verdict {
  const never = members.find((member) => isSilent(member) && member.contact_ms === null);
  const [worst] = members.toSorted((a, b) => (b.contact_ms ?? 0) - (a.contact_ms ?? 0));
  const contact = worst?.contact_ms ?? 0;
  if (never !== undefined) {
    return { state: 'warning', text: `${never.id} never answered`, value: contact };
  }
  if (contact <= maxContact) {
    return { state: 'ok', text: `last contact ${formatContact(contact)} ago`, value: contact };
  }
  const text = `${worst?.id} is silent for ${formatContact(contact)}`;
  return { state: 'warning', text, value: contact };
}

/** Names the first certificate or CA of the members that needs attention, or else the first to end. */
function certificateCheck({ nodes, now, members, certWarn }: Facts): Verdict {
  const reporting = members.map(({ id }) => ({ id, status: nodes.get(id) ?? {} }));
  const all = reporting
    .flatMap(({ id, status }) => certificatesInForce(status).map((one) => ({ id, ...one })))
    .toSorted((a, b) => a.expiryMs - b.expiryMs);
  const ending = all.find((one) =>
    certWarn === undefined ? endsSoon(one, now) : one.expiryMs - now < certWarn,
  );
  const first = ending ?? all[0];
  if (first === undefined) return { state: 'ok', text: 'no certificate is known', value: 0 };
  const leftMs = first.expiryMs - now;
  const value = Math.floor(leftMs / 86_400_000);
  const what = first.use === 'server' ? 'certificate' : nameOfUse(first.use);
  if (leftMs <= 0) {
    return { state: 'critical', text: `the ${what} of ${first.id} has ended`, value };
  }
  const text = `the first ${what}, of ${first.id}, ends in ${formatLeft(leftMs)}`;
  const refusing = reporting.filter(({ status }) => refusedFiles(status).length > 0);
  if (refusing.length === 0) return { state: ending ? 'warning' : 'ok', text, value };
  const refused = `new certificate files are refused on ${refusing.map(({ id }) => id).join(', ')}`;
  return { state: 'warning', text: `${text}; ${refused}`, value };
}

/** Counts only nodes that answer; the contact check reports the others. */
function readyCheck(view: ClusterView): Verdict {
  const { nodes } = view;
  const unready = [...nodes].filter(([, { ready }]) => !ready).map(([id]) => id);
  const value = nodes.size - unready.length;
  if (unready.length === 0) {
    const others = outOfReach(view).join(', ');
    const text = `${count(value, 'node')} ready${others && `; not checked from here: ${others}`}`;
    return { state: 'ok', text, value };
  }
  return { state: 'warning', text: `not ready: ${unready.join(', ')}`, value };
}

/** Whether every member gives a user the same rights, now and after a restart. */
function accessCheck(view: ClusterView): Verdict {
  const { groups, majority } = agreementOnRules(view);
  const value = groups.length;
  if (value > 1) {
    const others = groups.filter((group) => group !== majority).flatMap(({ ids }) => ids);
    const text = `${majority ? 'other' : 'different'} access rules on ${others.join(', ')}`;
    return { state: 'warning', text, value };
  }
  const refusing = [...refusedRules(view).values()].flat();
  if (refusing.length === 0) return { state: 'ok', text: 'the same access rules', value };
  const text = `changed access rules are refused on ${refusing.join(', ')}`;
  return { state: 'warning', text, value };
}

function auditCheck({ nodes }: ClusterView): Verdict {
  const silent = [...nodes].filter(([, { auditFailure }]) => auditFailure !== '');
  const value = silent.length;
  if (value === 0) return { state: 'ok', text: 'audit logs are written', value };
  const names = silent.map(([id]) => id).join(', ');
  return { state: 'warning', text: `no audit log is written by ${names}`, value };
}

function alarmsCheck(view: ClusterView): Verdict {
  const alarms = alarmFindings(view);
  const value = alarms.length;
  if (value === 0) return { state: 'ok', text: 'no alarms', value };
  const state = alarms.some(({ severity }) => severity === 'critical') ? 'critical' : 'warning';
  return { state, text: alarms.map(({ what }) => what).join('; '), value };
}
