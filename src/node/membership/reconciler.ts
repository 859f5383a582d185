import { backoffMs } from '../../shared/async/backoff.ts';
import { messageOf } from '../../shared/errors.ts';
import { sh } from '../../shared/text/hint.ts';
import type { Member } from '../gossip/core/output.ts';
import { serverOf } from '../raft/membership/configuration.ts';
import type { RaftStatus } from '../raft/status.ts';
import { Interval } from '../runtime/interval.ts';
import type { Logger } from '../runtime/logger.ts';
import type { AuditLog } from '../security/audit/audit-log.ts';
import { internal } from '../server/actor.ts';
import type { MemberChanges, VerifiedMember } from './member-changes.ts';
import { isInOtherCluster, joinTokenOf } from './member-tags.ts';
import { type GossipPool, type NodeTags, OwnTags } from './own-tags.ts';
import type { PendingVoters } from './pending-voters.ts';
import { type ClusterView, membersToPrune, nextStep, type Step } from './planner.ts';

const limits = {
  pollMs: 250,
  /** One step usually leads to another, so the leader polls faster for a while after each. */
  busy: { pollMs: 25, forMs: 1000 },
  retry: { initialMs: 1000, maxMs: 30_000 },
  /** How long a proof of identity stays valid. */
  verifiedMs: 15_000,
  /** Maximum number of steps in progress. */
  stepsMax: 16,
} as const;

const auditMethods: Partial<Record<Step['type'], string>> = {
  add: 'AddMember',
  remove: 'RemoveMember',
};

export interface ReconcilerOptions {
  readonly id: string;
  readonly tags: NodeTags;
  readonly pool: GossipPool & { prune(name: string): void };
  readonly raft: () => RaftStatus;
  readonly membership: Pick<MemberChanges, 'verify' | 'changeNow'>;
  readonly pendingVoters: Pick<PendingVoters, 'names' | 'remove'>;
  readonly removeDeadAfterMs: number | undefined;
  readonly log: Logger;
  /** Records automatic membership changes. */
  readonly audit: Pick<AuditLog, 'recordNodeAction'>;
}

/** What the leader remembers about a member, until the member's gossip status or join request changes. */
interface Observation {
  readonly state: string;
  readonly since: number;
  isRefused?: boolean;
}

/** Carries out the planner's steps while this node is the leader, and retries those that fail. */
export class MembershipReconciler {
  readonly #options: ReconcilerOptions;
  readonly #tags: OwnTags;
  readonly #timer: Interval;
  #observations = new Map<string, Observation>();
  readonly #verified = new Map<string, VerifiedMember & { readonly at: number }>();
  /** Keyed by `keyOf`, so that a probe that hangs or fails does not delay the member's other steps. */
  readonly #retries = new Map<string, { readonly at: number; readonly count: number }>();
  readonly #inProgress = new Set<string>();
  #busyUntil = 0;

  constructor(options: ReconcilerOptions) {
    this.#options = options;
    this.#tags = new OwnTags(options);
    this.#timer = new Interval(() => this.#poll(), limits.pollMs);
  }

  close(): void {
    this.#timer.close();
  }

  #poll(): void {
    const { pool, raft, pendingVoters } = this.#options;
    const status = raft();
    // Names in other clusters may collide with ours.
    const members = pool.members().filter((one) => !isInOtherCluster(one, status.cluster?.id));
    const now = performance.now();
    this.#tags.update(members, status);
    for (const id of membersToPrune({ status, members, invited: pendingVoters.names }))
      pool.prune(id);
    this.#observe(status.role === 'leader' ? members : [], now);
    while (status.role === 'leader' && this.#inProgress.size < limits.stepsMax) {
      const step = nextStep(this.#view(members, now), (one) => this.#isDue(one, now));
      if (step === undefined) break;
      void this.#runWithBackoff(step);
    }
    this.#timer.setPeriod(now < this.#busyUntil ? limits.busy.pollMs : limits.pollMs);
  }

  #view(members: readonly Member[], now: number): ClusterView {
    const { raft, pendingVoters, removeDeadAfterMs } = this.#options;
    return {
      status: raft(),
      members,
      invited: pendingVoters.names,
      verified: this.#verified,
      unchangedMs: (id) => now - (this.#observations.get(id)?.since ?? now),
      removeDeadAfterMs,
    };
  }

