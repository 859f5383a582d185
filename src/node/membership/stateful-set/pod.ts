import { setTimeout as delay } from 'node:timers/promises';
import { scaleTimeout } from '../../../shared/cluster/election-timeout.ts';
import { messageOf } from '../../../shared/errors.ts';
import type { GossipEvent } from '../../gossip/core/output.ts';
import type { GossipNode } from '../../gossip/gossip-node.ts';
import { isVoter, serverOf, votersOf } from '../../raft/membership/configuration.ts';
import type { RaftStatus } from '../../raft/status.ts';
import type { Logger } from '../../runtime/logger.ts';
import { poll } from '../../runtime/poll.ts';
import type { AuditLog } from '../../security/audit/audit-log.ts';
import { internal } from '../../server/actor.ts';
import type { MemberChanges } from '../member-changes.ts';
import { missingFounders, type ScalingStep, scalingSteps } from './scaling-steps.ts';
import { isSurplus, ordinalOf, type ReadScale, type Scale } from './stateful-set.ts';
import { StopPermits } from './stop-permits.ts';

const limits = {
  pollMs: 250,
  /** How often the leader reads the StatefulSet when idle. */
  readMs: 2000,
  /** Retry delay after a failed scaling step. */
  retryMs: 2000,
  /** How often a terminating pod asks the leader for permission to stop. */
  queryIntervalMs: 500,
  /** How long to wait for the leader's response to a stop request. */
  queryTimeoutMs: 2000,
  /**
   * After this long without a leader, a terminating pod assumes that quorum is already lost, and stops without the
   * leader's permission.
   */
  leaderlessMs: 10_000,
  /**
   * Pods wait for permission to stop only in clusters with at least this many voters. A smaller cluster loses quorum
   * whenever a voter stops.
   */
  votersMin: 3,
} as const;

/** Gossip query that asks the leader for permission to stop. The response is `granted` or the reason for denial. */
const stopQuery = { name: 'mokv-may-stop', granted: 'yes' } as const;

export interface PodOptions {
  readonly id: string;
  readonly statefulSet: string;
  readonly readScale: ReadScale;
  readonly raft: () => RaftStatus;
  readonly pool: Pick<GossipNode, 'members' | 'forceLeave' | 'query' | 'respond'>;
  readonly membership: Pick<MemberChanges, 'add' | 'remove' | 'transferLeadership'>;
  /** Bootstraps a single-node cluster. */
  bootstrap(): void;
  /** Leaves the gossip pool. */
  leave(): Promise<void>;
  readonly log: Logger;
  readonly audit: Pick<AuditLog, 'recordNodeAction'>;
}

/**
 * Manages a StatefulSet pod without a Kubernetes operator: the first pod bootstraps the cluster, the leader keeps
 * membership in sync with the replica count, and a pod stops only when that is safe for the quorum.
 *
 * The leader reads the replica count because a preStop hook does not run for a pod that is down, which would remain a
 * voter after a scale-down.
 */
export class Pod {
  readonly #options: PodOptions;
  readonly #permits = new StopPermits();
  /** Members whose scaling step is in progress or waiting to be retried. */
  readonly #busy = new Set<string>();
  /** ID of the latest gossip query asking the leader for permission to stop. */
  #queryId: number | undefined;
  #response: string | undefined;
  #scale: Scale | undefined;
  #readAt = Number.NEGATIVE_INFINITY;
  #loggedWait: string | undefined;
  #isClosed = false;

  constructor(options: PodOptions) {
    this.#options = options;
  }

  /** Runs the pod's control loop until `close` is called. */
  async run(): Promise<void> {
    const { id, statefulSet, raft } = this.#options;
    while (!this.#isClosed) {
      const status = raft();
      this.#permits.observe(status, performance.now());
      if (status.role === 'leader') await this.#reconcileScale();
      else if (status.term === 0 && ordinalOf(id, statefulSet) === 0)
        await this.#bootstrapWhenReady();
      await delay(limits.pollMs, undefined, { ref: false });
    }
  }

  close(): void {
    this.#isClosed = true;
  }

