import { type Mutant, one } from './mutant.ts';

const membership = 'src/node/membership';
const bootstrap = `${membership}/bootstrap.ts`;
const prepareStart = 'src/node/start/prepare-start.ts';
const startTest = 'src/node/start/founding.test.ts';

export const foundingMutants: readonly Mutant[] = [
  one('founding: a majority of the founders is enough, as in 0.6.0', bootstrap, {
    'if (missing.length === 0)': 'if (2 * missing.length < options.config.founders.length)',
    "known.get(id) ?? ''": "known.get(id) ?? id + ':8400'",
  }),
  one('founding: a founder that has seen the cluster still counts as present', bootstrap, {
    '|| seenCluster.id !== undefined) return undefined;': '|| !seenCluster) return undefined;',
  }),
  one('founding: a restart forgets the cluster that was seen', `${membership}/seen-cluster.ts`, {
    'if (this.#isSaved) return;': 'if (this.#isSaved || id) return;',
  }),
  one("founding: a candidate's uncommitted ID ends founding", `${membership}/seen-cluster.ts`, {
    'if (!isProposal) this.id': 'this.id',
  }),
  {
    ...one('founding: a single node starts without its data directory', prepareStart, {
      'await rejectLostData(config);': '',
    }),
    unitTest: startTest,
  },
  {
    ...one('founding: an empty MOKV_JOIN is ignored', prepareStart, {
      'if (config.bootstrap) await checkEmptyInputs(loaded);': '',
    }),
    unitTest: startTest,
  },
  {
    ...one(
      'founding: a node that ran alone serves alongside the cluster that it should join',
      `${membership}/join-checks/second-cluster.ts`,
      { 'if (conflict?.isOutranked)': 'if (conflict?.isOutranked && !reports)' },
    ),
    unitTest: `${membership}/join-checks/second-cluster.test.ts`,
  },
];
