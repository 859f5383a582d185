import type { ClusterEvent } from '../../shared/events/cluster-event.ts';
import { encodeEvent } from '../../shared/events/event-codec.ts';
import type { Store } from '../kv/store.ts';
import {
  type Configuration,
  isVoter,
  type Server,
  serverOf,
} from '../raft/membership/configuration.ts';
import type { DirectoryRecord } from '../raft/messages.ts';
import type { ReplicaEvent, ReplicaObserver } from '../replica/ports.ts';
import type { Logger } from '../runtime/logger.ts';
import type { Journal } from './journal.ts';
import type { ElectionCause, Metrics } from './metrics.ts';

const limits = {
  /** Synced writes slower than this are recorded in the journal, at most once per `slowWriteIntervalMs`. */
  slowWriteMs: 250,
  slowWriteIntervalMs: 1000,
} as const;

export interface ReplicaObserverOptions {
  readonly nodeId: string;
  readonly log: Logger;
  readonly metrics: Metrics;
  readonly journal: Journal;
  readonly changes: Pick<ReplicaObserver, 'changed' | 'storeReplaced'> & {
    applied(store: Store): void;
  };
  onApplied(store: Store): void;
  onLeaderKnown(): void;
  /** Called when this node is a single-node cluster but another cluster's leader lists it as a member. */
  onClaimed(event: ForeignCluster): void;
  /** Called when another data directory has replaced this node's. */
  onReplaced(by: DirectoryRecord): void;
}

type EventOf<Type> = Extract<ReplicaEvent, { readonly type: Type }>;

export type ForeignCluster = EventOf<'foreignCluster'>;

/** Forwards replica notifications to the log, metrics, journal and change feed. */
export function createReplicaObserver(options: ReplicaObserverOptions): ReplicaObserver {
  const { nodeId, log, metrics, journal, changes } = options;
  const report = createRaftReporter(nodeId, log, journal);
  const countElection = createElectionCounter(metrics);
  let slowRecordedMs = Number.NEGATIVE_INFINITY;
  return {
    raftEvent: (event) => {
      report(event);
      countElection(event);
      if (event.type === 'leaderChanged' && event.leader !== undefined) options.onLeaderKnown();
      if (event.type === 'foreignCluster' && event.isClaimed) options.onClaimed(event);
      if (event.type === 'replaced') options.onReplaced(event.by);
    },
    writeDurable: (durationMs) => {
      metrics.writeDurable(durationMs);
      const now = performance.now();
      if (durationMs < limits.slowWriteMs || now - slowRecordedMs < limits.slowWriteIntervalMs)
        return;
      slowRecordedMs = now;
      journal.record({ code: 'slow-write', duration_ms: Math.round(durationMs) });
    },
    snapshotSaved: ({ index, term }, durationMs) => {
      const ms = Math.round(durationMs);
      log.info({ index, term, ms }, 'snapshot saved');
      journal.record({ code: 'snapshot-saved', index, duration_ms: ms });
    },
    storeDropped: ({ index }) =>
      log.info(
        { index },
        'store dropped to make room for a snapshot; not ready until it is loaded',
      ),
    snapshotRestored: ({ index, term }) => {
      log.info({ index, term }, 'snapshot restored');
      journal.record({ code: 'snapshot-installed', index });
    },
    applied: (store) => {
      options.onApplied(store);
      changes.applied(store);
    },
    changed: (applied) => changes.changed(applied),
    storeReplaced: () => changes.storeReplaced(),
  };
}

function createElectionCounter(metrics: Metrics): (event: ReplicaEvent) => void {
  let cause: ElectionCause = 'failover';
  return (event) => {
    if (event.type !== 'roleChanged') return;
    if (event.role === 'leader') metrics.electionWon(cause);
    cause = event.isHandover ? 'handover' : 'failover';
  };
}

