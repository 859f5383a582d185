import { rm } from 'node:fs/promises';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import {
  afterTarget,
  type CommandResult,
  type CommandRun,
  runCommand,
} from '../../../test/support/cli/command-run.ts';
import { createIdentities, FakeServer } from '../../../test/support/server/fake-server.ts';
import { MokvError } from '../../shared/errors.ts';

let home: string;
let server: FakeServer;

beforeAll(async () => {
  home = await createIdentities();
});

beforeEach(async () => {
  server = await new FakeServer({ home }).start();
});

afterEach(() => server.stop());

afterAll(() => rm(home, { recursive: true }));

describe('leave', () => {
  beforeEach(() => {
    const servers = ['n1', 'n2', 'n3'].map((id) => ({ id, addr: '127.0.0.1:9', voter: true }));
    server.status = { nodeId: 'n1', role: 'follower', leaderId: 'n2', servers };
  });

  it('prompts, removes the member through the leader, and only then leaves', async () => {
    expect(await mokv('leave', { typed: 'y\n' })).toEqual({
      exit: 0,
      stdout: 'n1 left\n',
      stderr: afterTarget(
        'removing n1 leaves 2 voters, which can lose 0. Remove and stop n1? [y/N] ',
      ),
    });
    expect(server.changes.map(([method]) => method)).toEqual(['removeMember', 'leave']);
  });

  it('does not leave if the leader rejects the removal', async () => {
    server.behavior = (method) =>
      method === 'removeMember' ? new MokvError('CONDITION_FAILED', 'no quorum') : 'respond';
    expect(await mokv('leave -y')).toEqual({ exit: 4, stdout: '', stderr: 'mokv: no quorum\n' });
    expect(server.calls).toEqual(['status', 'removeMember']);
  });

  it('needs no leader if the node is not a member', async () => {
    server.status = { ...server.status, servers: [] };
    expect(await mokv('leave -y -j')).toMatchObject({ exit: 0, stdout: '{"id":"n1"}\n' });
    expect(server.calls).toEqual(['status', 'leave']);
  });

  it('requires a single endpoint and confirmation', async () => {
    expect(await mokv('leave')).toMatchObject({ exit: 2 });
    const { exit, stderr } = await mokv(`leave -y -e ${server.endpoint},127.0.0.1:9`);
    expect({ exit, stderr }).toEqual({
      exit: 2,
      stderr:
        'mokv: expected exactly one endpoint, got 2\nhint: select a single node with -e HOST:PORT\n',
    });
    expect(server.calls).toEqual([]);
  });
});

/** Runs a space-separated command line. */
function mokv(line: string, options: CommandRun = {}): Promise<CommandResult> {
  const environment = { home, endpoints: server.endpoint };
  return runCommand(line.split(' '), { environment, ...options });
}
