import { ownValue } from '../own-value.ts';
import { count, formatShortDuration } from '../text/quantity.ts';
import {
  type AdminAction,
  type CatalogEvent,
  methodName,
  type WireEvent,
} from './cluster-event.ts';
import { decodeEvent } from './event-codec.ts';

/**
 * Formats an event for display. Unrecognized events from newer versions keep their wire text. Certificate serials are
 * omitted by default, because they would fill half of a row.
 */
export function formatEvent(wire: WireEvent, detail?: 'withSerials'): string {
  const event = decodeEvent(wire);
  const sentence = event?.code === 'admin' ? formatAction(event, detail) : event && reword(event);
  if (sentence && event && 'actor' in event) return sentence;
  return withDetails(sentence ?? wire.text, [wire.cause && formatCause(wire.cause)]);
}

export function withDetails(text: string, details: readonly (string | undefined)[]): string {
  const list = details.filter(Boolean).join(', ');
  return list === '' ? text : `${text} (${list})`;
}

/** Returns the display text for an event, or undefined to use its wire text. */
function reword(event: CatalogEvent): string | undefined {
  switch (event.code) {
    case 'stopping':
      return `${event.node} is shutting down`;
    case 'leader-elected':
      return `${event.leader} is the leader in term ${event.term}`;
    case 'stepped-down':
    case 'deposed':
      return `${event.node} stepped down`;
    case 'transferred':
      return `${event.node} took over as leader, requested by ${event.actor}`;
    case 'members-listed':
      return `the members are ${event.members}`;
    case 'member-added':
      return `${event.node} joined as a ${event.role}`;
    case 'member-changed':
      return `${event.node} is now a ${event.role}`;
    case 'restored':
    case 'restored-with-users': {
      const users = event.code === 'restored' ? '' : ' and the users';
      return `${event.actor} restored ${count(event.keys, 'key')}${users} from a snapshot at revision ${event.revision}`;
    }
    case 'voting-enabled':
      return `${event.node} can now vote`;
    case 'campaigning':
      return `${event.node} started an election in term ${event.term}`;
    case 'slow-write':
      return `a log write and fsync took ${event.duration_ms} ms`;
    case 'stalled':
      return `${event.node} was paused or blocked for ${formatShortDuration(event.duration_ms)}`;
    case 'entries-lost':
      return `${event.peer} lost log entries: it acknowledged index ${event.acknowledged}, but its last index is ${event.index}`;
    case 'peer-outdated':
      return `${event.peer} does not support cluster version ${event.version}: upgrade mokv on that node`;
    case 'foreign-cluster':
      return `ignoring ${event.peer} at ${event.address}: it belongs to ${event.other}, not cluster ${event.cluster}`;
    case 'self-removed':
      return `${event.peer} reports that this node was removed from the cluster: stop the node, or re-add it with 'mokv member add'`;
    case 'call-denied':
      return `user "${event.user}" ${formatDenied(event.method)}`;
    case 'audit-failed':
      return `cannot write audit records: ${event.message}`;
    case 'audit-resumed':
      return 'audit logging resumed';
    case 'alarm-cleared':
      return `alarm cleared: ${event.message}`;
    default:
      return undefined;
  }
}

const deniedActions: readonly (readonly [method: RegExp, action: string])[] = [
  [/KV\/(Get|List|Range\w*|Versions)$/, 'read keys'],
  [/KV\/(Set|Put|Delete\w*|Touch|Increment|Import)$/, 'write keys'],
  [/(KV|Watch)\/Watch$/, 'watch keys'],
  [/KV\/(Txn|Batch|Pipeline)$/, 'read or write keys'],
  [/\/(Status|Members|Events|Stats|Clients|RaftLog|NodeInfo)$/, 'observe the cluster'],
];

/** For example "may not read keys", or "was denied a request (remove member)". */
function formatDenied(method: string): string {
  const [, action] = deniedActions.find(([pattern]) => pattern.test(method)) ?? [];
  const words = methodName({ method }).replace(/(?<=[a-z])(?=[A-Z])/g, ' ');
  return action ? `may not ${action}` : `was denied a request (${words.toLowerCase()})`;
}

