import { rm } from 'node:fs/promises';
import { afterAll, afterEach, beforeAll, beforeEach, expect, it } from 'vitest';
import { type CommandResult, runCommand } from '../../../test/support/cli/command-run.ts';
import { createIdentities, FakeServer } from '../../../test/support/server/fake-server.ts';
import { MokvError } from '../../shared/errors.ts';

let home: string;
let server: FakeServer;

beforeAll(async () => {
  home = await createIdentities();
});

beforeEach(async () => {
  server = await new FakeServer({ home }).start();
  server.status = {
    nodeId: 'n1',
    role: 'leader',
    leaderId: 'n1',
    leaderAddr: '10.0.0.1:8400',
    term: 7,
  };
});

afterEach(() => server.stop());

afterAll(() => rm(home, { recursive: true }));

it.each([
  ['leader show', 'n1\t10.0.0.1:8400\n'],
  ['leader show -j', '{"id":"n1","addr":"10.0.0.1:8400","term":7}\n'],
  ['leader transfer n3', 'n3 leads\n'],
  ['leader transfer', 'n2 leads\n'],
  ['leader transfer n3 -j', '{"id":"n3"}\n'],
  ['leader step-down', 'OK\n'],
  ['leader step-down -q', ''],
])('%s', async (line, stdout) => {
  expect(await mokv(line)).toEqual({ exit: 0, stdout, stderr: '' });
});

it('succeeds in a transfer to the leader, but not to another rejected target', async () => {
  server.answers.transferLeadership = () => {
    throw new MokvError('INVALID_ARGUMENT', 'rejected');
  };
  expect(await mokv('leader transfer n1')).toEqual({
    exit: 0,
    stdout: 'n1 leads\n',
    stderr: 'mokv: n1 is already the leader\n',
  });
  expect(await mokv('leader transfer n2')).toMatchObject({ exit: 2, stdout: '' });
});

it('shows no leader during an election', async () => {
  server.status = { ...server.status, role: 'candidate', leaderId: '', leaderAddr: '' };
  const { exit, stdout, stderr } = await mokv('leader show');
  expect({ exit, stdout, line: stderr.split('\n')[0] }).toEqual({
    exit: 6,
    stdout: '',
    line: 'mokv: n1 has no leader in term 7',
  });
});

function mokv(line: string): Promise<CommandResult> {
  return runCommand(line.split(' '), { environment: { home, endpoints: server.endpoint } });
}
