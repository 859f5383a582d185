import { createPrivateKey, X509Certificate } from 'node:crypto';
import type { mokv } from '../../../api/gen/messages.js';
import {
  formatInvitation,
  type InvitationToken,
  invitationIdOf,
  isInvitationId,
} from '../../../api/invitation-token.ts';
import type { LoadedAuthority } from '../../../pki/authority.ts';
import { clusterVersions } from '../../../shared/cluster/cluster-identity.ts';
import { isNotLeaderError, notLeaderError } from '../../../shared/cluster/leader-errors.ts';
import { checkNodeName, invitationName, isNodeName } from '../../../shared/cluster/names.ts';
import { isRotating } from '../../../shared/cluster/rotation-steps.ts';
import { heldVersionError } from '../../../shared/cluster/version-hold.ts';
import { MokvError } from '../../../shared/errors.ts';
import { formatHostPort } from '../../../shared/net/host-port.ts';
import { unixTimeMs } from '../../../shared/time/unix-time.ts';
import type { ClusterRotation, Invitation } from '../../kv/trust.ts';
import { withConfigurationFile } from '../../runtime/spare-threads.ts';
import type { Caller } from '../../server/access/caller.ts';
import { internal } from '../../server/actor.ts';
import type { AccessWriter } from '../../server/administration/access-writer.ts';
import { latestRotation } from '../../server/administration/rotation-decision.ts';
import { type AuditRecorder, outcomeOf } from '../../server/audit.ts';
import { invalid } from '../../server/errors.ts';
import { isLeader } from '../../server/grpc/leader-calls.ts';
import type { PublicCall, ServedCall } from '../../server/grpc/served-call.ts';
import { RateLimit } from '../../server/http2/abuse-limits.ts';
import { checkJoiner, clockSkewMsMax, decideRedemption, requireUsable } from './redemption.ts';
import { Roster, type RosterParts } from './roster.ts';

export const limits = {
  ttlMsDefault: 3600_000,
  /** Certificates expire on whole seconds. */
  ttlMsMin: 1000,
  ttlMsMax: 24 * 3600_000,
  unusedMax: 100,
  /** Burst limit for auditing rejected redemptions. The sustained rate is one per minute. */
  auditedRejectionsMax: 20,
} as const;

export interface InvitationParts extends RosterParts {
  readonly audit: AuditRecorder;
  readonly managed: {
    readonly directory: string;
    requireAuthority(): Promise<LoadedAuthority>;
    remember(): Promise<void>;
  };
  /** Reads the secrets and settings that every member needs. */
  readMemberFiles(): Promise<mokv.v1.IRedeemInvitationResponse>;
  /** Returns a warning if the members' access rules differ. */
  describePolicyDifference(): string | undefined;
}

/**
 * An invitation is a short-lived client certificate whose serial number is in the replicated state. Only the leader
 * reads that state, so changes need not wait for the followers. The certificate makes the token about 1,000 characters
 * long, but it needs no extra port, unauthenticated endpoint or unverified CA download.
 */
export class InvitationService {
  readonly #parts: InvitationParts;
  readonly #writer: AccessWriter;
  readonly #roster: Roster;
  readonly #rejections = new RateLimit(limits.auditedRejectionsMax, 1 / 60);

  constructor(parts: InvitationParts, writer: AccessWriter) {
    this.#parts = parts;
    this.#writer = writer;
    this.#roster = new Roster(parts);
  }

