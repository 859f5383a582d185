import { expect, it } from 'vitest';
import { compareReports, type Verdicts } from './verdicts.ts';

/**
 * Returns n1's verdicts after rounds of reports from n1, n2, etc. A report is one letter each for the value hash,
 * metadata hash and lineage, followed by the index. `-` means no report.
 */
function standingsAfter(voters: number, ...rounds: string[]): string {
  let standings: Verdicts = new Map();
  for (const round of rounds) {
    const reports = round.split(' ').flatMap((word, place) => {
      const [values = '', metadata = '', lineage = '', index] = word;
      const report = { index: Number(index), values, metadata, lineage };
      return word === '-' ? [] : [[`n${place + 1}`, report] as const];
    });
    standings = compareReports(standings, {
      self: 'n1',
      nowMs: 0,
      reports: new Map(reports),
      voters: Array.from({ length: voters }, (_, place) => `n${place + 1}`),
    });
  }
  return [...standings].map(([id, { type }]) => `${id} ${type}`).join();
}

it.each([
  ['all nodes agree', 3, ['aaa1 aaa1 aaa1'], ''],
  ['a peer has different values', 3, ['aaa1 baa1 aaa1'], 'n2 diverged'],
  ['the local node has different metadata', 3, ['aba1 aaa1 aaa1'], 'n1 diverged'],
  ['a peer has applied different entries', 3, ['aaa1 bbb1 aaa1'], 'n2 diverged'],
  ['a node started from a mökv snapshot', 3, ['aaa1 abb1 aaa1'], ''],
  ['reports are for different indices', 3, ['baa2 aaa1 aaa1'], ''],
  ['the third node runs an older release', 3, ['aaa1 baa1 -'], 'n2 disputed'],
  ['the third node reports later', 3, ['aaa1 baa1 -', 'aaa1 baa1 baa1'], 'n1 diverged'],
  ['all nodes differ', 3, ['aaa1 baa1 caa1'], 'n2 disputed,n3 disputed'],
  ['two of five agree', 5, ['aaa1 baa1 aaa1 - -'], 'n2 disputed'],
  ['a non-voter differs from the only voter', 1, ['aaa1 baa1'], 'n2 disputed'],
  ['a non-voter differs from the voters', 2, ['aaa1 aaa1 baa1'], 'n3 diverged'],
  [
    'non-voters outnumber the voters',
    2,
    ['aaa1 aaa1 baa1 baa1 baa1'],
    'n3 diverged,n4 diverged,n5 diverged',
  ],
  ['the next round is in progress', 3, ['baa1 aaa1 aaa1', 'aaa2 aaa1 aaa1'], 'n1 diverged'],
  ['the next round has no majority', 3, ['aaa1 baa1 aaa1', 'aaa2 baa2 aaa1'], 'n2 diverged'],
  ['a diverged node agrees again', 3, ['baa1 aaa1 aaa1', 'aaa2 aaa2 aaa1'], ''],
  ['a diverged node has restarted', 3, ['aaa1 baa1 aaa1', 'aaa1 - aaa1'], ''],
  ['a dispute is resolved', 2, ['aaa1 baa1', 'aaa2 aaa2'], ''],
])('reaches a verdict when %s', (_, voters, rounds, expected) => {
  expect(standingsAfter(voters, ...rounds)).toBe(expected);
});
