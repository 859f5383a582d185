import { type Mutant, one } from './mutant.ts';

const planner = 'src/node/membership/planner.ts';
const gate = 'src/node/raft/membership/gate.ts';
const handover = 'src/node/raft/handover.ts';

export const membershipMutants: readonly Mutant[] = [
  one('an image of an empty directory keeps its ID, as in 0.5.0', 'src/node/storage/storage.ts', {
    'ensureDirectoryId(node, startsBlank(hardState))': 'ensureDirectoryId(node, !startsBlank)',
  }),
  one('a demoted voter is promoted only while it asks to join, as in 0.5.0', planner, {
    'if (isStaging && isReadyToVote(plan, id))':
      'if (isStaging && plan.requests.has(id) && isReadyToVote(plan, id))',
  }),
  one('a drained leader hands over to any voter, as in 0.5.0', handover, {
    'if (best.rank > ownRank(state)) {': 'if (ownRank(state) < ranks.healthy) {',
  }),
  one('an equal priority is enough for a handover', handover, {
    'priority <= conditions.priority': 'priority < Math.max(conditions.priority, 1)',
  }),
  one('a leader ignores its own hold-version', 'src/node/raft/membership/cluster.ts', {
    'state.holdsVersion || state.commitIndex': 'state.commitIndex',
  }),
  one("a follower's hold-version is ignored", 'src/node/raft/responses.ts', {
    '!state.holdsVersion && ': '',
  }),
  one('a voter that answers heartbeats counts as able to commit, as in 0.6.0', gate, {
    ' && storedBy(id) >= index': '',
  }),
  one("a change waits for the gate's no-op to commit", gate, {
    'storedBy(id) >= index': 'Math.min(storedBy(id), state.commitIndex) >= index',
  }),
  {
    ...one("a change ignores the leader's own disk", gate, {
      'storedBy(state.id) < index': 'false',
    }),
    scenario: 'gate-own-disk.txt',
  },
  {
    ...one("an abandoned request's no-op counts as proof", gate, {
      'abandonedTimeouts: 1,': 'abandonedTimeouts: 100,',
    }),
    scenario: 'gate-hung-disk.txt',
  },
  one('priorities are ignored', handover, { 'isPreferred(state, best)) {': '!isPreferred) {' }),
  one('a node that asks not to vote is promoted', planner, {
    'const isStaging = !isInvited && !request?.nonVoter;': 'const isStaging = !isInvited;',
    'nonVoter ? isStaging :': 'nonVoter ? false :',
    ' || member.tags.has(gossipTags.joinNonVoter)': '',
    "(state === 'not-voting' || nonVoter)": "state === 'not-voting'",
  }),
];
