import { backoffMs } from '../../shared/async/backoff.ts';
import { serialQueue } from '../../shared/async/serial-queue.ts';
import { scaleTimeout } from '../../shared/cluster/election-timeout.ts';
import { MokvError, messageOf } from '../../shared/errors.ts';
import { commit, version } from '../../shared/version.ts';
import type { Member } from '../gossip/core/output.ts';
import { gossipTags } from '../gossip/tags.ts';
import { serverOf } from '../raft/membership/configuration.ts';
import type { RaftStatus } from '../raft/status.ts';
import { Interval } from '../runtime/interval.ts';
import type { Logger } from '../runtime/logger.ts';
import type { AuditLog } from '../security/audit/audit-log.ts';
import type { NewMember } from '../server/administration/cluster-service.ts';
import { isBootstrapPending } from './bootstrap.ts';
import { findDeadServer } from './dead-server.ts';
import type { MemberChanges, VerifiedMember } from './member-changes.ts';
import { nextPendingStep, type PendingStep, type PendingVoters } from './pending-voters.ts';
import {
  batchableMoves,
  isInOtherCluster,
  joinedTokens,
  joinTokenOf,
  joinTokens,
  nextStep,
  type Step,
} from './reconcile-steps.ts';

const limits = {
  pollMs: 250,
  retry: { initialMs: 1000, maxMs: 30_000 },
  /**
   * How long to wait before treating a voter's join request as a sign that it lost its disk. The request may be stale:
   * a new leader needs time to learn over gossip which nodes its predecessor already promoted.
   */
  emptyVoterMs: 3000,
  /**
   * Maximum number of join tokens in the leader's `joined` gossip tag, which acknowledges join requests. A member's
   * tags must fit in 512 bytes in total.
   */
  joinedTokensMax: 8,
  /** Maximum number of membership changes in progress or queued. */
  stepsMax: 16,
} as const;

/** Audit log method for each step type. */
const auditMethods = { add: 'AddMember', readd: 'ReplaceMember', remove: 'RemoveMember' } as const;

export interface GossipPool {
  members(): readonly Member[];
  setTags(tags: ReadonlyMap<string, string>): void;
}

/** The values that this node advertises over gossip. */
export interface NodeTags {
  readonly rpcAddress: string;
  /** The client address, if it differs from the RPC address. */
  readonly clientAddress?: string | undefined;
  /** Set while an empty node is requesting to join. Unique to each startup. */
  readonly joinToken: string | undefined;
  /** Whether the node stays a non-voter after joining. */
  readonly nonVoter?: boolean;
  /** The `founding` tag, set while bootstrapping a cluster that has no leader yet. */
  readonly founding?: string | undefined;
  readonly clusterId?: string | undefined;
  readonly memory?: string;
  readonly backupSettings?: string | undefined;
}

export interface ReconcilerOptions {
  readonly id: string;
  readonly tags: NodeTags;
  readonly pool: GossipPool;
  readonly raft: () => RaftStatus;
  readonly membership: Pick<
    MemberChanges,
    'verify' | 'addVerified' | 'promoteCaughtUp' | 'demote' | 'move' | 'remove'
  >;
  readonly pendingVoters: Pick<PendingVoters, 'names' | 'read' | 'remove'>;
  /** How long a server must be down before it is removed. Undefined disables removal. */
  readonly removeDeadAfterMs: number | undefined;
  readonly log: Logger;
  /** Records automatic membership changes. */
  readonly audit: Pick<AuditLog, 'recordNodeAction'>;
}

/**
 * Reconciles the Raft configuration with gossip membership, one change at a time, while this node is the leader. It
 * adds nodes that request to join through a gossip tag, and removes members that left gracefully. Failed members are
 * removed only if `removeDeadAfterMs` is set. Invited nodes stay non-voters until there can be three voters.
 */
export class MembershipReconciler {
  readonly #options: ReconcilerOptions;
  readonly #retries = new Map<string, { readonly at: number; readonly count: number }>();
  readonly #timer: Interval;
  /**
   * When each existing voter was first seen requesting to join again. Only nodes without data request to join, so the
   * voter has probably lost its disk.
   */
  readonly #emptySince = new Map<string, number>();
  readonly #failedSince = new Map<string, number>();
  readonly #inProgress = new Set<string>();
  /** Verified new addresses of relocated servers. */
  readonly #moves = new Map<string, string>();
  #leadingSince: number | undefined;
  #tags: NodeTags;
  /** Removed nodes whose rejoin attempt has already been logged. */
  readonly #warned = new Set<string>();
  #joined: readonly string[] = [];