  #observe(members: readonly Member[], now: number): void {
    const before = this.#observations;
    this.#observations = new Map();
    for (const member of members) {
      const state = `${member.status} ${joinTokenOf(member)}`;
      const known = before.get(member.name);
      this.#observations.set(member.name, known?.state === state ? known : { state, since: now });
    }
    for (const [id, { at }] of this.#verified) {
      const since = this.#observations.get(id)?.since ?? Number.POSITIVE_INFINITY;
      if (at < since || now - at > limits.verifiedMs) this.#verified.delete(id);
    }
    for (const [key, { at }] of this.#retries)
      if (now > at + limits.retry.maxMs) this.#retries.delete(key);
  }

  #isDue(step: Step, now: number): boolean {
    // A removed node repeats its request for as long as it runs, so it is reported only once.
    if (step.type === 'refuse' && this.#observations.get(step.id)?.isRefused) return false;
    const key = keyOf(step);
    return now >= (this.#retries.get(key)?.at ?? 0) && !this.#inProgress.has(key);
  }

  async #runWithBackoff(step: Step): Promise<void> {
    const key = keyOf(step);
    this.#inProgress.add(key);
    this.#busyUntil = performance.now() + limits.busy.forMs;
    try {
      await this.#run(step);
      this.#retries.delete(key);
    } catch (error) {
      const count = this.#retries.get(key)?.count ?? 0;
      const delayMs = backoffMs(limits.retry, count);
      this.#retries.set(key, { at: performance.now() + delayMs, count: count + 1 });
      const type = step.type === 'verify' ? step.before : step.type;
      const facts = { member: step.id, step: type, reason: messageOf(error), delayMs };
      this.#options.log.warn(facts, 'membership does not follow gossip yet');
    }
    this.#inProgress.delete(key);
  }

  async #run(step: Step): Promise<void> {
    const { membership, pendingVoters, raft } = this.#options;
    const { id } = step;
    switch (step.type) {
      case 'verify':
        this.#verified.set(id, { ...(await membership.verify(step)), at: performance.now() });
        return;
      case 'acknowledge':
        return this.#tags.acknowledge(step.token);
      case 'forget':
        return void (await pendingVoters.remove(internal, id));
      case 'refuse':
        return this.#refuse(step);
      default: {
        const hasDirectory = serverOf(raft().configuration, id)?.directoryId !== undefined;
        const member = step.type === 'add' ? this.#verified.get(id) : undefined;
        if (await membership.changeNow(internal, step.change, member))
          this.#report(step, hasDirectory);
      }
    }
  }

  #refuse({ id: member, address }: Extract<Step, { type: 'refuse' }>): void {
    const observation = this.#observations.get(member);
    if (observation !== undefined) observation.isRefused = true;
    const remedy = String(sh`mokv member add ${member} ${address}`);
    this.#options.log.warn({ member, remedy }, 'a node that was removed asks to join again');
  }

  #report(step: Extract<Step, { change: unknown }>, hadDirectory: boolean): void {
    const { log, audit, removeDeadAfterMs: silentMs = 0 } = this.#options;
    const { id: member, type, change } = step;
    const record = (method: string, reason = 'gossip'): void =>
      audit.recordNodeAction(method, { member, reason });
    if (step.type === 'removeDead') {
      log.warn({ member, silentMs, reason: step.reason }, 'a dead server was removed');
      record('RemoveMember', `dead for ${silentMs / 1000} s`);
    } else if (change.type === 'moveServers') {
      const moved = Object.fromEntries(change.addresses);
      log.info({ moved }, 'the configuration follows those that moved');
      for (const [id, address] of change.addresses)
        audit.recordNodeAction('MoveMember', { member: id, address, reason: 'gossip' });
    } else if (type === 'promoteInvited') {
      log.info({ member }, 'invited node promoted to voter');
      record('PromoteMember', 'invitation');
    } else if (type !== 'record') {
      log.info({ member, step: type }, 'membership follows gossip');
      // A replacement is audited once: when its directory is recorded or, if the member had none, when it is demoted.
      const method = type === 'readd' && !hadDirectory ? 'ReplaceMember' : auditMethods[type];
      if (method !== undefined) record(method);
    } else if (hadDirectory) {
      log.info({ member }, 'a member has a new data directory');
      record('ReplaceMember', 'new data directory');
    }
  }
}

function keyOf({ type, id }: Step): string {
  return `${type} ${id}`;
}
