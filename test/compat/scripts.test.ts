import { describe, expect, it } from 'vitest';
import { currentProgram, hasTerminal } from '../support/processes/mokv-process.ts';
import {
  hasReleased,
  releasedProgram,
  testedReleases,
} from '../support/processes/released-build.ts';
import { isFullRun } from '../support/run-length.ts';
import { seedsIn, testSeed } from '../support/seeded-random.ts';
import { formatDivergence } from './scripts/divergence.ts';
import { isExcused } from './scripts/exceptions.ts';
import { Release } from './scripts/release.ts';
import { findBreaks } from './scripts/run-script.ts';

const { MOKV_SCRIPT_SEEDS, MOKV_SCRIPT_RELEASE, MOKV_SCRIPT_BUILD } = process.env;

const seeds = MOKV_SCRIPT_SEEDS ? seedsIn(MOKV_SCRIPT_SEEDS) : [testSeed + 1];

/** A step takes about 0.5 s of CPU time. An administration script ends by itself, after at most 14 steps. */
const scripts = [
  { kind: 'deployment', isAtTerminal: false, steps: MOKV_SCRIPT_SEEDS ? 30 : 20 },
  { kind: 'deployment', isAtTerminal: true, steps: MOKV_SCRIPT_SEEDS ? 20 : 10 },
  { kind: 'administration', isAtTerminal: true },
] as const;

/** Only ends a test that hangs. Includes building the releases, on a busy machine. */
const timeoutMs = 600_000;

const canUseTerminal = hasTerminal('the scripts at a terminal');

for (const commit of MOKV_SCRIPT_RELEASE ? [MOKV_SCRIPT_RELEASE] : testedReleases) {
  describe.runIf(hasReleased(commit, `the scripts for ${commit}`))(`a script for ${commit}`, () => {
    for (const script of scripts) {
      const place = script.isAtTerminal ? 'at a terminal' : 'with pipes';
      it.runIf(canUseTerminal || !script.isAtTerminal).each(seeds)(
        `has the same results with this build (${script.kind} ${place}, seed %i)`,
        async (seed) => {
          const program = MOKV_SCRIPT_BUILD
            ? await releasedProgram(MOKV_SCRIPT_BUILD)
            : currentProgram;
          const breaks = await findBreaks({
            release: new Release(commit),
            program,
            seed,
            ...script,
          });
          const rerun = `MOKV_SCRIPT_RELEASE=${commit} MOKV_SCRIPT_SEEDS=${seed}`;
          expect(breaks.length, [rerun, ...breaks.map(formatDivergence)].join('\n\n')).toBe(0);
        },
        timeoutMs,
      );
    }
  });
}

// The tests below prove that the scripts find breaks that were released. After a change to the generator, find other
// seeds with MOKV_SCRIPT_RELEASE and MOKV_SCRIPT_BUILD.

describe.runIf(canProve('c18bc58', '20fae4b'))('a script for 0.3', () => {
  it.each([
    { seed: 10, steps: 3, refusals: ['would also delete'] },
    { seed: 22, steps: 13, refusals: ['would also revert', 'list item would inherit'] },
    { seed: 299, steps: 10, refusals: ['looks like a rename'] },
  ])(
    'finds that 0.4 wrongly refuses with $refusals',
    async ({ refusals, ...script }) => {
      const builds = { release: new Release('c18bc58'), program: await releasedProgram('20fae4b') };
      const breaks = await findBreaks({ ...builds, ...scripts[0], ...script });
      // 0.4 had no check codes. Even with one, no exception may excuse these refusals.
      const stderr = '[wrong-list-item] [sibling-tree]';
      const messages = breaks
        .filter((one) => !isExcused({ ...one, current: { ...one.current, stderr } }))
        .map(({ current }) => current.stderr);
      for (const refusal of refusals) expect(messages.join('')).toContain(refusal);
    },
    timeoutMs,
  );
});

describe.runIf(canProve('20fae4b', '7bb0012') && canUseTerminal)('a script for 0.4', () => {
  it.each([
    {
      what: 'asks a question',
      script: scripts[1],
      found: /different exit code: 0 became 9\n.*Continue\? \[y\/N\]/s,
    },
    {
      what: 'fails a restore drill',
      script: scripts[2],
      found: /^mokv check.*: different exit code: 0 became 8/,
    },
  ])(
    'finds that 0.5 $what',
    async ({ script, found }) => {
      const builds = { release: new Release('20fae4b'), program: await releasedProgram('7bb0012') };
      const breaks = await findBreaks({ ...builds, ...script, seed: 1 });
      expect(breaks.map(formatDivergence)).toContainEqual(expect.stringMatching(found));
    },
    timeoutMs,
  );
});

function canProve(release: string, build: string): boolean {
  const what = `the known breaks between ${release} and ${build}`;
  if (MOKV_SCRIPT_SEEDS) return false;
  if (isFullRun) return hasReleased(release, what) && hasReleased(build, what);
  process.stderr.write(`skipping ${what}: only .ci/run --full builds those releases\n`);
  return false;
}