  /** Must be called for every gossip event. */
  onEvent(event: GossipEvent): void {
    const { raft, pool } = this.#options;
    if (event.type === 'queryResponse' && event.id === this.#queryId) {
      this.#response = Buffer.from(event.payload).toString();
    } else if (event.type === 'query' && event.name === stopQuery.name) {
      if (raft().role !== 'leader' || event.sourceNode === this.#options.id) return;
      pool.respond(event.queryId, Buffer.from(this.#handleStopRequest(event.sourceNode)));
    }
  }

  /**
   * Resolves once this node is safe to stop or has failed. It keeps serving until then. Has no timeout, because the
   * kubelet enforces the pod's grace period.
   */
  async awaitSafeToStop(hasFailed: () => boolean): Promise<void> {
    const { id, readScale, raft, leave } = this.#options;
    let leaderSeenAt = performance.now();
    while (!hasFailed()) {
      const scale = await readScale();
      if (scale?.replicas === 0) return;
      const status = raft();
      if (status.leader !== undefined) leaderSeenAt = performance.now();
      const isLeaderless =
        performance.now() - leaderSeenAt > scaleTimeout(limits.leaderlessMs, status);
      const isScaledAway = scale !== undefined && isSurplus(id, scale);
      if (isScaledAway && this.#mayLeave(status)) return leave();
      if (!isScaledAway && (isLeaderless || (await this.#mayStop(status)))) return;
      await delay(limits.queryIntervalMs);
    }
  }

  #mayLeave(status: RaftStatus): boolean {
    if (!isNeededForQuorum(this.#options.id, status)) return true;
    this.#logWait({}, 'scaled away: waits to be removed from the cluster');
    return false;
  }

  async #mayStop({ role, configuration }: RaftStatus): Promise<boolean> {
    const { id } = this.#options;
    const canBeSpared = votersOf(configuration).length >= limits.votersMin;
    if (!isVoter(configuration, id) || !canBeSpared) return true;
    const answer = role === 'leader' ? this.#handleStopRequest(id) : await this.#askLeader();
    if (answer === stopQuery.granted) return true;
    if (answer !== undefined) this.#logWait({ reason: answer }, 'waits for its turn to stop');
    return false;
  }

  /** Asks the leader for permission to stop. Discards any earlier response, because permission expires. */
  #askLeader(): Promise<string | undefined> {
    this.#response = undefined;
    this.#queryId = this.#options.pool.query({ name: stopQuery.name, payload: new Uint8Array() });
    return poll(scaleTimeout(limits.queryTimeoutMs, this.#options.raft()), () => this.#response);
  }

  #handleStopRequest(id: string): string {
    const { ok, reason } = this.#permits.request(id, this.#options.raft(), performance.now());
    return ok ? stopQuery.granted : reason;
  }

  async #bootstrapWhenReady(): Promise<void> {
    const { id, pool, bootstrap } = this.#options;
    const missing = await this.#decide(
      (scale) => missingFounders({ self: id, members: pool.members() }, scale),
      (pods) => pods?.length === 0,
    );
    if (missing?.length === 0) bootstrap();
    else if (missing !== undefined)
      this.#logWait({ missing }, 'waits for all pods to found the cluster');
  }

  async #reconcileScale(): Promise<void> {
    const { id: self, raft, pool } = this.#options;
    const step = await this.#decide(
      (scale) => {
        const status = raft();
        const stopping = this.#permits.stopping(status, performance.now());
        if (stopping === undefined) return undefined;
        const steps = scalingSteps({ self, status, members: pool.members(), stopping }, scale);
        return steps.find(({ id }) => !this.#busy.has(id));
      },
      (due) => due !== undefined,
    );
    if (step !== undefined) void this.#runStep(step);
  }

  /**
   * Calls `decide` with the cached replica count. If the decision requires an action, re-reads the StatefulSet and
   * calls `decide` again to confirm it.
   */
  async #decide<Decision>(
    decide: (scale: Scale) => Decision,
    isAction: (decision: Decision) => boolean,
  ): Promise<Decision | undefined> {
    const isOld = performance.now() - this.#readAt > limits.readMs;
    if (isOld || (this.#scale !== undefined && isAction(decide(this.#scale)))) {
      this.#scale = await this.#options.readScale();
      this.#readAt = performance.now();
    }
    return this.#scale === undefined || this.#isClosed ? undefined : decide(this.#scale);
  }

  async #runStep(step: ScalingStep): Promise<void> {
    const { log } = this.#options;
    const facts = { member: step.id, step: step.type };
    this.#busy.add(step.id);
    try {
      await this.#applyStep(step);
      log.info(facts, 'membership follows the StatefulSet');
    } catch (error) {
      log.warn(
        { ...facts, reason: messageOf(error) },
        'membership does not follow the StatefulSet yet',
      );
      await delay(limits.retryMs, undefined, { ref: false });
    }
    this.#busy.delete(step.id);
  }

  async #applyStep(step: ScalingStep): Promise<void> {
    const { membership, pool, audit } = this.#options;
    switch (step.type) {
      case 'add':
        await membership.add(internal, { id: step.id, address: step.address, nonVoter: false });
        return audit.recordNodeAction('AddMember', { member: step.id, reason: 'scaled up' });
      case 'remove':
        await membership.remove(internal, step.id);
        return audit.recordNodeAction('RemoveMember', { member: step.id, reason: 'scaled down' });
      case 'handOver':
        return void (await membership.transferLeadership(internal, undefined));
      case 'forget':
        return pool.forceLeave(step.id, true);
    }
  }

  /** Logs why the pod is waiting, unless the reason is unchanged. */
  #logWait(facts: object, message: string): void {
    const wait = JSON.stringify([facts, message]);
    if (wait !== this.#loggedWait) this.#options.log.info(facts, message);
    this.#loggedWait = wait;
  }
}

/**
 * Whether the cluster may need this node for quorum, now or after a pending promotion. If so, a scaled-down pod waits
 * to be removed from the cluster before it stops.
 *
 * With no known leader, this is true only for a voter that has data. Such a voter starts elections, and the responses
 * reveal whether it was already removed. Other nodes never start elections, so they could wait forever.
 */
function isNeededForQuorum(id: string, status: RaftStatus): boolean {
  const { configuration, configurationIndex, commitIndex, leader, isBlank, isRemoved } = status;
  if (isRemoved) return false;
  if (leader === undefined) return !isBlank && isVoter(configuration, id);
  return serverOf(configuration, id) !== undefined || configurationIndex > commitIndex;
}
