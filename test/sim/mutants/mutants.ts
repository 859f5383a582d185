import { type Mutant, one } from './mutant.ts';
import { pastMutants } from './past-mutants.ts';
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
  one('the vote is forgotten at a restart', `${raft}/initial-state.ts`, {
    'new Persistence(hardState, log)':
      "new Persistence({ ...hardState, votedFor: '', votedForAddress: '' }, log)",
  }),
  one('a blank voter votes', `${raft}/membership/blank.ts`, {
    'return !isBlank(state) && displacedFrom(state) === undefined;':
      'return displacedFrom(state) === undefined;',
  }),
  one('a blank voter takes a full request for the end of the log', `${raft}/membership/blank.ts`, {
    'if (entries.length < entriesMax) {': 'if (entries.length <= entriesMax) {',
  }),
  one('a copy of a disk votes', `${raft}/membership/relocation.ts`, {
    'ownAddresses.has(address) ? undefined': 'ownAddresses.size >= 0 ? undefined',
  }),
  one('a copy of a disk acknowledges entries', `${raft}/membership/blank.ts`, {
    'if (mayVote(state)) return false;': 'if (!isBlank(state)) return false;',
  }),
  {
    ...one('what another cluster refused counts as under way', `${raft}/step.ts`, {
      'else forgetRequest(state, message);': '',
    }),
    scenario: 'cluster-rejected-snapshot.txt',
  },
  one(
    'a member is dialled only where the configuration has it',
    'src/node/transport/peer-client.ts',
    {
      'const address = lastSeen ?? configured;':
        'const address = lastSeen === undefined ? configured : configured;',
    },
  ),
  one('a recovered cluster keeps the id of the old one', 'src/node/offline/recover-data.ts', {
    'id: newClusterId(random)': 'id: data.cluster?.id ?? newClusterId(random)',
  }),
  one('a node that has moved waits for a leader for ever', `${raft}/membership/relocation.ts`, {
    'isOnlyVoter(state.membership.configuration, state.id) || isForgotten':
      'isOnlyVoter(state.membership.configuration, state.id)',
  }),
  one('a node listens to another cluster', `${raft}/membership/cluster.ts`, {
    'return message.clusterId !== undefined || isRequest(message);': 'return false;',
  }),
  one('the cluster version is raised when some can follow', `${raft}/membership/cluster.ts`, {
    'if (!peers.every((peer) => peer !== undefined && canFollow(peer))) return;':
      'if (peers.length > 0 && !peers.some((peer) => peer && canFollow(peer))) return;',
  }),
  one('a disk does not say that an older program cannot read it', 'src/node/storage/storage.ts', {
    '  return version;\n}': '  return Math.min(version, clusterVersions.first);\n}',
  }),
  one('votes leave before they are on disk', `${raft}/output.ts`, {
    'Math.max(after, this.#persistence.hardStateSequence)': 'after',
  }),
  one('appends are acknowledged before they are on disk', `${raft}/append.ts`, {
    'persistence.sequenceOf(provedIndex)': '0',
  }),
  one('a repeated append is acknowledged before the first is on disk', `${raft}/persistence.ts`, {
    'if (index <= this.#durableIndex) return 0;': 'if (index <= this.#handedOverIndex) return 0;',
  }),
  one('a write under way proves entries that replaced its own', `${raft}/persistence.ts`, {
    'if (this.#underWay !== undefined) this.#underWay.index = Math.min(this.#underWay.index, index);':
      '',
    "invariant(this.#durableIndex <= this.log.lastIndex, 'what is durable is in the log');": '',
  }),
  one('acknowledgements of an older term still leave', `${raft}/output.ts`, {
    'this.send(withdrawn(message, term));': 'this.send(withdrawn(message, term) && message);',
  }),
  one('entries of older terms commit by counting', `${raft}/commit.ts`, {
    'if (index <= state.commitIndex || index < leadership.startIndex) return;':
      'if (index <= state.commitIndex) return;',
    "invariant(log.termAt(index) === persistence.term, 'a leader counts only entries of its own term');":
      '',
  }),
  one('half of the voters is a majority', 'src/shared/cluster/majority.ts', {
    'return Math.floor(count / 2) + 1;': 'return Math.max(1, Math.ceil(count / 2));',
  }),
  {
    name: 'the commit index is not limited to what a request proved',
    harmless:
      'the leader steps back one entry at a time, so that its first accepted request meets the first stale entry',
    patches: [
      {
        file: `${raft}/append.ts`,
        find: 'Math.min(request.leaderCommit, provedIndex)',
        replace: 'Math.min(request.leaderCommit, log.lastIndex)',
      },
      {
        file: `${raft}/replication.ts`,
        find: 'const leaderCommit = Math.min(commitIndex, lastIndex);',
        replace: 'const leaderCommit = commitIndex;',
      },
      {
        file: 'src/node/transport/request-codec.ts',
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
  one('the candidate may have any log', `${raft}/vote.ts`, {
    'return compareLogs(state, request) >= 0;': 'return compareLogs(state, request) > -1e9;',
  }),
  one('a second vote in one term', `${raft}/vote.ts`, {
    "if (votedFor !== '') return votedFor === request.from && votedForAddress === request.fromAddress;":
      'if (votedFor === votedForAddress + 1) return false;',
  }),
  one('a leader reads without asking the others', `${raft}/read-index.ts`, {
    'if (!confirmed) return;': 'if (confirmed === undefined) return;',
  }),
  one('answers from before a read confirm it', `${raft}/read-index.ts`, {
    'afterRpcId: state.nextRpcId - 1,': 'afterRpcId: 0,',
  }),
  one('reads before the first commit of the term', `${raft}/read-index.ts`, {
    'if (state.commitIndex < startIndex) return undefined;':
      'if (startIndex < 0) return undefined;',
  }),
  one('a read does not wait until its index is applied', `${replica}/reads.ts`, {
    'if (outcome.index <= appliedIndex)': 'if (appliedIndex >= 0)',
  }),
  one('a snapshot carries the index of the one before', `${replica}/snapshots.ts`, {
    'index: state.appliedIndex,': 'index: state.appliedIndex - 1,',
  }),
  one('a snapshot carries an uncommitted configuration', `${raft}/raft.ts`, {
    'this.#state.membership.at(index)': 'this.#state.membership.latest',
  }),
  one(
    'a snapshot drops the log that goes on behind it',
    `${raft}/snapshot.ts`,
    {
      'if (log.termAt(snapshot.index) === snapshot.term) state.commitIndex = snapshot.index;\n    else replaceLog(state, snapshot);':
        'if (log.lastIndex >= 0) replaceLog(state, snapshot);',
    },
    'only entries behind the commit index can be dropped, and a leader sends no snapshot to a peer that answered for them',
  ),
  one('a snapshot that failed counts as saved', `${replica}/snapshots.ts`, {
    'if (error !== undefined)': 'if (error !== undefined && error.message.length === 0)',
  }),
  {
    name: 'a configuration is in force when it is committed',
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
  one('two configuration changes at a time', `${raft}/raft.ts`, {
    'if (state.commitIndex < Math.max(configurationIndex, leadership.startIndex)) {':
      'if (configurationIndex < 0) {',
  }),
  one('non-voters count for the commit index', `${raft}/membership/quorum.ts`, {
    "if (server.suffrage === 'voter') insert(": 'insert(',
  }),
  {
    name: 'a removed server campaigns and everybody listens',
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
        find: 'if (isNonMember(state, request) || disturbs || request.term < persistence.term) {',
        replace:
          'if ((disturbs && isNonMember(state, request) && disturbs !== disturbs) || request.term < persistence.term) {',
      },
    ],
  },
  one(
    'a transfer does not wait for the target to catch up',
    `${raft}/transfer.ts`,
    {
      'if (matchIndex < state.log.lastIndex) return;': 'if (matchIndex < -1) return;',
    },
    'the target asks for votes with a shorter log, is refused, and the old leader comes back',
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
  one('the name of a new segment is not synced', `${storage}/segments.ts`, {
    '      await syncPath(directory);\n': '',
  }),
  one('a start does not write the last frame again', `${storage}/segments.ts`, {
    'await writeFully(handle, await readFully(handle, lastStart, end - lastStart), lastStart);': '',
  }),
  one('a segment is removed with one entry too many', `${storage}/segments.ts`, {
    'highestIndex > index)': 'highestIndex > index + 1)',
  }),
  one('a torn frame is taken for damage', `${storage}/read-segments.ts`, {
    'isTorn && (!isNewest || hasFrameAfter(segment, end))': 'isTorn',
  }),
  one('a frame counts without its head', `${storage}/read-segments.ts`, {
    'return lacksHead ? frames.slice(0, -1) : frames;': 'return frames;',
    ' && !frame.awaitsHead) return;': ') return;',
  }),
  one('a read joins a barrier that is under way', 'src/node/server/store/store-reads.ts', {
    '      this.#next = undefined;\n': '',
    '      this.#waits.end(wait);\n':
      '      this.#waits.end(wait);\n      this.#next = undefined;\n',
  }),
  one('a hole in the log is accepted', `${raft}/append.ts`, {
    'if (prevLogIndex > log.lastIndex) return false;':
      'if (prevLogIndex > log.lastIndex) return true;',
  }),
  one('appends of an older term are accepted', `${raft}/append.ts`, {
    'if (request.term < persistence.term) {': 'if (request.term < 0) {',
  }),
  one('a newer term deposes nobody', `${raft}/step.ts`, {
    "return response.type !== 'preVoteResponse' && response.term > term;":
      "return response.type !== 'preVoteResponse' && response.term > term + 1e9;",
  }),
  one('the leader counts entries that its disk does not hold yet', `${raft}/commit.ts`, {
    'voter === state.id ? persistence.durableIndex :': 'voter === state.id ? log.lastIndex :',
  }),
  {
    ...one(
      'a member that was removed and added again is never heeded',
      `${raft}/membership/removed-members.ts`,
      {
        'isOnlyVoter(membership.configuration, state.id) ||': 'true ||',
        'if (leader.configurationIndex > removedAt) removedMembers.delete(leader.id);': '',
      },
    ),
    scenario: 'removed-member-again.txt',
  },
  one("another leader's entry answers a proposal", `${replica}/proposals.ts`, {
    'if (pending.term === term)': 'if (pending.term === term || term > 0)',
  }),
  one('a hung disk does not depose the leader', `${raft}/give-way.ts`, {
    'if (hasWorseDisk(state, leadership)) {': 'if (state.now < 0) {',
  }),
  one('a slow disk deposes the leader although the others are as slow', `${raft}/give-way.ts`, {
    '(peer) => peerMs(peer) <= betterMs': '() => true',
  }),
  one('a campaign is given up while a slow disk writes its vote', `${raft}/election.ts`, {
    'if (!state.persistence.isVoteDurable && knownLeader(state) === undefined) return;': '',
  }),
  one('a leader waits for a slow follower', `${raft}/commit.ts`, {
    'if (index <= state.commitIndex || index < leadership.startIndex) return;':
      'if (index <= state.commitIndex || index < leadership.startIndex) return;\n  for (const peer of leadership.peers.values()) if (peer.writingMs > 200 && peer.writingMs < 900) return;',
  }),
  one('a leader whose large messages are dropped stays', `${raft}/give-way.ts`, {
    '} else if (hasWorseLinks(state, leadership)) {': '} else if (state.now < 0) {',
  }),
  one('a request that comes again is applied again', `${kv}/store.ts`, {
    'if (answer !== undefined) return answer;':
      "if (answer?.type === 'requestForgotten') return answer;",
  }),
  one('a request below the first open one is applied', `${kv}/client-sessions.ts`, {
    'if (known === undefined && sequence >= held.firstOpen) return undefined;':
      'if (known === undefined) return undefined;',
  }),
  one('a snapshot forgets the requests', `${kv}/snapshot/snapshot-writer.ts`, {
    'for (const client of state.sessions.clients()) yield* clientRecords(client);': '',
    'clients: sessions.size,': 'clients: 0,',
  }),
  {
    name: 'a condition is judged where the command is proposed',
    patches: [
      {
        file: `${kv}/keyspace.ts`,
        find: 'NoCounter {\n    const { key, condition } = write;',
        replace: 'NoCounter {\n    const { key } = write;\n    const condition = undefined;',
      },
      {
        file: `${replica}/replica.ts`,
        find: 'this.#proposals.add(command, done, sequence);',
        replace:
          "{ const current = command.type === 'set' ? this.store.get(command.key) : undefined;\n    const revision = command.condition?.revision ?? 0;\n    if (command.condition !== undefined && revision !== (current?.modRevision ?? 0)) done(undefined, { type: 'conditionFailed', revision: this.store.revision, current });\n    else this.#proposals.add(command, done, sequence); }",
      },
    ],
  },
  one('a condition on an older revision holds', `${kv}/commands/condition.ts`, {
    'if (isGiven(revision)) return item?.modRevision === revision;':
      'if (isGiven(revision)) return item !== undefined && item.modRevision >= revision;',
  }),
  one(
    'the age of a stale answer is that of the last look',
    'src/node/server/store/store-reads.ts',
    {
      'return Math.max(leaderContactMs, lagMs);': 'return Math.min(5, leaderContactMs);',
    },
  ),
  one('a split leaf is parted by its second key', `${kv}/tree/tree-node.ts`, {
    'return [keyOf(itemAt(right, 0)), right];': 'return [keyOf(itemAt(right, 1)), right];',
  }),
  one('a split branch is parted by the wrong key', `${kv}/tree/tree-node.ts`, {
    'return [separators[at - 1], branchOf': 'return [separators[at], branchOf',
  }),
  one('joined branches are parted by the wrong key', `${kv}/tree/tree-node.ts`, {
    '[...left.separators, separator, ...right.separators]':
      '[...left.separators, left.separators.at(-1) ?? separator, ...right.separators]',
  }),
  one('keys end half a second early', `${kv}/apply-command.ts`, {
    'if (Math.min(keyMs, leaseMs) > 0) return undefined;':
      'if (Math.min(keyMs, leaseMs) > 500) return undefined;',
  }),
  one('a store from a snapshot forgets when leases end', `${kv}/leases.ts`, {
    'of terms.values()) this.#index(term);':
      'of terms.values()) { this.#index(term); this.#expiries.delete(term.expiresAtMs, term.id); }',
  }),
  ...watchMutants,
  ...pastMutants,
];