  async create(
    { ttlMs, addrs, replaces }: mokv.v1.CreateInvitationRequest,
    call: ServedCall,
  ): Promise<mokv.v1.IInvitationResponse> {
    const { node, managed } = this.#parts;
    const validityMs = ttlMs || limits.ttlMsDefault;
    if (validityMs < limits.ttlMsMin || validityMs > limits.ttlMsMax)
      throw invalid('the invitation TTL must be between 1s and 24h');
    if (replaces !== '') checkNodeName(replaces);
    const authority = await this.#requireAuthority();
    const addresses = this.#roster.addressesToDial(addrs, replaces);
    await this.#roster.rejectRunning(replaces);
    const createdMs = unixTimeMs();
    const { certificate, key } = await issueInvitation(authority, createdMs, validityMs);
    const invitation: Invitation = {
      serial: certificate.serialNumber,
      creator: call.caller.user,
      createdMs,
      expiresMs: certificate.validToDate.getTime(),
      replaces,
      usedBy: '',
      usedMs: 0,
      attemptHash: '',
    };
    await managed.remember();
    await this.#writer.commit(call.caller, ({ subjects: { trust }, timeMs }) => {
      this.#checkRotation(latestRotation(trust, authority.certificate), authority);
      const removeInvitations = makeRoom([...trust.invitations.values()], timeMs);
      return { trust: { invitations: [invitation], removeInvitations } };
    });
    call.record.auditDetail = {
      invitation: invitationIdOf(invitation.serial),
      serial: invitation.serial,
      ttl_ms: validityMs,
    };
    const { clusterId = '' } = node;
    const members = this.#roster.names();
    const isUnknown =
      replaces !== '' && !members.includes(replaces) && !this.#roster.isExpelled(replaces);
    return {
      invitation: toMessage(invitation),
      token: formatInvitation({
        ca: authority.certificate,
        certificate,
        key,
        clusterId,
        addresses,
        replaces,
      }),
      addrs: addresses.map(formatHostPort),
      certDir: managed.directory,
      members,
      warnings: [
        isUnknown
          ? `${replaces} is not a member, so this invitation adds a node with that name`
          : [],
        this.#parts.describePolicyDifference() ?? [],
      ].flat(),
    };
  }

  async list(caller: Caller): Promise<mokv.v1.IListInvitationsResponse> {
    const { subjects, timeMs } = await this.#writer.readState(caller);
    const all = [...subjects.trust.invitations.values()];
    return { invitations: all.filter(({ expiresMs }) => expiresMs > timeMs).map(toMessage) };
  }

  async revoke(
    { id }: mokv.v1.RevokeInvitationRequest,
    call: ServedCall,
  ): Promise<mokv.v1.IInvitationResponse> {
    const hint = "list invitation IDs with 'mokv invite list'";
    if (!isInvitationId(id))
      throw new MokvError('INVALID_ARGUMENT', 'an invitation ID must be 12 hexadecimal digits', {
        hint,
      });
    const { revoked } = await this.#writer.commit(call.caller, ({ subjects }) => {
      const all = [...subjects.trust.invitations.values()];
      const found = all.find(({ serial }) => invitationIdOf(serial) === id);
      if (found === undefined)
        throw new MokvError('NOT_FOUND', `invitation ${id} not found`, { hint });
      return { revoked: found, trust: { removeInvitations: [found.serial] } };
    });
    const warning = `${revoked.usedBy} has already used this invitation and holds the CA key; to lock it out, remove the member and rotate the CA`;
    return { invitation: toMessage(revoked), warnings: revoked.usedBy === '' ? [] : [warning] };
  }

  async redeem(
    request: mokv.v1.RedeemInvitationRequest,
    { record: { identity, method } }: PublicCall,
  ): Promise<mokv.v1.IRedeemInvitationResponse> {
    const serial = identity.auth.sslPeerCertificate?.serialNumber ?? '';
    const record = (error?: unknown): void =>
      this.#parts.audit.record({
        kind: 'admin',
        caller: { ...identity, user: `invitation ${invitationIdOf(serial)}` },
        method,
        object: isNodeName(request.name) ? { member: request.name } : {},
        outcome: outcomeOf(error),
      });
    try {
      const response = await this.#redeem(serial, request);
      record();
      return response;
    } catch (error) {
      if (!isNotLeaderError(error) && this.#rejections.take(performance.now())) record(error);
      throw error;
    }
  }

  /** Commits last, so that a failure does not use up the invitation. */
  async #redeem(
    serial: string,
    request: mokv.v1.RedeemInvitationRequest,
  ): Promise<mokv.v1.IRedeemInvitationResponse> {
    const roster = this.#roster;
    this.#requireLeader();
    const { replaces, usedBy } = requireUsable(
      await this.#writer.readState(internal),
      serial,
      request,
    );
    checkJoiner(request, this.#parts.node.summary.clusterVersion, unixTimeMs());
    await roster.rejectRunning(usedBy || replaces);
    await this.#requireAuthority();
    const files = await this.#parts.readMemberFiles();
    const seeds = roster.seedsFor(request.name);
    // The invitation is the credential, and the decision checks it again.
    await this.#writer.commit(internal, (state) => ({
      trust: decideRedemption(state, roster, serial, request),
    }));
    return { ...files, seeds, isMember: roster.serverOf(request.name) !== undefined };
  }

  #checkRotation(rotation: ClusterRotation | undefined, { certificate }: LoadedAuthority): void {
    const { step, oldFingerprint } = rotation ?? {};
    // Below this cluster version, a member may be rolled back to a release that ignores the rotation's files.
    if (isRotating(step) && this.#writer.clusterVersion < clusterVersions.sharedState)
      throw (
        heldVersionError(
          'CONDITION_FAILED',
          'invitations during a CA rotation',
          this.#writer.versionHolders,
        ) ?? rotatingError('until every member runs this version of mokv')
      );
    // The new node would get only the key that is about to be dropped.
    if ((step === 'issue' || step === 'drop') && certificate.fingerprint256 === oldFingerprint) {
      throw new MokvError(
        'CONDITION_FAILED',
        `the leader ${this.#parts.node.id} has not switched to the new CA`,
        {
          hint: `run 'mokv cert rotate-ca ${step}' on another member, then invite again`,
        },
      );
    }
  }

  #requireLeader(): void {
    const { node } = this.#parts;
    if (!isLeader(node)) throw notLeaderError(node.leader);
  }

  async #requireAuthority(): Promise<LoadedAuthority> {
    const { managed, node } = this.#parts;
    this.#requireLeader();
    const authority = await managed.requireAuthority();
    const { readRotation } = await import('../../../pki/ca-directory.ts');
    const local = await withConfigurationFile(managed.directory, () =>
      readRotation(managed.directory),
    );
    if (local && `${local.new}` !== node.summary.subjects.trust.rotation?.certificate)
      throw rotatingError('that was started offline');
    return authority;
  }
}

