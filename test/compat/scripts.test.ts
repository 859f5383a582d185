import { describe, expect, it } from 'vitest';
import { currentProgram } from '../support/processes/mokv-process.ts';
import {
  hasReleased,
  releasedCommits,
  releasedProgram,
} from '../support/processes/released-build.ts';
import { seedsIn } from '../support/seeded-random.ts';
import { formatDivergence } from './scripts/divergence.ts';
import { isExcused } from './scripts/exceptions.ts';
import { Release } from './scripts/release.ts';
import { findBreaks } from './scripts/run-script.ts';

const { MOKV_SCRIPT_SEEDS, MOKV_SCRIPT_RELEASE, MOKV_SCRIPT_BUILD } = process.env;

/** A step takes about 0.5 s of CPU time. */
const steps = MOKV_SCRIPT_SEEDS ? 30 : 20;

/** Includes building the releases, on a busy machine. */
const timeoutMs = 300_000;

for (const commit of MOKV_SCRIPT_RELEASE ? [MOKV_SCRIPT_RELEASE] : releasedCommits) {
  describe.runIf(hasReleased(commit, `the scripts for ${commit}`))(`a script for ${commit}`, () => {
    it.each(seedsIn(MOKV_SCRIPT_SEEDS ?? '1'))(
      'has the same results with this build (seed %i)',
      async (seed) => {
        const program = MOKV_SCRIPT_BUILD
          ? await releasedProgram(MOKV_SCRIPT_BUILD)
          : currentProgram;
        const breaks = await findBreaks({ release: new Release(commit), program, seed, steps });
        const rerun = `MOKV_SCRIPT_RELEASE=${commit} MOKV_SCRIPT_SEEDS=${seed}`;
        expect(breaks.length, [rerun, ...breaks.map(formatDivergence)].join('\n\n')).toBe(0);
      },
      timeoutMs,
    );
  });
}

/** After a change to the generator, find other seeds with MOKV_SCRIPT_BUILD=20fae4b. */
const knownBreaks = [
  { seed: 10, steps: 3, refusals: ['would also delete'] },
  { seed: 22, steps: 13, refusals: ['would also revert', 'list item would inherit'] },
  { seed: 299, steps: 10, refusals: ['looks like a rename'] },
];

describe.runIf(!MOKV_SCRIPT_SEEDS && hasReleased('20fae4b', 'the scripts for known breaks'))(
  'a script for 0.3',
  () => {
    it.each(knownBreaks)(
      'finds that 0.4 wrongly refuses with $refusals',
      async ({ refusals, ...script }) => {
        const program = await releasedProgram('20fae4b');
        const breaks = await findBreaks({ release: new Release('c18bc58'), program, ...script });
        // 0.4 had no check codes. Even with one, no exception may excuse these refusals.
        const stderr = '[wrong-list-item] [sibling-tree]';
        const messages = breaks
          .filter((one) => !isExcused({ ...one, current: { ...one.current, stderr } }))
          .map(({ current }) => current.stderr);
        for (const refusal of refusals) expect(messages.join('')).toContain(refusal);
      },
      timeoutMs,
    );
  },
);
