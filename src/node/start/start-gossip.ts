import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { scaled } from '../../shared/election-timeout.ts';
import { MokvError } from '../../shared/errors.ts';
import { formatHostPort, isEveryAddress, isLoopback } from '../../shared/host-port.ts';
import type { Logger } from '../../shared/logger.ts';
import type { Shutdown } from '../../shared/shutdown.ts';
import type { AuditLog } from '../audit/audit-log.ts';
import type { NodeConfig } from '../config/node-config.ts';
import type { GossipEvent } from '../gossip/core/output.ts';
import { type GossipNode, startGossipNode } from '../gossip/gossip-node.ts';
import { readKeyFile } from '../gossip/key-file.ts';
import {
  bootstrapWith,
  foundersTag,
  isBootstrapPending,
  startBootstrap,
} from '../membership/bootstrap.ts';
import { watchForDuplicate } from '../membership/duplicate-node.ts';
import type { GossipAccess } from '../membership/gossip-access.ts';
import type { Membership } from '../membership/membership.ts';
import { MembershipReconciler, tagsOf } from '../membership/reconciler.ts';
import { reconnectPool } from '../membership/reconnect-pool.ts';
import { Pod } from '../membership/stateful-set/pod.ts';
import { scaleReader } from '../membership/stateful-set/stateful-set.ts';
import type { Journal, JournalType } from '../observability/journal.ts';
import { serverOf } from '../raft/membership/configuration.ts';
import type { Replica } from '../replica/replica.ts';
import type { PoolChange } from '../server/administration/gossip-service.ts';
import type { RaftTransport } from '../transport/raft-transport.ts';

const limits = {
  /** How long a leaving node waits until the leader has removed it from the configuration. */
  removalMs: 5000,
  pollMs: 50,
  joinTokenBytes: 6,
} as const;

export interface StartGossipOptions {
  readonly config: NodeConfig;
  readonly log: Logger;
  readonly journal: Journal;
  readonly audit: AuditLog;
  /** The certificates of this node are new, so that no cluster can have it as a member. */
  readonly isUnknown: boolean;
  readonly replica: Replica;
  readonly transport: RaftTransport;
  readonly membership: Membership;
  /** The pool for the gRPC services. */
  readonly access: GossipAccess;
  onFailure(error: unknown): void;
}

/**
 * Joins the gossip pool and starts what depends on it: the membership that the leader derives from the pool, the search
 * for a duplicate of this node, and the bootstrap of a new cluster. Resolves with the pod if the node is one of a
 * StatefulSet.
 */
export async function startGossip(
  shutdown: Shutdown,
  options: StartGossipOptions,
): Promise<Pod | undefined> {
  const { config, log, journal, audit, replica, membership, access, onFailure } = options;
  const id = config.nodeName;
  logAdvertised(config, log);
  const rpcAddress = formatHostPort(config.advertised.rpc);
  const clientAddress = formatHostPort(config.advertised.clients);
  const raft = () => replica.status();
  const status = raft();
  const isFounder = config.founders.includes(id);
  const joinToken = status.isBlank ? randomBytes(limits.joinTokenBytes).toString('hex') : undefined;
  const tags = {
    clientAddress: clientAddress === rpcAddress ? undefined : clientAddress,
    ...{ rpcAddress, joinToken, nonVoter: config.nonVoter },
    founding: isFounder && isBootstrapPending(status) ? foundersTag(config.founders) : undefined,
    clusterId: status.cluster?.id,
  };
  let pod: Pod | undefined;
  const pool = await startGossipNode({
    bindAddress: config.bindAddress,
    advertisedAddress: config.advertised.gossip,
    name: id,
    tags: tagsOf(tags, []),
    keyFile: config.gossipKeyFile,
    seeds: config.startJoinAddresses,
    probeIntervalMs: config.electionTimeoutMs,
    snapshotFile: join(config.dataDir, 'gossip.snapshot'),
    log,
    onEvent: (event) => {
      access.onEvent(event);
      pod?.onEvent(event);
      stopOnLostName(event, id, onFailure);
    },
    onFailure,
  });
  shutdown.addWriter(() => pool.stop());
  const following = new MembershipReconciler({
    ...{ id, tags, pool, raft, membership, log, audit },
    removeDeadAfterMs: config.removeDeadAfterMs,
  });
  shutdown.add(() => following.close());
  shutdown.add(reconnectPool({ ...options, id, raft, pool }));
  access.open({ pool, leave: () => leave(pool, options) });
  shutdown.add(() => access.close());
  access.subscribe({
    changed: (change) => recordPoolChange(journal, change),
    ended: () => undefined,
  });
  if (config.leaveOnTerminate) shutdown.add(() => access.leave());
  shutdown.add(watchForDuplicate({ ...options, id, address: rpcAddress }));
  shutdown.add(startBootstrap({ ...options, members: () => pool.members() }));
  pod = await startPod(shutdown, pool, options);
  return pod;
}

