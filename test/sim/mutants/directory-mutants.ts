import { type Mutant, one } from './mutant.ts';

const raft = 'src/node/raft';
const directory = `${raft}/membership/directory.ts`;
const planner = 'src/node/membership/planner.ts';

export const directoryMutants: readonly Mutant[] = [
  one('any directory of a member counts, as in 0.4.0', directory, {
    'return recorded !== undefined && recorded !== directoryId;': 'return recorded === id;',
    'if (record.commitIndex <= ownIndex) return;': 'if (ownIndex >= 0) return;',
  }),
  {
    ...one('a replaced directory counts until it has stopped', `${raft}/step.ts`, {
      'if (isFromReplacedDirectory(state, message))': 'if (!isFromReplacedDirectory)',
    }),
    scenario: 'directory-old-disk-under-leader.txt',
  },
  {
    ...one('a lagging peer stops the new directory', directory, {
      'if (record.commitIndex <= ownIndex) return;':
        'if (!message && record.commitIndex <= ownIndex) return;',
    }),
    scenario: 'directory-stale-peer.txt',
  },
  {
    name: "a voter's directory is swapped in one entry",
    patches: [
      { file: directory, find: "if (server?.suffrage === 'voter' &&", replace: 'if (!server &&' },
      { file: planner, find: "return suffrage === 'voter' &&", replace: 'return !suffrage &&' },
    ],
    scenario: 'directory-replaced.txt',
  },
  {
    ...one("a vote is repeated for the candidate's old directory", `${raft}/vote.ts`, {
      'if (!isUpToDate(state, request)) return false;':
        "if (votedFor === '' && !isUpToDate(state, request)) return false;",
    }),
    scenario: 'directory-repeated-vote.txt',
  },
];