  /** Serializes configuration changes. */
  readonly #enqueue = serialQueue();

  constructor(options: ReconcilerOptions) {
    this.#options = options;
    this.#tags = options.tags;
    this.#timer = new Interval(() => this.#poll(), limits.pollMs);
  }

  close(): void {
    this.#timer.close();
  }

  #poll(): void {
    const members = this.#members();
    const status = this.#options.raft();
    const now = performance.now();
    this.#updateTags(members, status);
    this.#trackFailures(members, now);
    this.#forgetDeparted(members, status, now);
    if (status.role !== 'leader') {
      this.#emptySince.clear();
      this.#leadingSince = undefined;
      return;
    }
    this.#leadingSince ??= now;
    this.#startSteps(members, now);
    this.#startPendingStep(now);
    if (this.#inProgress.size === 0) this.#removeDead(members, status, now - this.#leadingSince);
  }

  /** Excludes members of other clusters, whose names may collide with ours. */
  #members(): readonly Member[] {
    const { pool, raft } = this.#options;
    const { cluster } = raft();
    return pool.members().filter((member) => !isInOtherCluster(member, cluster?.id));
  }

  #startSteps(members: readonly Member[], now: number): void {
    const isDue = (step: Step): boolean =>
      this.#isIdle(step.id, now) && this.#hasSettled(step, now);
    while (this.#inProgress.size < limits.stepsMax) {
      const step = this.#nextStep(members, isDue);
      if (step === undefined) return;
      void this.#runWithBackoff(step.id, step.type, () => this.#runStep(step, members));
    }
  }

  #nextStep(members: readonly Member[], isDue: (step: Step) => boolean): Step | undefined {
    const {
      id,
      raft,
      pendingVoters: { names: invited },
    } = this.#options;
    const { configuration, expelled } = raft();
    const isAllowed = (step: Step): boolean => {
      // An expulsion cancels the pending promotion, so a name on both lists was invited afterward.
      if (step.type !== 'add' || !expelled?.has(step.id) || invited.includes(step.id)) return true;
      this.#warnOfExpelled(step);
      return false;
    };
    return nextStep(
      members,
      id,
      { ...configuration, invited },
      (step) => isAllowed(step) && isDue(step),
    );
  }

  #startPendingStep(now: number): void {
    const { pendingVoters, raft } = this.#options;
    if (pendingVoters.names.length === 0) return;
    const step = nextPendingStep(pendingVoters.names, this.#members(), raft());
    if (step === undefined || !this.#isIdle(step.id, now)) return;
    void this.#runWithBackoff(step.id, step.type, () =>
      this.#enqueue(() => this.#runPendingSteps()),
    );
  }

  /** Runs the steps back to back, to keep the time with two voters short. */
  async #runPendingSteps(): Promise<void> {
    const { pendingVoters, membership, raft, log, audit } = this.#options;
    for (;;) {
      const step = nextPendingStep(await pendingVoters.read(), this.#members(), raft());
      if (step === undefined) return;
      if (step.type === 'forget') {
        await pendingVoters.remove(step.id);
        continue;
      }
      await membership.promoteCaughtUp(step.id);
      log.info({ member: step.id }, 'invited node promoted to voter');
      audit.recordNodeAction('PromoteMember', { member: step.id, reason: 'invitation' });
    }
  }

  #isIdle(id: string, now: number): boolean {
    return now >= (this.#retries.get(id)?.at ?? 0) && !this.#inProgress.has(id);
  }

  /** Logs a removed node's join request only once, since the node repeats it for as long as it runs. */
  #warnOfExpelled({ id: member, address }: Extract<Step, { type: 'add' }>): void {
    if (this.#warned.has(member)) return;
    this.#warned.add(member);
    const remedy = `mokv member add ${member} ${address}`;
    this.#options.log.warn({ member, remedy }, 'a node that was removed asks to join again');
  }

  #hasSettled({ type, id }: Step, now: number): boolean {
    if (type !== 'readd') return true;
    const since = this.#emptySince.get(id) ?? now;
    this.#emptySince.set(id, since);
    return now - since >= scaleTimeout(limits.emptyVoterMs, this.#options.raft());
  }

  /**
   * Updates this node's gossip tags to complete the join handshake. A node requests to join by advertising a token in
   * its `join` tag, and the leader acknowledges by listing the token in its `joined` tag. The new member then removes
   * its `join` tag, after which the leader removes the token.
   */
  #updateTags(members: readonly Member[], status: RaftStatus): void {
    const { configuration, isBlank, cluster } = status;
    const pendingTokens = joinTokens(members);
    const joined = this.#joined.filter((token) => pendingTokens.has(token));
    const suffrage = isBlank ? undefined : serverOf(configuration, this.#options.id)?.suffrage;
    // A non-voter with no gossip peers cannot have joined through gossip, so an operator must have added it. Treat its
    // join as complete, which leaves the decision to promote it to the operator.
    const isAdded = suffrage !== undefined && members.length === 1;
    const { joinToken, nonVoter, founding, clusterId } = this.#tags;
    // Raft promotes a wiped voter again by itself. If the node is now set to be a non-voter, its request must stand.
    const hasJoined = isAdded || (suffrage === 'voter' && !nonVoter);
    const isDone = joinToken !== undefined && (hasJoined || joinedTokens(members).has(joinToken));
    const isFounded = founding !== undefined && !isBootstrapPending(status);
    const isSame = joined.length === this.#joined.length && cluster?.id === clusterId;
    if (!isDone && !isFounded && isSame) return;
    this.#tags = {
      ...this.#tags,
      joinToken: isDone ? undefined : joinToken,
      founding: isFounded ? undefined : founding,
      clusterId: cluster?.id,
    };
    this.#setTags(joined);
  }

  #setTags(joined: readonly string[]): void {
    this.#joined = joined.slice(-limits.joinedTokensMax);
    this.#options.pool.setTags(buildGossipTags(this.#tags, this.#joined));
  }

  #trackFailures(members: readonly Member[], now: number): void {
    const failed = new Set(
      members.filter(({ status }) => status === 'failed').map(({ name }) => name),
    );
    for (const name of failed) {
      if (!this.#failedSince.has(name)) this.#failedSince.set(name, now);
    }
    for (const name of this.#failedSince.keys()) {
      if (!failed.has(name)) this.#failedSince.delete(name);
    }
  }

  /** Drops what is known about withdrawn join requests, and about nodes that are in neither gossip nor Raft. */
  #forgetDeparted(members: readonly Member[], { configuration }: RaftStatus, now: number): void {
    const hasDeparted = (id: string): boolean =>
      !members.some(({ name }) => name === id) && !serverOf(configuration, id);
    for (const id of this.#emptySince.keys()) {
      if (!members.some((one) => one.name === id && joinTokenOf(one))) this.#emptySince.delete(id);
    }
    for (const byName of [this.#moves, this.#warned]) {
      for (const id of byName.keys()) if (hasDeparted(id)) byName.delete(id);
    }
    // An invited node that has not started yet is in neither, so keep a backoff while its step is being retried.
    for (const [id, { at }] of this.#retries) {
      if (now > at + limits.retry.maxMs && hasDeparted(id)) this.#retries.delete(id);
    }
  }

  #removeDead(members: readonly Member[], status: RaftStatus, leadingMs: number): void {
    const { removeDeadAfterMs: afterMs, membership, log, audit } = this.#options;
    if (afterMs === undefined) return;
    const now = performance.now();
    const failedMs = (id: string): number => now - (this.#failedSince.get(id) ?? now);
    const dead = findDeadServer(members, status, { failedMs, leadingMs }, afterMs);
    if (dead === undefined || !this.#isIdle(dead.id, now)) return;
    const { id: member, reason } = dead;
    void this.#runWithBackoff(member, 'remove', async () => {
      await this.#enqueue(() => membership.remove(member));
      log.warn({ member, silentMs: afterMs, reason }, 'a dead server was removed');
      audit.recordNodeAction('RemoveMember', { member, reason: `dead for ${afterMs / 1000} s` });
    });
  }

  /**
   * Applies one membership change. Identity checks run concurrently, so that an unresponsive member does not delay the
   * others.
   */
  async #runStep(step: Step, members: readonly Member[]): Promise<void> {
    const { log, membership, pendingVoters, raft, audit } = this.#options;
    if (step.type === 'move') return this.#move(step);
    const proved = step.type === 'remove' ? undefined : await membership.verify(step);
    await this.#enqueue(async () => {
      const isInvited = step.type === 'add' && (await pendingVoters.read()).includes(step.id);
      if (!this.#isStillDue(step)) return;
      const wasRecorded = serverOf(raft().configuration, step.id)?.directoryId !== undefined;
      if (step.type === 'remove') await membership.remove(step.id);
      else if (proved !== undefined) await this.#add(proved, step, isInvited);
      this.#emptySince.delete(step.id);
      const member = members.find(({ name }) => name === step.id);
      const token = member && joinTokenOf(member);
      if (token !== undefined) this.#setTags([...this.#joined, token]);
      log.info({ member: step.id, step: step.type }, 'membership follows gossip');
      // A recorded data directory is audited when Raft replaces it (start/identity-handlers.ts).
      if (step.type === 'readd' && wasRecorded) return;
      audit.recordNodeAction(auditMethods[step.type], { member: step.id, reason: 'gossip' });
    });
  }

  async #add(member: VerifiedMember, step: Step & NewMember, isInvited: boolean): Promise<void> {
    const { membership, pendingVoters } = this.#options;
    if (step.type === 'readd') await membership.demote(step.id);
    await membership.addVerified(member, { nonVoter: step.nonVoter || isInvited });
    if (isInvited && step.nonVoter) await pendingVoters.remove(step.id);
  }

  async #move(step: Step & { readonly type: 'move' }): Promise<void> {
    const { id, log, membership, raft, audit } = this.#options;
    if (step.id !== id) await membership.verify(step);
    this.#moves.set(step.id, step.address);
    await this.#enqueue(async () => {
      const dueMoves = new Map([...this.#moves].filter((move) => this.#isStillAt(...move)));
      if (!dueMoves.has(step.id)) return;
      const moves = batchableMoves(dueMoves, raft().configuration);
      if (!moves.has(step.id)) throw addressConflictError(step);
      await membership.move(moves);
      for (const [member, address] of moves) {
        this.#moves.delete(member);
        audit.recordNodeAction('MoveMember', { member, address, reason: 'gossip' });
      }
      log.info({ moved: Object.fromEntries(moves) }, 'the configuration follows those that moved');
    });
  }

  /** Whether a queued step is still needed. Other changes may have made it obsolete. */
  #isStillDue({ id, type }: Step): boolean {
    return this.#dueStep(id)?.type === type;
  }

  #isStillAt(id: string, address: string): boolean {
    const step = this.#dueStep(id);
    return step?.type === 'move' && step.address === address;
  }

  #dueStep(id: string): Step | undefined {
    return this.#nextStep(this.#members(), (step) => step.id === id);
  }

  async #runWithBackoff(
    member: string,
    step: (Step | PendingStep)['type'],
    work: () => Promise<void>,
  ): Promise<void> {
    this.#inProgress.add(member);
    try {
      await work();
      this.#retries.delete(member);
    } catch (error) {
      const count = this.#retries.get(member)?.count ?? 0;
      const delayMs = backoffMs(limits.retry, count);
      this.#retries.set(member, { at: performance.now() + delayMs, count: count + 1 });
      const facts = { member, step, reason: messageOf(error), delayMs };
      this.#options.log.warn(facts, 'membership does not follow gossip yet');
    }
    this.#inProgress.delete(member);
  }
}