async function startPod(
  shutdown: Shutdown,
  pool: GossipNode,
  options: StartGossipOptions,
): Promise<Pod | undefined> {
  const { config, log, audit, replica, membership, access, onFailure } = options;
  const { nodeName: id, statefulSet } = config;
  if (statefulSet === undefined) return undefined;
  // Other nodes need no HTTPS client.
  const { inClusterApi } = await import('../../shared/kubernetes-api.ts');
  const pod = new Pod({
    ...{ id, statefulSet, pool, membership, log, audit },
    readScale: scaleReader(inClusterApi(), statefulSet, log),
    raft: () => replica.status(),
    found: () => bootstrapWith([id], { ...options, members: () => pool.members() }),
    leave: () => access.withdraw(),
  });
  pod.run().catch(onFailure);
  shutdown.add(() => pod.close());
  return pod;
}

/** Checks the gossip key before a cluster is bootstrapped: without it an encrypted node could not gossip. */
export async function checkGossipKey({ gossipKeyFile }: NodeConfig): Promise<void> {
  if (gossipKeyFile === undefined) return;
  try {
    await readKeyFile(gossipKeyFile);
  } catch (error) {
    throw withKeyHint(error);
  }
}

function withKeyHint(error: unknown): unknown {
  if (!(error instanceof MokvError) || error.hint !== undefined) return error;
  return new MokvError(error.code, `gossip key: ${error.message}`, {
    hint: 'copy the key file of another member; the first member of all has one made by: mokv cert init; among members that gossip in plain text, start with --insecure-gossip',
    cause: error,
  });
}

/**
 * Leaves for good. The node hands leadership over and leaves the pool. The leader notices that and removes it from the
 * configuration, unless that would cost the quorum.
 */
async function leave(
  pool: GossipNode,
  { config, log, replica, membership }: StartGossipOptions,
): Promise<void> {
  const { role, configuration } = replica.status();
  const isAlone = configuration.servers.length < 2;
  if (role === 'leader' && !isAlone) await membership.transferLeadership(undefined);
  await pool.leave();
  if (isAlone) return;
  const isMember = () => serverOf(replica.status().configuration, config.nodeName) !== undefined;
  const deadline = performance.now() + scaled(limits.removalMs, replica.settings);
  while (isMember() && performance.now() < deadline) await delay(limits.pollMs);
  if (isMember()) log.warn({}, 'left the pool, but the cluster still counts on this node');
}

/** The majority of the pool has given the name of this node to another one (serf-wire §6.7). */
function stopOnLostName(event: GossipEvent, id: string, onFailure: (error: unknown) => void): void {
  if (event.type !== 'nameLost') return;
  onFailure(
    new MokvError('CONFIG', `another node of the pool is named ${id}`, {
      hint: 'stop whichever is the copy; a further node needs a --node-name and a --data-dir of its own',
    }),
  );
}

/** A node that listens at every address has to choose one that the others can reach. */
function logAdvertised(
  { bindAddress, advertised }: Pick<NodeConfig, 'bindAddress' | 'advertised'>,
  log: Logger,
): void {
  if (!isEveryAddress(bindAddress.host)) return;
  const { gossip, rpc, clients } = advertised;
  const facts = {
    gossip: formatHostPort(gossip),
    rpc: formatHostPort(rpc),
    clients: formatHostPort(clients),
  };
  if (isLoopback(gossip.host)) {
    log.warn(facts, 'only this machine can reach the node: advertise-addr names another address');
  } else log.info(facts, 'listens at every address, and tells the others these');
}

/** Writes to the journal which members join the pool, fail or leave. */
function recordPoolChange(journal: Journal, change: PoolChange): void {
  const type = typeOf(change);
  if (type === undefined || change.type === 'user') return;
  const { name, address } = change.member;
  journal.record({ type, text: `${name} ${verbOf[type]}`, fields: { node: name, address } });
}

type MemberType = Extract<JournalType, 'member-join' | 'member-failed' | 'member-left'>;

const verbOf: Readonly<Record<MemberType, string>> = {
  'member-join': 'joined the pool',
  'member-failed': 'failed: no member could reach it',
  'member-left': 'left the pool',
};

function typeOf({ type }: PoolChange): MemberType | undefined {
  switch (type) {
    case 'join':
      return 'member-join';
    case 'failed':
      return 'member-failed';
    case 'leave':
    case 'reap':
      return 'member-left';
    case 'update':
    case 'user':
      return undefined;
  }
}
