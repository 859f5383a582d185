import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { type MarkName, markNames } from '../marks.ts';
import { runInSubprocess } from '../run-in-subprocess.ts';
import { seedsFrom } from '../run-seeds.ts';

const expectedMarks: MarkName[] = [
  'tornWrite',
  'lostWrite',
  'purgeErased',
  'restartAfterSegmentsWereRemoved',
  'replacedDirectoryStopped',
  'machineReimaged',
  'volumeReturned',
  'handedOverForPriority',
  'leafSplit',
  'branchSplit',
  'leavesJoined',
  'branchesJoined',
  'largeMessageDropped',
  'trialSparedLeader',
  'trialReplacedLeader',
  'trialOfEquallySlowDisks',
  ...markNames.filter((name) => name.startsWith('watch')),
  ...markNames.filter((name) => name.startsWith('guard') && name !== 'guardedWriteRestoredExpired'),
];

describe('the simulator', () => {
  it('finds no violations in additional seeds and reaches rare events', async () => {
    // Seed 35624 covers a replaced disk that returns, 74258 an image, and 80194 a missing volume and a watch that
    // survives a snapshot install.
    const { problems, seedsWithoutWrites, marks } = await runInSubprocess([
      ...seedsFrom(6, 16),
      35624,
      74258,
      80194,
    ]);
    expect(problems).toEqual([]);
    expect(seedsWithoutWrites).toEqual([]);
    expect(marks.counts.size).toBeGreaterThanOrEqual(40);
    expect([...marks.counts.keys()]).toEqual(expect.arrayContaining(expectedMarks));
  });

  it('recovers from a kill followed by a power failure at every pair of crash points', () => {
    const program = fileURLToPath(new URL('../crash-twice.ts', import.meta.url));
    const pairs = execFileSync(process.execPath, [program], { encoding: 'utf8' });
    expect(Number(pairs)).toBeGreaterThan(100);
  });
});
