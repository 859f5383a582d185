import type { mokv } from '../../../api/gen/messages.js';
import { invitationIdOf } from '../../../api/invitation-token.ts';
import { checkNodeName } from '../../../shared/cluster/names.ts';
import { MokvError } from '../../../shared/errors.ts';
import { sha256Of } from '../../../shared/sha256.ts';
import { sh } from '../../../shared/text/hint.ts';
import type { Invitation, TrustChange } from '../../kv/trust.ts';
import type { AccessState } from '../../server/administration/subject-changes.ts';
import { invalid } from '../../server/errors.ts';
import type { Roster } from './roster.ts';

const limits = {
  attemptCharsMin: 32,
} as const;

/** Node certificates are backdated by this much. With more skew, nodes would reject each other's new certificates. */
export const clockSkewMsMax = 3600_000;

type Joiner = mokv.v1.RedeemInvitationRequest;

/** Returns the invitation if it entitles this joiner to the CA key. @throws UNAUTHENTICATED */
export function requireUsable(
  { subjects, policy, timeMs }: AccessState,
  serial: string,
  { attempt }: Joiner,
): Invitation {
  const unusable = (reason: string): MokvError =>
    new MokvError('UNAUTHENTICATED', `invitation ${invitationIdOf(serial)} ${reason}`, {
      hint: "run 'mokv invite' on a member to get a new one",
    });
  const invitation = subjects.trust.invitations.get(serial);
  if (invitation === undefined) throw unusable('was revoked, or is unknown to this cluster');
  const { creator, expiresMs, usedBy, usedMs, attemptHash } = invitation;
  if (expiresMs <= timeMs) throw unusable(`expired at ${new Date(expiresMs).toISOString()}`);
  if (usedBy !== '' && attemptHash !== sha256Of(attempt))
    throw unusable(`was already used by ${usedBy} at ${new Date(usedMs).toISOString()}`);
  if (!policy.allowsCluster(creator, 'admin'))
    throw unusable(`was created by "${creator}", who is no longer an administrator`);
  return invitation;
}

/** Rejects a node that could not work as a member. */
export function checkJoiner(
  { name, attempt, clusterVersion, timeMs }: Joiner,
  neededVersion: number,
  nowMs: number,
): void {
  checkNodeName(name);
  if (attempt.length < limits.attemptCharsMin)
    throw invalid(`the attempt secret must have at least ${limits.attemptCharsMin} characters`);
  if (clusterVersion < neededVersion) {
    throw conflict(
      `${name} supports cluster version ${clusterVersion}, but the cluster uses version ${neededVersion}`,
      `upgrade mokv on ${name}`,
    );
  }
  if (Math.abs(timeMs - nowMs) > clockSkewMsMax) {
    throw conflict(
      `the clock of ${name} reads ${new Date(timeMs).toJSON()}, but the leader's reads ${new Date(nowMs).toJSON()}`,
      'synchronize the clocks, then retry',
    );
  }
}

/** Returns the change that binds the invitation and the name to this joiner, or undefined for a retry. */
export function decideRedemption(
  state: AccessState,
  roster: Roster,
  serial: string,
  joiner: Joiner,
): TrustChange | undefined {
  const { name, nonVoter } = joiner;
  const { timeMs } = state;
  const invitation = requireUsable(state, serial, joiner);
  const required = invitation.usedBy || invitation.replaces || name;
  if (name !== required)
    throw conflict(
      `the invitation is for ${required}, not ${name}`,
      `pass ${sh`--node-name=${required}`}`,
    );
  const used = {
    ...invitation,
    usedBy: name,
    usedMs: timeMs,
    attemptHash: sha256Of(joiner.attempt),
  };
  const claims = [...state.subjects.trust.invitations.values()].filter(
    ({ usedBy }) => usedBy === name,
  );
  checkNameIsFree(used, claims, roster);
  roster.checkAddresses(name, joiner.rpcAddr, joiner.gossipAddr);
  if (invitation.usedBy !== '') return undefined;
  const change = { invitations: [used], removeInvitations: claims.map((claim) => claim.serial) };
  // A new non-voter needs an entry too, because the entry is what readmits a removed name.
  if (roster.serverOf(name) === undefined) return { ...change, pendingVoters: [name] };
  // A replacement keeps the member's role, unless it asks not to vote.
  return nonVoter ? { ...change, removePendingVoters: [name] } : change;
}

/** Without this check, a cloned machine would be mistaken for a member that lost its disk. */
function checkNameIsFree(used: Invitation, claims: readonly Invitation[], roster: Roster): void {
  const { usedBy: name, replaces } = used;
  const hint = `pass another --node-name, or reuse the name with an invitation from '${sh`mokv invite --replace=${name}`}'`;
  if (replaces === '' && roster.serverOf(name) !== undefined)
    throw conflict(`the cluster already has a member named ${name}`, hint);
  if (replaces === '' && roster.isExpelled(name))
    throw conflict(`a member named ${name} was removed from the cluster`, hint);
  // --replace overrides only the claims that existed when the administrator asked for it.
  const rival = claims.find(
    ({ attemptHash, expiresMs, usedMs }) =>
      attemptHash !== used.attemptHash &&
      (replaces === '' ? expiresMs > used.usedMs : usedMs >= used.createdMs),
  );
  if (rival !== undefined)
    throw conflict(
      `the name ${name} was taken with invitation ${invitationIdOf(rival.serial)}`,
      hint,
    );
}

function conflict(message: string, hint: string): MokvError {
  return new MokvError('CONDITION_FAILED', message, { hint });
}
