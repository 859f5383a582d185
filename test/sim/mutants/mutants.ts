import { directoryMutants } from './directory-mutants.ts';
import { foundingMutants } from './founding-mutants.ts';
import { guardMutants } from './guard-mutants.ts';
import { historyMutants } from './history-mutants.ts';
import { membershipMutants } from './membership-mutants.ts';
import { type Mutant, one } from './mutant.ts';
import { rollbackMutants } from './rollback-mutants.ts';
import { watchMutants } from './watch-mutants.ts';

const raft = 'src/node/raft';
const replica = 'src/node/replica';
const kv = 'src/node/kv';
const storage = 'src/node/storage';

export const mutants: readonly Mutant[] = [
  one('pre-votes count as votes', `${raft}/election.ts`, {
    'if (isWon(role.votes)) becomeLeader(state);':
      'if (isWon(role.votes) || (role.votes && isWon(role.preVotes))) becomeLeader(state);',
  }),
  one('a candidate wins before its own vote is on disk', `${raft}/election.ts`, {
    "role.type !== 'candidate' || !persistence.isVoteDurable":
      "role.type !== 'candidate' || !persistence",
  }),
  one('the vote is lost on restart', `${raft}/initial-state.ts`, {
    'new Persistence(hardState, log)':
      "new Persistence({ ...hardState, votedFor: '', votedForAddress: '' }, log)",
  }),
  one('a wiped voter votes', `${raft}/membership/blank.ts`, {
    'return !isBlank(state) && relocatedFrom(state) === undefined;':
      'return relocatedFrom(state) === undefined;',
  }),
  one('a wiped voter mistakes a full batch for the end of the log', `${raft}/membership/blank.ts`, {
    'if (entries.length < entriesMax) {': 'if (entries.length <= entriesMax) {',
  }),
  ...directoryMutants,
  ...membershipMutants,
  ...rollbackMutants,
  one('a node on a copied disk votes', `${raft}/membership/relocation.ts`, {
    'ownAddresses.has(address) ? undefined': 'ownAddresses.size >= 0 ? undefined',
  }),
  one('a node on a copied disk acknowledges entries', `${raft}/membership/blank.ts`, {
    'if (mayVote(state)) return false;': 'if (!isBlank(state)) return false;',
  }),
  {
    ...one('a request rejected by another cluster stays in flight', `${raft}/step.ts`, {
      'else forgetRequest(state, message);': '',
    }),
    scenario: 'cluster-rejected-snapshot.txt',
  },
  one(
    'a member is dialed only at its configured address',
    'src/node/replica/transport/peer-client.ts',
    {
      'const address = lastSeen ?? configured;':
        'const address = lastSeen === undefined ? configured : configured;',
    },
  ),
  one('a recovered cluster keeps the old cluster ID', 'src/node/start/offline/recover-data.ts', {
    'id: newClusterId(random)': 'id: data.cluster?.id ?? newClusterId(random)',
  }),
  one('a relocated node waits forever for a leader', `${raft}/membership/relocation.ts`, {
    'isOnlyVoter(state.membership.configuration, state.id) || hasTimedOut':
      'isOnlyVoter(state.membership.configuration, state.id)',
  }),
  one('a node accepts messages from another cluster', `${raft}/membership/cluster.ts`, {
    'return message.clusterId !== undefined || isRequest(message);': 'return false;',
  }),
  one(
    'the cluster version is raised before all members support it',
    `${raft}/membership/cluster.ts`,
    {
      'if (!peers.every((peer) => peer !== undefined && supportsNext(peer))) return;':
        'if (peers.length > 0 && !peers.some((peer) => peer && supportsNext(peer))) return;',
    },
  ),
  one('the disk format version is never raised', 'src/node/storage/storage.ts', {
    '  return version;\n}': '  return Math.min(version, clusterVersions.first);\n}',
  }),
  one('votes are sent before they are on disk', `${raft}/output.ts`, {
    'Math.max(after, this.#persistence.hardStateSequence)': 'after',
  }),
  one('appends are acknowledged before they are on disk', `${raft}/append.ts`, {
    'persistence.sequenceOf(matchedIndex)': '0',
  }),
  one(
    'a duplicate append is acknowledged before the original is on disk',
    `${raft}/persistence.ts`,
    {
      'if (index <= this.#durableIndex) return 0;': 'if (index <= this.#submittedIndex) return 0;',
    },
  ),
  one('an in-flight write marks its replacement entries as durable', `${raft}/persistence.ts`, {
    'if (this.#inFlight !== undefined) this.#inFlight.index = Math.min(this.#inFlight.index, index);':
      '',
    "invariant(this.#durableIndex <= this.log.lastIndex, 'durableIndex must be within the log');":
      '',
  }),
  one('acknowledgments from an older term are still sent', `${raft}/output.ts`, {
    'this.send(toRejection(message, term));': 'this.send(toRejection(message, term) && message);',
  }),
  one('entries from older terms are committed by counting replicas', `${raft}/commit.ts`, {
    'if (index <= state.commitIndex || index < leadership.startIndex) return;':
      'if (index <= state.commitIndex) return;',
    "invariant(log.termAt(index) === persistence.term, 'the committed entry must be from this term');":
      '',
  }),
  one('half of the voters is a majority', 'src/shared/cluster/majority.ts', {
    'return Math.floor(count / 2) + 1;': 'return Math.max(1, Math.ceil(count / 2));',
  }),
  {
    name: 'the commit index is not capped at the last matched entry',
    harmless:
      'the leader backtracks one entry at a time, so its first accepted request overwrites the first stale entry',
    patches: [
      {
        file: `${raft}/append.ts`,
        find: 'Math.min(request.leaderCommit, matchedIndex)',
        replace: 'Math.min(request.leaderCommit, log.lastIndex)',
      },
      {
        file: `${raft}/replication.ts`,
        find: 'const leaderCommit = Math.min(commitIndex, lastIndex);',
        replace: 'const leaderCommit = commitIndex;',
      },
      {
        file: 'src/node/replica/transport/request-codec.ts',
        find: 'leaderCommit <= prevLogIndex + entries.length,',
        replace: 'leaderCommit >= 0 && prevLogIndex + entries.length >= 0,',
      },
    ],
  },
  one('every append truncates', `${raft}/append.ts`, {
    'if (first.index <= log.lastIndex) truncateLog(state, first.index);':
      'if (first.index <= log.lastIndex) truncateLog(state, first.index);\n  else if (missing < 0) return;',
    '({ index, term }) => index >= log.firstIndex && log.termAt(index) !== term,':
      '({ index }) => index >= log.firstIndex,',
  }),
  one('votes are granted to candidates with outdated logs', `${raft}/vote.ts`, {
    'compareLogs(state, request) >= 0 &&': 'compareLogs(state, request) > -1e9 &&',
  }),
  one('a node votes twice in one term', `${raft}/vote.ts`, {
    "if (votedFor !== '') return votedFor === request.from && votedForAddress === request.fromAddress;":
      'if (votedFor === votedForAddress + 1) return false;',
  }),
  one('a leader serves reads without confirming leadership', `${raft}/read-index.ts`, {
    'if (!confirmed) return;': 'if (confirmed === undefined) return;',
  }),
  {
    ...one("any follower's request confirms a read", `${raft}/read-index.ts`, {
      'voter === state.id || voter === from': 'voter !== undefined',
    }),
    scenario: 'read-index-five-voters.txt',
  },
  one('earlier heartbeat responses confirm a read', `${raft}/read-index.ts`, {
    'afterRpcId: state.nextRpcId - 1,': 'afterRpcId: 0,',
  }),
  one('reads are served before the first commit of the term', `${raft}/read-index.ts`, {
    'if (state.commitIndex < startIndex) return undefined;':
      'if (startIndex < 0) return undefined;',
  }),
  one('a read does not wait until its index is applied', `${replica}/reads.ts`, {
    'if (outcome.index <= appliedIndex)': 'if (appliedIndex >= 0)',
  }),
  one('a snapshot index is off by one', `${replica}/snapshots.ts`, {
    'index: state.appliedIndex,': 'index: state.appliedIndex - 1,',
  }),
  one('a snapshot carries an uncommitted configuration', `${raft}/raft.ts`, {
    'this.#state.membership.at(index)': 'this.#state.membership.latest',
  }),
  one(
    'a snapshot discards the log entries after it',
    `${raft}/snapshot.ts`,
    {
      'if (log.termAt(snapshot.index) === snapshot.term) state.commitIndex = snapshot.index;\n    else replaceLog(state, snapshot);':
        'if (log.lastIndex >= 0) replaceLog(state, snapshot);',
    },
    'only entries after the commit index are dropped, and a peer that acknowledged them is never sent a snapshot',
  ),
  one('a failed snapshot counts as saved', `${replica}/snapshots.ts`, {
    'if (error !== undefined)': 'if (error !== undefined && error.message.length === 0)',
  }),
  {
    name: 'a configuration takes effect only when committed',
    patches: [
      {
        file: `${raft}/append.ts`,
        find: 'state.membership.append(entries);',
        replace:
          'if (state.membership.configuration.servers.length > 0) return;\n  state.membership.append(entries);',
      },
      {
        file: `${raft}/commit.ts`,
        find: '  return committed;',
        replace:
          '  state.membership.append(committed.filter((entry) => entry.index > state.membership.latest.configurationIndex));\n  return committed;',
      },
    ],
  },
  one('two configuration changes at a time', `${raft}/membership/change-configuration.ts`, {
    'if (!mayChangeConfiguration(state, leadership))': 'if (!mayChangeConfiguration)',
  }),
  one('non-voters count for the commit index', `${raft}/membership/quorum.ts`, {
    "if (server.suffrage === 'voter') insert(": 'insert(',
  }),
  {
    name: 'a removed server campaigns and is not ignored',
    scenario: 'membership-remove.txt',
    patches: [
      {
        file: `${raft}/step.ts`,
        find: 'if (isFromRemovedMember(state, message))',
        replace: 'if (false)',
      },
      {
        file: `${raft}/election.ts`,
        find: 'return !isCommitted && isVoter(membership.previous, id);',
        replace: 'return isCommitted || isVoter(membership.previous, id) || true;',
      },
      {
        file: `${raft}/election.ts`,
        find: 'if (state.settings.preVote && !isAlone) preVote(state, cause);',
        replace: 'if (isVoter(configuration, state.id) && !isAlone) preVote(state, cause);',
      },
      {
        file: `${raft}/vote.ts`,
        find: 'if (isNonMember(state, request) || isDisruptive || request.term < persistence.term) {',
        replace:
          'if ((isDisruptive && isNonMember(state, request) && isDisruptive !== isDisruptive) || request.term < persistence.term) {',
      },
    ],
  },
  one(
    'a transfer does not wait for the target to catch up',
    `${raft}/transfer.ts`,
    {
      'if (matchIndex < state.log.lastIndex) return;': 'if (matchIndex < -1) return;',
    },
    'the target loses the election because its log is shorter, and the old leader is re-elected',
  ),
  one('a failed write counts as done', `${replica}/replica.ts`, {
    'if (error !== undefined) throw error;\n        const now = this.#ports.now();':
      'const now = this.#ports.now();',
  }),
  one('a log that ends before the high-water mark is accepted', `${storage}/open-storage.ts`, {
    '  checkMark(paths, found.head, mark);\n': '',
  }),
  one('a frame is not synced', `${storage}/segments.ts`, {
    'constants.O_CREAT | syncFlag;': 'constants.O_CREAT;',
  }),
  one('the directory is not synced after creating a segment', `${storage}/segments.ts`, {
    '      await syncPath(directory);\n': '',
  }),
  one('the last frame is not rewritten on startup', `${storage}/segments.ts`, {
    'await writeFully(handle, await readFully(handle, lastStart, end - lastStart), lastStart);': '',
  }),
  one('segment removal is off by one entry', `${storage}/segments.ts`, {
    'lowestIndex <= base.index + 1)': 'lowestIndex <= base.index + 2)',
  }),
  one('a purge erases no files', `${replica}/replica.ts`, {
    'this.#raft.eraseLog();': 'void 0;',
  }),
  one('a torn frame is treated as corruption', `${storage}/read-segments.ts`, {
    'isTorn && (!isNewest || hasFrameAfter(segment, end))': 'isTorn',
  }),
  one('a frame is accepted without its head record', `${storage}/read-segments.ts`, {
    'return lacksHead ? frames.slice(0, -1) : frames;': 'return frames;',
    ' && !frame.awaitsHead) return;': ') return;',
  }),
  one('a read joins a barrier that is already in flight', 'src/node/server/store/store-reads.ts', {
    '      this.#next = undefined;\n': '',
    '      this.#waits.end(wait);\n':
      '      this.#waits.end(wait);\n      this.#next = undefined;\n',
  }),
  one('a hole in the log is accepted', `${raft}/append.ts`, {
    'if (prevLogIndex > log.lastIndex) return false;':
      'if (prevLogIndex > log.lastIndex) return true;',
  }),
  one('appends from an older term are accepted', `${raft}/append.ts`, {
    'if (request.term < persistence.term) {': 'if (request.term < 0) {',
  }),
  one('a newer term in a response is ignored', `${raft}/step.ts`, {
    "return response.type !== 'preVoteResponse' && response.term > term;":
      "return response.type !== 'preVoteResponse' && response.term > term + 1e9;",
  }),
  one('the leader counts its own entries before they are durable', `${raft}/commit.ts`, {
    'voter === state.id ? persistence.durableIndex :': 'voter === state.id ? log.lastIndex :',
  }),
  {
    ...one('a re-added member is ignored forever', `${raft}/membership/removed-members.ts`, {
      'isOnlyVoter(membership.configuration, state.id) ||': 'true ||',
      'if (leader.configurationIndex > removedAt) removedMembers.delete(leader.id);': '',
    }),
    scenario: 'removed-member-again.txt',
  },
  {
    ...one("another leader's entry resolves a proposal", `${replica}/proposals.ts`, {
      'if (pending.term === term)': 'if (pending.term === term || term > 0)',
    }),
    unitTest: `${replica}/proposals.test.ts`,
  },
  one('a hung disk does not depose the leader', `${raft}/yield-leadership.ts`, {
    'if (hasWorseDisk(state, leadership)) {': 'if (state.now < 0) {',
  }),
  one(
    'a slow disk deposes the leader although the others are as slow',
    `${raft}/yield-leadership.ts`,
    {
      '(peer) => peerMs(peer) <= betterMs': '() => true',
    },
  ),
  one('a campaign is abandoned while a slow disk writes the vote', `${raft}/election.ts`, {
    'if (!state.persistence.isVoteDurable && knownLeader(state) === undefined) return;': '',
  }),
  one('a leader waits for a slow follower', `${raft}/commit.ts`, {
    'if (index <= state.commitIndex || index < leadership.startIndex) return;':
      'if (index <= state.commitIndex || index < leadership.startIndex) return;\n  for (const peer of leadership.peers.values()) if (peer.writingMs > 200 && peer.writingMs < 900) return;',
  }),
  one('a leader whose large messages are dropped never steps down', `${raft}/yield-leadership.ts`, {
    '} else if (hasWorseLinks(state, leadership)) {': '} else if (state.now < 0) {',
  }),
  one('a retried request is applied twice', `${kv}/store.ts`, {
    'if (cached !== undefined) return cached;':
      "if (cached?.type === 'requestForgotten') return cached;",
  }),
  one('a request below firstOpen is applied', `${kv}/client-sessions.ts`, {
    'if (known === undefined && sequence >= session.firstOpen) return undefined;':
      'if (known === undefined) return undefined;',
  }),
  one('a snapshot omits client sessions', `${kv}/snapshot/snapshot-writer.ts`, {
    'for (const client of state.sessions.clients()) yield* clientRecords(client);': '',
    'clients: sessions.size,': 'clients: 0,',
  }),
  {
    name: 'a condition is evaluated at proposal time',
    patches: [
      {
        file: `${kv}/keyspace.ts`,
        find: 'CounterError {\n    const { key, condition } = write;',
        replace: 'CounterError {\n    const { key } = write;\n    const condition = undefined;',
      },
      {
        file: `${replica}/replica.ts`,
        find: 'this.#proposals.add(command, done, sequence);',
        replace:
          "{ const current = command.type === 'set' ? this.store.get(command.key) : undefined;\n    const revision = command.condition?.revision ?? 0;\n    if (command.condition !== undefined && revision !== (current?.modRevision ?? 0)) done(undefined, { type: 'conditionFailed', revision: this.store.revision, current });\n    else this.#proposals.add(command, done, sequence); }",
      },
    ],
  },
  one('a condition on an older revision succeeds', `${kv}/commands/condition.ts`, {
    'if (isGiven(revision)) return item?.modRevision === revision;':
      'if (isGiven(revision)) return item !== undefined && item.modRevision >= revision;',
  }),
  one('a stale read underreports its age', 'src/node/server/store/store-reads.ts', {
    'return Math.max(leaderContactMs, lagMs);': 'return Math.min(5, leaderContactMs);',
  }),
  one('a leaf split uses the wrong separator key', `${kv}/tree/tree-node.ts`, {
    'return [keyOf(itemAt(right, 0)), right];': 'return [keyOf(itemAt(right, 1)), right];',
  }),
  one('a branch split uses the wrong separator key', `${kv}/tree/tree-node.ts`, {
    'return [separators[at - 1], createBranch': 'return [separators[at], createBranch',
  }),
  one('a branch merge uses the wrong separator key', `${kv}/tree/tree-node.ts`, {
    '[...left.separators, separator, ...right.separators]':
      '[...left.separators, left.separators.at(-1) ?? separator, ...right.separators]',
  }),
  one('keys expire half a second early', `${kv}/apply-command.ts`, {
    'if (Math.min(keyMs, leaseMs) > 0) return undefined;':
      'if (Math.min(keyMs, leaseMs) > 500) return undefined;',
  }),
  one('a store loaded from a snapshot never expires leases', `${kv}/leases.ts`, {
    'of terms.values()) this.#index(term);':
      'of terms.values()) { this.#index(term); this.#expiries.delete(term.expiresAtMs, term.id); }',
  }),
  ...watchMutants,
  ...historyMutants,
  ...foundingMutants,
  ...guardMutants,
];