function addressConflictError({ id, address }: Step & { readonly type: 'move' }): MokvError {
  const message = `${id} moved to ${address}, which the configuration still assigns to another server`;
  return new MokvError('CONDITION_FAILED', message);
}

/** Builds this node's gossip tags. */
export function buildGossipTags(
  {
    rpcAddress,
    clientAddress,
    joinToken,
    nonVoter,
    founding,
    clusterId,
    memory,
    backupSettings,
  }: NodeTags,
  joined: readonly string[],
): ReadonlyMap<string, string> {
  const tags = new Map<string, string>([
    [gossipTags.rpcAddress, rpcAddress],
    [gossipTags.version, version],
  ]);
  if (commit !== '') tags.set(gossipTags.commit, commit);
  if (clientAddress !== undefined) tags.set(gossipTags.clientAddress, clientAddress);
  const join = nonVoter ? gossipTags.joinNonVoter : gossipTags.join;
  if (joinToken !== undefined) tags.set(join, joinToken);
  if (founding !== undefined) tags.set(gossipTags.founding, founding);
  if (clusterId !== undefined) tags.set(gossipTags.cluster, clusterId);
  if (memory !== undefined) tags.set(gossipTags.memory, memory);
  if (backupSettings !== undefined) tags.set(gossipTags.backupSettings, backupSettings);
  if (joined.length > 0) tags.set(gossipTags.joined, joined.join(','));
  return tags;
}
