import { expect, it } from 'vitest';
import { corpusOf, decodeAll, mutated } from '../fuzz/gossip-target.ts';
import { scaledRuns } from '../support/run-length.ts';
import { seededRandom, testSeed } from '../support/seeded-random.ts';

const corpus = corpusOf(new URL('vectors/serf-vectors.json', import.meta.url));

it('decodes mutated agent traffic consistently and without crashing', () => {
  const random = seededRandom(testSeed + 20_261_126);
  const failures: string[] = [];
  for (let round = 0; round < scaledRuns(100_000) && failures.length === 0; round += 1) {
    const input = mutated(corpus, random);
    try {
      decodeAll(input);
    } catch (error) {
      failures.push(`round ${round}, ${input.kind} ${input.bytes.toString('hex')}: ${error}`);
    }
  }
  expect(failures).toEqual([]);
});
