import { expect, it } from 'vitest';
import { commandsForEachTest } from '../../../../test/support/cli/command-cluster.ts';
import { notLeaderError } from '../../../shared/cluster/leader-errors.ts';

const cluster = commandsForEachTest();

async function errorWithoutLeader(line: string): Promise<string> {
  cluster.server.behavior = () => notLeaderError(undefined);
  return (await cluster.run(`${line} --timeout 1s`)).stderr;
}

it.each(['get a', 'list'])('%s suggests a stale read before a recovery', async (line) => {
  expect(await errorWithoutLeader(line)).toMatch(/hint: .*--consistency stale.*data recover/);
});

it.each(['set a 1', 'get a --max-lag 1s'])('%s does not suggest a stale read', async (line) => {
  expect(await errorWithoutLeader(line)).toMatch(/no leader\nhint: a quorum/);
});
