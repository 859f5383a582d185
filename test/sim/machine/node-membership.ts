import { setTimeout as delay } from 'node:timers/promises';
import type { TrustChange } from '../../../src/node/kv/trust.ts';
import type { Admission } from '../../../src/node/membership/admission.ts';
import { foundingTagOf, startBootstrap } from '../../../src/node/membership/bootstrap.ts';
import { MemberChanges } from '../../../src/node/membership/member-changes.ts';
import { buildGossipTags } from '../../../src/node/membership/own-tags.ts';
import { MembershipReconciler } from '../../../src/node/membership/reconciler.ts';
import { SeenCluster } from '../../../src/node/membership/seen-cluster.ts';
import type { Readiness } from '../../../src/node/observability/readiness.ts';
import type { ProbedPeer } from '../../../src/node/replica/transport/probe-peer.ts';
import { Interval } from '../../../src/node/runtime/interval.ts';
import type { AccessState } from '../../../src/node/server/administration/subject-changes.ts';
import { Administration } from '../../../src/node/start/administration.ts';
import type { NodeParts } from '../../../src/node/start/node-parts.ts';
import { clusterVersions } from '../../../src/shared/cluster/cluster-identity.ts';
import { MokvError } from '../../../src/shared/errors.ts';
import { type HostPort, parseHostPort } from '../../../src/shared/net/host-port.ts';
import type { MarkName } from '../marks.ts';
import { Pool } from '../network/pool.ts';
import type { RunningProcess, SimMembership, World } from '../world.ts';
import { dataDir, directoryIdOf, seenClusterIdOf } from './data-directory.ts';

const limits = { admissionPollMs: 250 } as const;

const silentLog = {
  debug() {},
  info() {},
  warn() {},
  error() {},
  isLevelEnabled: () => false,
};

/** The coverage mark for each audit record of an automatic change. */
const marksOfActions: Readonly<Record<string, MarkName>> = {
  AddMember: 'nodeJoined',
  PromoteMember: 'invitedNodePromoted',
  MoveMember: 'serverMoveNoted',
  RemoveMember: 'nodeRemovedAutomatically',
  ReplaceMember: 'directoryReplaced',
};

/**
 * The production code that decides who votes, wired as in src/node/start: bootstrap, admission, the reconciler and the
 * operator's commands. Only gossip and the probe of a new member are models.
 */
export class NodeMembership implements SimMembership {
  readonly changes: MemberChanges;
  readonly administration: Administration;
  readonly pool: Pool;
  readonly seenCluster: SeenCluster;
  readonly #process: RunningProcess;
  readonly #world: World;

  /** Must be called inside the process's simulated system. */
  constructor(process: RunningProcess, readiness: Readiness, admission: Admission, world: World) {
    this.#process = process;
    this.#world = world;
    const { machine, replica, node } = process;
    const { id, address, setup } = machine;
    const { profile, gossip, marks } = world;
    const raft = () => replica.status();
    const members = () => this.pool.members();
    const rpc = parseHostPort(address) as HostPort;
    const config = {
      ...setup,
      // A version without cluster IDs has no `founders`.
      founders: process.clusterVersion > clusterVersions.first ? setup.founders : [],
      nodeName: id,
      statefulSet: undefined,
      advertised: { rpc, gossip: rpc, clients: rpc },
      electionTimeoutMs: profile.settings.electionTimeoutMs,
    };
    const status = raft();
    const seenCluster = new SeenCluster(dataDir, seenClusterIdOf(machine.root));
    this.seenCluster = seenCluster;
    const tags = {
      rpcAddress: address,
      joinToken: status.isBlank ? `${id}@${world.scheduler.now}` : undefined,
      nonVoter: setup.nonVoter,
      founding: () => foundingTagOf({ config, replica, seenCluster }),
      clusterId: status.cluster?.id,
      memory: admission.exemption ?? 'ample',
    };
    this.pool = new Pool(id, buildGossipTags(tags, []));
    gossip.join(process, this.pool);
    this.changes = new MemberChanges(replica, (peer) => this.#probe(peer), members);
    const { pendingVoters } = this.changes;
    pendingVoters.writer = {
      commit: async (_, decide) => {
        const decision = decide({ subjects: replica.summary.subjects } as AccessState);
        await this.commitTrust(decision.trust ?? {});
        return decision;
      },
    };
    new MembershipReconciler({
      id,
      tags,
      pool: this.pool,
      raft,
      membership: this.changes,
      pendingVoters,
      removeDeadAfterMs: profile.removeDeadAfterMs,
      log: silentLog,
      audit: { recordNodeAction: (method) => marks.hit(marksOfActions[method] as MarkName) },
    });
    new Interval(() => {
      admission.update(replica, node.quota);
      this.pool.setTag('memory', admission.exemption ?? 'ample');
    }, limits.admissionPollMs);
    startBootstrap({ config, hasNewIdentity: true, replica, seenCluster, members, log: silentLog });
    const journal = { record() {} };
    const parts = { config, journal, readiness, replica, membership: this.changes };
    this.administration = new Administration(parts as unknown as NodeParts);
  }

  commitTrust(trust: TrustChange): Promise<void> {
    const { replica } = this.#process;
    const { version } = replica.summary.subjects;
    const change = { version, name: '', subject: undefined, loginKey: '', trust };
    return new Promise((resolve, reject) =>
      replica.propose({ type: 'setSubject', ...change }, (error, outcome) => {
        this.#world.scheduler.expectMicrotasks();
        if (outcome?.type === 'done') resolve();
        else reject(error ?? new MokvError('UNAVAILABLE', 'a concurrent change'));
      }),
    );
  }

  async #probe({ id, address }: { id: string; address: string }): Promise<ProbedPeer> {
    const { network, machineAt } = this.#world;
    await delay(2 * network.latencyMs());
    const machine = machineAt(address);
    const peer = machine?.id === id ? machine.process : undefined;
    if (peer === undefined || !network.canAsk(this.#process.machine, peer))
      throw new MokvError('UNAVAILABLE', 'the peer did not respond');
    const { isBlank, cluster } = peer.replica.status();
    return {
      speaksMokv: true,
      clusterId: cluster?.id,
      clusterVersion: peer.clusterVersion,
      directoryId: isBlank || !peer.hasDirectoryId ? undefined : directoryIdOf(peer.machine.root),
    };
  }
}
