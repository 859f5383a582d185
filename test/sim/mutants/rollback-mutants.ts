import { type Mutant, one } from './mutant.ts';

const raft = 'src/node/raft';
const rollback = `${raft}/rollback.ts`;

export const rollbackMutants: readonly Mutant[] = [
  one('a vote goes to a log without a commit that the voter heard of', `${raft}/vote.ts`, {
    ' && !lacksHeardCommit(state, lastLogIndex, lastLogTerm)': '',
  }),
  one('a node campaigns without a commit that it heard of', `${raft}/election.ts`, {
    ' && !isMissingCommit(state)': '',
  }),
  one('a restart forgets the commit that a node heard of', `${raft}/raft.ts`, {
    '    saveHeardCommit(state);\n': '',
  }),
  {
    ...one('a long log from an older term passes as having the commit', rollback, {
      ' || term < heard.term': '',
    }),
    scenario: 'rollback-stale-tail.txt',
  },
  {
    ...one("heartbeats count a new leader's no-op as committed", `${raft}/heartbeat.ts`, {
      'index: state.commitIndex,': 'index: commitBound(state, leadership),',
    }),
    scenario: 'rollback-first-heartbeat.txt',
  },
  {
    ...one('a leader overwrites the only copy of a committed entry', `${raft}/step.ts`, {
      'state.persistence.record({ holdsLostEntries: true });': '',
    }),
    scenario: 'rollback-unheard-compacted.txt',
  },
];
