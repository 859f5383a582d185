import { type Mutant, one } from './mutant.ts';

const applier = 'src/node/replica/applier.ts';
const status = 'src/node/raft/status.ts';
const watch = 'src/node/server/watch';
const watchRpc = 'src/node/server/mokv/watch-rpc.ts';

export const watchMutants: readonly Mutant[] = [
  one('watchers are not notified of a restored snapshot', applier, {
    'this.#ports.observer.snapshotRestored(meta);\n    this.#ports.observer.storeReplaced();':
      'this.#ports.observer.snapshotRestored(meta);',
  }),
  one('a store loaded from a snapshot reports no compaction', 'src/node/kv/history/history.ts', {
    'this.#compactedRevision = compactedRevision;': 'this.#compactedRevision = 0;',
  }),
  one('watchers receive only the last change in an entry', applier, {
    'this.#ports.observer.changed(changes);': 'this.#ports.observer.changed(changes.slice(-1));',
  }),
  one('a watch skips the revision at which its queue was full', `${watch}/watch.ts`, {
    'this.#missedRevision = revision;': 'this.#missedRevision = revision + 1;',
  }),
  one('a watch repeats a revision after a snapshot', `${watch}/watch-hub.ts`, {
    'watch.missed(this.#revision + 1);': 'watch.missed(this.#revision);',
  }),
  one('a watch joins a group whose batch is open', `${watch}/watch-hub.ts`, {
    'group.endBatch();\n    group.members.add(watch);': 'group.members.add(watch);',
  }),
  one('a watch from a future revision gets earlier changes', `${watch}/watch.ts`, {
    'batch.events.length > 0 && batch.revision < first;': 'false;',
  }),
  one('a watch replays keys after its range', `${watch}/replay.ts`, {
    'events.between(start, end)': 'events.between(start, undefined)',
  }),
  one('a watch is not offered a large revision', `${watch}/watch-hub.ts`, {
    'for (const watch of this.members) watch.offerLarge(large);': '',
  }),
  one('a watch reports a partial revision as complete', `${watch}/event-batch.ts`, {
    'this.#isPartial = isSameRevision;': '',
  }),
  one('a watch reports progress while changes are pending', `${watch}/watch.ts`, {
    '!(this.isDue || this.#isClosed) &&': '!this.#isClosed &&',
  }),
  one('a watch reports progress without a leader', `${watch}/watch-hub.ts`, {
    'this.#node.freshness.isCurrent && !this.#node.isDiverged': '!this.#node.isDiverged',
  }),
  one('a watch does not wait for a node that has just started', watchRpc, {
    'await poll(Number.POSITIVE_INFINITY, isKnown, limits.pollMs);': '',
  }),
  one('a watch gets COMPACTED for the oldest available revision', watchRpc, {
    '\n    if (first <= node.summary.history.compactedRevision)':
      '\n    if (first <= node.summary.history.compactedRevision + 1)',
  }),
  one('an open watch is never notified that its node is stale', `${watch}/watch-hub.ts`, {
    'watch.poll(behind);': 'watch.poll(undefined);',
  }),
  one('a watch is notified of staleness only when there is no leader', status, {
    'isStale: !isWithinLagLimit(state, lagMs':
      'isStale: knownLeader(state) === undefined && !isWithinLagLimit(state, lagMs',
  }),
  one('a watch does not resume after backpressure clears', `${watch}/watch.ts`, {
    '() => this.#scheduleAgain(),': '() => {},',
  }),
  one('a watch is notified of staleness on any follower lag', status, {
    'isStale: !isWithinLagLimit(state, lagMs ?? now - state.startedAt),':
      'isStale: (lagMs ?? now - state.startedAt) > state.settings.heartbeatIntervalMs,',
  }),
];
