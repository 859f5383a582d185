import type { Random } from '../../src/shared/random.ts';

const { MOKV_TEST_SEED = '0' } = process.env;
if (!/^\d{1,9}$/.test(MOKV_TEST_SEED)) {
  throw new Error(`MOKV_TEST_SEED must be a number of 1 to 9 digits, got "${MOKV_TEST_SEED}"`);
}

/** The seed of the run, which tests add to their own seeds. It is 0 unless `.ci/run --full` or you set another. */
export const testSeed = Number(MOKV_TEST_SEED);

/** The sfc32 PRNG. A seed yields the same sequence on every platform. */
export function seededRandom(seed: number): Random {
  let a = 0x9e3779b9;
  let b = 0x243f6a88;
  let c = seed | 0;
  let counter = 1;
  const next = (): number => {
    const sum = (a + b + counter) | 0;
    counter = (counter + 1) | 0;
    a = b ^ (b >>> 9);
    b = (c + (c << 3)) | 0;
    c = ((c << 21) | (c >>> 11)) + sum;
    c |= 0;
    return (sum >>> 0) / 2 ** 32;
  };
  for (let warmUp = 0; warmUp < 12; warmUp += 1) next();
  return next;
}

/** Parses one seed, or a range such as 100-399. */
export function seedsIn(range: string): number[] {
  const [first = 1, last = first] = range.split('-').map(Number);
  return Array.from({ length: last - first + 1 }, (_, index) => first + index);
}
