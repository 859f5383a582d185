import type { Store } from '../kv/store.ts';
import { type Configuration, type Server, serverOf } from '../raft/membership/configuration.ts';
import type { RaftEvent, RoleName } from '../raft/output.ts';
import type { ReplicaObserver } from '../replica/ports.ts';
import type { Logger } from '../runtime/logger.ts';
import type { Journal } from './journal.ts';
import type { ElectionCause, Metrics } from './metrics.ts';

const limits = {
  /** A synced write that takes longer is recorded in the journal, but at most one in `slowWriteIntervalMs`. */
  slowWriteMs: 250,
  slowWriteIntervalMs: 1000,
} as const;

export interface ReplicaObserverOptions {
  readonly nodeId: string;
  readonly log: Logger;
  readonly metrics: Metrics;
  readonly journal: Journal;
  readonly changes: Pick<ReplicaObserver, 'changed' | 'storeReplaced'>;
  onApplied(store: Store): void;
  onLeaderKnown(): void;
  /** Called when the leader of another cluster has this node as a member, while this node is alone in its own. */
  onClaimed(event: ForeignCluster): void;
}

type EventOf<Type> = Extract<RaftEvent, { readonly type: Type }>;

export type ForeignCluster = EventOf<'foreignCluster'>;

/** Writes what the replica reports to the log, the metrics, the journal and the change feed. */
export function replicaObserver(options: ReplicaObserverOptions): ReplicaObserver {
  const { nodeId, log, metrics, journal, changes } = options;
  const report = raftReporter(nodeId, log, journal);
  const countElection = electionCounter(metrics);
  let slowRecordedMs = Number.NEGATIVE_INFINITY;
  return {
    raftEvent: (event) => {
      report(event);
      countElection(event);
      if (event.type === 'leaderChanged' && event.leader !== undefined) options.onLeaderKnown();
      if (event.type === 'foreignCluster' && event.isClaimed) options.onClaimed(event);
    },
    writeDurable: (durationMs) => {
      metrics.writeDurable(durationMs);
      const now = performance.now();
      if (durationMs < limits.slowWriteMs || now - slowRecordedMs < limits.slowWriteIntervalMs)
        return;
      slowRecordedMs = now;
      const text = `a synced write to the log took ${Math.round(durationMs)} ms`;
      journal.record({ type: 'slow', text });
    },
    snapshotSaved: ({ index, term }, durationMs) => {
      const ms = Math.round(durationMs);
      log.info({ index, term, ms }, 'snapshot saved');
      journal.record({ type: 'snapshot', text: `snapshot at ${index} saved in ${ms} ms` });
    },
    storeDropped: ({ index }) =>
      log.info(
        { index },
        'store dropped to make room for a snapshot; not ready until it is loaded',
      ),
    snapshotRestored: ({ index, term }) => {
      log.info({ index, term }, 'snapshot restored');
      journal.record({ type: 'restore', text: `snapshot at ${index} received and restored` });
    },
    applied: options.onApplied,
    changed: (applied) => changes.changed(applied),
    storeReplaced: () => changes.storeReplaced(),
  };
}

function electionCounter(metrics: Metrics): (event: RaftEvent) => void {
  let cause: ElectionCause = 'failover';
  return (event) => {
    if (event.type !== 'roleChanged') return;
    if (event.role === 'leader') metrics.electionWon(cause);
    cause = event.isHandover ? 'handover' : 'failover';
  };
}

