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

// Shows that the test can fail. After a change to the generator, find another seed with MOKV_SCRIPT_BUILD=20fae4b.
it.runIf(!MOKV_SCRIPT_SEEDS && hasReleased('20fae4b', 'the scripts for a known break'))(
  'finds that 0.4 refused an edit of a list item that 0.3 applied',
  async () => {
    const [release, program] = [new Release('c18bc58'), await releasedProgram('20fae4b')];
    const breaks = await findBreaks({ release, program, seed: 1, steps: 20 });
    // 0.4 had no check codes. Even with the code, no exception may excuse the refusal.
    const refusals = breaks
      .filter(({ current }) => current.stderr.includes('list item would inherit'))
      .map((one) => ({ ...one, current: { ...one.current, stderr: '[wrong-list-item]' } }));
    expect(refusals.map(isExcused)).toContain(false);
  },
  timeoutMs,
);