/** For example "root created user bob (password: set, from 10.0.0.7:50112)". */
function formatAction(action: AdminAction, detail: 'withSerials' | undefined): string | undefined {
  const { actor, origin, outcome, object } = action;
  const {
    member = 'a member',
    user,
    role,
    new: isNew,
    drained,
    operation,
    level,
    name,
    guard,
    ...others
  } = object;
  const subject = formatSubject(user, role);
  // Each phrase starts with a regular verb, whose past tense is derived below.
  const phrases: Readonly<Record<string, string>> = {
    AddMember: `add ${member} to the cluster`,
    RemoveMember: `remove ${member} from the cluster`,
    PromoteMember: `promote ${member} to voter`,
    DemoteMember: `demote ${member} to non-voter`,
    ReplaceMember: `replace ${member} with a new node of the same name`,
    CreateInvitation: 'create an invitation',
    RevokeInvitation: 'revoke an invitation',
    RedeemInvitation: `fetch the CA key for ${member}`,
    MoveMember: `change the address of ${member}`,
    TransferLeadership: `hand leadership to ${member}`,
    StepDown: 'force the leader to step down',
    Drain: `${drained === 'true' ? 'drain' : 'undrain'} the node`,
    Compact: `compact the ${object.compact_revision ? 'history' : 'Raft log'}`,
    SetLogLevel: `change the log level to ${level}`,
    Reload: 'reload the certificates and access control files',
    ReloadPolicy: 'reload the access policy',
    ReloadCertificate: 'reload a certificate',
    AdvanceRotation: 'advance the CA rotation',
    InstallAuthority: 'update the CA files',
    ReloadRevocations: 'reload the revocation list',
    SetPolicy: object.dry_run ? 'validate an access policy' : 'replace the access policy',
    CommitPolicy: "replace the cluster's access policy",
    InstallPolicy: "install the cluster's access policy",
    InstallKeys: "install the cluster's gossip keys",
    FetchKeys: 'fetch gossip keys',
    ChangeSubject: `${isNew ? 'create' : 'change'} ${subject}`,
    IssueCertificate: `issue a certificate for ${isNew ? 'the new ' : ''}${subject}`,
    RemoveSubject: `remove ${subject}`,
    RemoveSubjectKeepingCertificates: `remove ${subject} without revoking its certificates`,
    SetTokenAuth: `${operation ?? 'switch'} tokens`,
    CreateToken: `create a token for ${subject}`,
    RevokeCertificates: 'request certificate revocation',
    RevokeToken: `revoke a token for ${subject}`,
    SaveSnapshot: 'download a snapshot',
    DismissBackups: 'dismiss the warning that backups have stopped',
    RestoreSnapshot: `${object.dry_run ? 'validate' : 'restore'} a snapshot`,
    Restore: 'restore the data directory from a backup',
    Recover: 'recover the data directory as a new cluster',
    SetRetention: 'change a retention rule',
    SetGuard: `${object.dry_run ? 'validate' : 'change'} the guard ${guard}`,
    Purge: 'purge retained versions',
    Join: 'connect the node to a gossip pool',
    Leave: 'remove the node from the gossip pool',
    ForceLeave: `force ${member} out of the gossip pool`,
    Keys: ownValue(keyPhrases, operation ?? '') ?? 'change the gossip keys',
    SendEvent: `publish the gossip event "${name}"`,
    Query: `start the gossip query "${name}"`,
    Alarm: 'request an alarm change',
    Defragment: 'request defragmentation',
    Downgrade: 'request a downgrade',
  };
  const phrase = phrases[etcdMethods[methodName(action)] ?? methodName(action)];
  if (phrase === undefined) return undefined;
  const details = [...formatFields(others, detail), origin && `from ${origin}`];
  return withDetails(`${actor} ${formatOutcome(phrase, outcome)}`, details);
}

function formatOutcome(phrase: string, outcome: AdminAction['outcome']): string {
  if (outcome === 'OK') return phrase.replace(/e? /, 'ed ');
  if (outcome === 'NOT_LEADER') return `was sent to the leader to ${phrase}`;
  return `failed to ${phrase}: ${outcome}`;
}

function formatFields(
  fields: Readonly<Record<string, string>>,
  detail: 'withSerials' | undefined,
): readonly string[] {
  return Object.entries(fields)
    .filter(([field, value]) => value !== '' && (value !== 'false' || guardRules.includes(field)))
    .filter(([field]) => detail || (field !== 'serial' && field !== 'serials'))
    .map(([field, value]) => field.replaceAll('_', ' ') + (value === 'true' ? '' : `: ${value}`));
}

/** For these fields, false means that the rule was removed, rather than that an option was not used. */
const guardRules = ['schema', 'secret'];

function formatSubject(user: string | undefined, role: string | undefined): string {
  if (role) return `role ${role}`;
  return user ? `user ${user}` : 'an unknown user';
}

const keyPhrases: Readonly<Record<string, string>> = {
  list: 'list the gossip keys',
  install: 'install a gossip key',
  use: 'change the primary gossip key',
  remove: 'remove a gossip key',
};

const etcdMethods: Readonly<Record<string, string>> = {
  MemberAdd: 'AddMember',
  MemberRemove: 'RemoveMember',
  MemberPromote: 'PromoteMember',
  MemberUpdate: 'MoveMember',
  MoveLeader: 'TransferLeadership',
  Snapshot: 'SaveSnapshot',
};

/**
 * Maps event causes to display text. The causes that nodes send cannot be reworded, because piped output is
 * documented as stable.
 */
const displayTexts: readonly (readonly [cause: RegExp, text: string])[] = [
  [/^nothing was heard of a leader$/, 'election timeout'],
  [/^it would win$/, 'won the pre-vote'],
  [/^a majority voted for it$/, 'won the election'],
  [/^(\S+) hands leadership over$/, 'leadership transfer from $1'],
  [/^(\S+) leads$/, '$1 is the leader'],
  [/^(\S+) campaigns in a higher term$/, '$1 started an election in a higher term'],
  [/^it stops$/, 'shutting down'],
  [/^it is no voter any more$/, 'no longer a voter'],
  [/^no quorum answered in time$/, 'lost contact with a quorum'],
  [/^its disk is much slower than those of the others$/, 'slow disk'],
  [/^its entries do not reach a majority, its heartbeats do$/, 'cannot replicate to a quorum'],
  [/^an operator asked for it$/, 'requested by an operator'],
  [/^it is no voter in the configuration at entry (\d+)$/, 'it was not a voter as of entry $1'],
  [/^(\S+), the only other voter, leads$/, '$1, the only other voter, is the leader'],
  [/^(\S+) has just made it a voter$/, 'promoted by $1'],
];

function formatCause(cause: string): string {
  const match = displayTexts.find(([pattern]) => pattern.test(cause));
  return match ? cause.replace(...match) : cause;
}