/** Writes Raft events to the log and the journal, with their causes where known. */
export function createRaftReporter(
  nodeId: string,
  log: Logger,
  journal: Journal,
): (event: ReplicaEvent) => void {
  let previous: EventOf<'roleChanged'> | undefined;
  let lastLeader: string | undefined;
  let configuration: Configuration | undefined;
  let awaitsPromotion = false;
  const reportVoting = (votes: boolean, cause: string): void => {
    awaitsPromotion = !votes;
    if (!votes) return;
    log.info({ cause }, 'this node votes from now on');
    journal.record({ code: 'voting-enabled', node: nodeId, cause });
  };
  const alarm = (level: 'warn' | 'error', facts: object, event: ClusterEvent): void => {
    log[level](facts, encodeEvent(event).text);
    journal.record(event);
  };
  const recordRole = ({ role, term, cause, isHandover }: EventOf<'roleChanged'>): void => {
    if (role === 'candidate') {
      const from = isHandover ? lastLeader : undefined;
      journal.record({ code: 'campaigning', node: nodeId, term, cause, handover_from: from });
    } else if (role === 'follower' && previous?.role === 'leader') {
      const code = term > previous.term ? 'deposed' : 'stepped-down';
      journal.record({ code, node: nodeId, term, cause });
    }
  };
  return (event) => {
    switch (event.type) {
      case 'roleChanged':
        log.info({ role: event.role, term: event.term, cause: event.cause }, 'role changed');
        recordRole(event);
        previous = event;
        return;
      case 'leaderChanged':
        log.info({ leader: event.leader?.id, term: event.term }, 'leader changed');
        lastLeader = event.leader?.id ?? lastLeader;
        return journal.record(
          leaderEvent(event, lastLeader === nodeId ? previous?.cause : undefined),
        );
      case 'configurationChanged':
        return log.debug({ index: event.index }, 'configuration in effect, possibly uncommitted');
      case 'configurationCommitted': {
        const { configurationIndex: index } = event;
        log.info({ servers: event.configuration.servers, index }, 'configuration committed');
        for (const one of diffConfigurations(configuration, event)) journal.record(one);
        configuration = event.configuration;
        if (awaitsPromotion)
          reportVoting(isVoter(configuration, nodeId), `promoted at entry ${index}`);
        return;
      }
      case 'peerStateChanged':
        return log.debug({ peer: event.peer, state: event.state }, 'replication changed');
      case 'peerLostEntries': {
        const { peer, acknowledgedIndex: acknowledged, lastIndex: last } = event;
        log.error({ peer, acknowledged, last }, 'a peer lost entries that it had acknowledged');
        return journal.record({ code: 'entries-lost', peer, acknowledged, index: last });
      }
      case 'blanknessEnded':
        return reportVoting(event.isVoter, event.cause);
      case 'electionTimeoutChanged':
        return log.info(
          { ms: event.electionTimeoutMs },
          'runs by the longest election-timeout of all members',
        );
      case 'foreignCluster':
        alarm('error', { peer: event.peer, cluster: event.clusterId }, foreignClusterEvent(event));
        return;
      case 'peerOutdated': {
        const { peer, needed: version } = event;
        return alarm('warn', { peer }, { code: 'peer-outdated', peer, version });
      }
      case 'removed':
        return alarm('warn', { peer: event.peer }, { code: 'self-removed', peer: event.peer });
      case 'handingOver':
        return log.info({ to: event.peer, cause: event.cause }, 'transferring leadership');
      case 'messageRefused':
        return log.warn({ peer: event.peer, reason: event.reason }, 'raft message refused');
    }
  };
}

function foreignClusterEvent({ peer, clusterId, ownClusterId }: ForeignCluster): ClusterEvent {
  const other = clusterId === undefined ? 'an older cluster without an id' : `cluster ${clusterId}`;
  const { id, address } = peer;
  return { code: 'foreign-cluster', peer: id, address, other, cluster: `${ownClusterId}` };
}

function leaderEvent(
  { leader, term, silentMs }: EventOf<'leaderChanged'>,
  cause: string | undefined,
): ClusterEvent {
  if (leader !== undefined) return { code: 'leader-elected', term, leader: leader.id, cause };
  return { code: 'leader-lost', term, leader: '', silent_ms: silentMs && Math.round(silentMs) };
}

/** Yields an event for each server that was added, removed or changed. */
function* diffConfigurations(
  before: Configuration | undefined,
  { configuration: after, configurationIndex: index }: EventOf<'configurationCommitted'>,
): Generator<ClusterEvent> {
  if (before === undefined) {
    const members = after.servers.map((one) => `${one.id} (${roleOf(one)})`).join(', ');
    yield { code: 'members-listed', members, index };
    return;
  }
  for (const { id: node } of before.servers) {
    if (serverOf(after, node) === undefined) yield { code: 'member-removed', node, index };
  }
  for (const server of after.servers) {
    const { id: node, address, suffrage } = server;
    const known = serverOf(before, node);
    if (known?.suffrage !== suffrage)
      yield { code: known ? 'member-changed' : 'member-added', node, role: roleOf(server), index };
    if (known && known.address !== address) yield { code: 'member-moved', node, address, index };
  }
}

function roleOf({ suffrage }: Server): string {
  return suffrage === 'voter' ? 'voter' : 'non-voter';
}