function rotatingError(detail: string): MokvError {
  return new MokvError(
    'CONDITION_FAILED',
    `nodes cannot be invited during a CA rotation ${detail}`,
    {
      hint: "finish the rotation first; 'mokv cert rotate-ca' on a member shows the next step",
    },
  );
}

async function issueInvitation(
  authority: LoadedAuthority,
  nowMs: number,
  validityMs: number,
): Promise<Pick<InvitationToken, 'certificate' | 'key'>> {
  // Imported lazily so that other nodes don't load the X.509 library.
  const { issueCertificate } = await import('../../../pki/authority.ts');
  const { certificatePem, keyPem } = await issueCertificate(authority, {
    subject: [{ field: 'CN', value: invitationName }],
    role: { type: 'leaf', purposes: ['clientAuth'], names: [] },
    // Tolerate as much clock skew as the node certificates do.
    validityMs: validityMs + clockSkewMsMax,
    now: new Date(nowMs - clockSkewMsMax),
  });
  return { certificate: new X509Certificate(certificatePem), key: createPrivateKey(keyPem) };
}

/** Returns the serial numbers of expired invitations. @throws RESOURCE_EXHAUSTED if too many others are unused. */
function makeRoom(all: readonly Invitation[], nowMs: number): string[] {
  if (
    all.filter(({ usedBy, expiresMs }) => usedBy === '' && expiresMs > nowMs).length >=
    limits.unusedMax
  ) {
    throw new MokvError(
      'RESOURCE_EXHAUSTED',
      `the cluster already has ${limits.unusedMax} unused invitations`,
      {
        hint: "revoke some with 'mokv invite revoke ID', or wait until they expire",
      },
    );
  }
  return all.filter(({ expiresMs }) => expiresMs <= nowMs).map(({ serial }) => serial);
}

function toMessage({ serial, attemptHash: _, ...invitation }: Invitation): mokv.v1.IInvitation {
  return { ...invitation, id: invitationIdOf(serial) };
}