/** Writes Raft's events to the log and the journal, with their causes as far as this node knows them. */
export function raftReporter(
  nodeId: string,
  log: Logger,
  journal: Journal,
): (event: RaftEvent) => void {
  let role: RoleName = 'follower';
  let cause = '';
  let configuration: Configuration | undefined;
  const alarm = (level: 'warn' | 'error', facts: object, text: string): void => {
    log[level](facts, text);
    journal.record({ type: 'alarm', text });
  };
  return (event) => {
    switch (event.type) {
      case 'roleChanged':
        log.info({ role: event.role, term: event.term, cause: event.cause }, 'role changed');
        recordRole(journal, nodeId, role, event);
        ({ role, cause } = event);
        return;
      case 'leaderChanged':
        log.info({ leader: event.leader?.id, term: event.term }, 'leader changed');
        return recordLeader(journal, event, event.leader?.id === nodeId ? cause : undefined);
      case 'configurationChanged': {
        const { index } = event;
        log.info({ servers: event.configuration.servers, index }, 'configuration changed');
        for (const text of differences(configuration, event.configuration)) {
          journal.record({ type: 'configuration', text, fields: { index: `${index}` } });
        }
        configuration = event.configuration;
        return;
      }
      case 'peerStateChanged':
        return log.debug({ peer: event.peer, state: event.state }, 'replication changed');
      case 'peerLostEntries': {
        const { peer, acknowledgedIndex: acknowledged, lastIndex: last } = event;
        log.error({ peer, acknowledged, last }, 'a peer lost entries that it had acknowledged');
        const text = `${peer} lost entries: it had acknowledged ${acknowledged} and ends at ${last}`;
        return journal.record({ type: 'alarm', text });
      }
      case 'blanknessEnded':
        log.info({ cause: event.cause }, 'this node votes from now on');
        journal.record({ type: 'start', text: `${nodeId} votes from now on`, cause: event.cause });
        return;
      case 'electionTimeoutChanged':
        return log.info(
          { ms: event.electionTimeoutMs },
          'runs by the longest election-timeout of all members',
        );
      case 'foreignCluster':
        alarm('error', { peer: event.peer, cluster: event.clusterId }, foreignClusterText(event));
        return;
      case 'peerOutdated': {
        const text = `${event.peer} runs an older mokv, which cannot follow cluster version ${event.needed}: start the newer one there`;
        return alarm('warn', { peer: event.peer }, text);
      }
      case 'removed': {
        const text = `this node was removed from the cluster, says ${event.peer}: stop it, or have 'mokv member add' take it in again`;
        return alarm('warn', { peer: event.peer }, text);
      }
      case 'messageRefused':
        return log.warn({ peer: event.peer, reason: event.reason }, 'raft message refused');
    }
  };
}

function foreignClusterText({ peer, clusterId, ownClusterId }: EventOf<'foreignCluster'>): string {
  const other = clusterId === undefined ? 'an older cluster without an id' : `cluster ${clusterId}`;
  return `${peer.id} at ${peer.address} belongs to ${other}, this node to cluster ${ownClusterId}: they exchange nothing`;
}

function recordRole(
  journal: Journal,
  nodeId: string,
  before: RoleName,
  { role, term, cause }: EventOf<'roleChanged'>,
): void {
  const fields = { term: `${term}` };
  if (role === 'candidate') {
    const text = `${nodeId} stands for election in term ${term}`;
    journal.record({ type: 'election', text, cause, fields });
  } else if (role === 'follower' && before === 'leader') {
    journal.record({ type: 'step-down', text: `${nodeId} leads no more`, cause, fields });
  }
}

function recordLeader(
  journal: Journal,
  { leader, term, silentMs }: EventOf<'leaderChanged'>,
  cause: string | undefined,
): void {
  const text =
    leader === undefined ? `no leader is known in term ${term}` : `${leader.id} leads term ${term}`;
  const silence = silentMs === undefined ? {} : { silent_ms: `${Math.round(silentMs)}` };
  const fields = { term: `${term}`, leader: leader?.id ?? '', ...silence };
  journal.record({ type: 'leader', text, cause, fields });
}

/** Returns one line for each server that was added, removed or changed. */
function differences(before: Configuration | undefined, after: Configuration): string[] {
  if (before === undefined) return [`the configuration is ${after.servers.map(nameOf).join(', ')}`];
  const removed = before.servers
    .filter(({ id }) => serverOf(after, id) === undefined)
    .map(({ id }) => `${id} was removed`);
  const others = after.servers.flatMap((server) => {
    const known = serverOf(before, server.id);
    if (known === undefined) return [`${nameOf(server)} was added`];
    const moved = known.address === server.address ? [] : [`${server.id} is at ${server.address}`];
    return known.suffrage === server.suffrage ? moved : [`${nameOf(server)} now`, ...moved];
  });
  return [...removed, ...others];
}

function nameOf({ id, suffrage }: Server): string {
  return `${id} (${suffrage === 'voter' ? 'voter' : 'non-voter'})`;
}
