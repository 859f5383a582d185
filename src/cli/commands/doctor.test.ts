import { rm } from 'node:fs/promises';
import {
  afterAll,
  afterEach,
  beforeAll,
  beforeEach,
  describe,
  expect,
  it,
  onTestFinished,
} from 'vitest';
import { type CommandResult, runCommand } from '../../../test/support/cli/command-run.ts';
import { createIdentities, FakeServer } from '../../../test/support/server/fake-server.ts';
import { stallProofClockForFile } from '../../../test/support/stall-proof-clock.ts';
import { MokvError } from '../../shared/errors.ts';
import { encodeEvent } from '../../shared/events/event-codec.ts';

stallProofClockForFile();

let home: string;
let server: FakeServer;

const n1 = {
  name: 'n1',
  status: 'alive',
  addr: '10.0.0.1:8401',
  tags: { rpc_addr: '10.0.0.1:8400', mokv: '1.2.0' },
};

beforeAll(async () => {
  home = await createIdentities();
});

beforeEach(async () => {
  server = await new FakeServer({ home }).start();
});

afterEach(() => server.stop());

afterAll(() => rm(home, { recursive: true }));

describe('doctor', () => {
  beforeEach(() => {
    server.status = {
      nodeId: 'n1',
      role: 'leader',
      leaderId: 'n1',
      ready: true,
      version: '1.2.0',
      certificateExpiryMs: Date.now() + 100 * 86_400_000,
      appliedIndex: 1,
      commitIndex: 1,
      lastIndex: 1,
      servers: [{ id: 'n1', addr: '10.0.0.1:8400', voter: true }],
    };
    server.pool = { nodeId: 'n1', encrypted: true, members: [n1] };
  });

  it('reports skew against this machine and a store clock that is ahead, as notices', async () => {
    const wallClockMs = Date.now() - 3_630_000;
    server.status = { ...server.status, wallClockMs, storeClockMs: wallClockMs + 7_200_000 };
    expect(await mokv('doctor')).toMatchObject({
      exit: 0,
      stdout: expect.stringMatching(
        /clock skew.*n1 is 1h0m behind.*store clock.*2h0m ahead of n1/s,
      ),
    });
  });

  it("warns about a store clock that has not followed the leader's clock", async () => {
    const wallClockMs = Date.now();
    server.status = { ...server.status, wallClockMs, storeClockMs: wallClockMs - 7_200_000 };
    expect((await mokv('doctor')).stdout).toMatch(/warning: n1's clock stepped.*2h0m behind n1/s);
  });

  it("reports rapid elections by the node's clock, and works without access to events", async () => {
    const wallClockMs = Date.now() - 3_600_000;
    server.status = { ...server.status, wallClockMs };
    server.clusterEvents = [1, 2, 3, 4, 5, 6].map((term) => ({
      ...encodeEvent({ code: 'leader-elected', leader: 'n1', term }),
      cause: '',
      nodeId: 'n1',
      timeMs: wallClockMs,
    }));
    expect(await mokv('doctor')).toMatchObject({
      exit: 8,
      stdout: expect.stringMatching(/^warning: the leader keeps changing.*n1 saw 6 elections/s),
    });
    expect((await mokv('status')).stdout).toContain('! the leader keeps changing');
    server.behavior = (method) =>
      method === 'events' ? new MokvError('PERMISSION_DENIED', 'you may not') : 'respond';
    expect(await mokv('doctor')).toMatchObject({ exit: 0 });
  });

  it('prints a single line for a healthy cluster', async () => {
    expect(await mokv('doctor')).toEqual({
      exit: 0,
      stdout: 'healthy: 1 voter, needs 1, can lose 0\n',
      stderr: '',
    });
    expect((await mokv('doctor -j')).stdout).toBe('{"healthy":true,"findings":[]}\n');
  });

  it('distinguishes a member with an untrusted certificate from one that is down', async () => {
    const otherHome = await createIdentities();
    const foreign = await new FakeServer({ home: otherHome }).start();
    onTestFinished(async () => {
      foreign.stop();
      await rm(otherHome, { recursive: true });
    });
    const n2 = { id: 'n2', addr: foreign.endpoint, voter: true };
    server.status = { ...server.status, servers: [...(server.status.servers ?? []), n2] };
    expect((await mokv('doctor')).stdout).toMatch(
      /^critical: n2 is running, but its certificate was rejected\n.*was issued by a CA named "mokv CA"/,
    );
  });

  it('prints the evidence and the fix, and fails', async () => {
    server.pool = { ...server.pool, encrypted: false };
    const stderr =
      'mokv: 1 finding: gossip is not encrypted: anyone who can reach the port can join and evict members\n';
    expect(await mokv('doctor')).toEqual({
      exit: 8,
      stdout:
        'warning: gossip is not encrypted: anyone who can reach the port can join and evict members\n' +
        '  seen: n1 has no gossip-key-file\n' +
        '  do:   start every node with the same --gossip-key-file\n',
      stderr,
    });
    expect(await mokv('doctor -q')).toEqual({ exit: 8, stdout: '', stderr });
  });

  it('fails as unavailable when no server responds', async () => {
    expect(await mokv('doctor -e 127.0.0.1:9')).toMatchObject({ exit: 6, stdout: '' });
  });
});

/** Runs a space-separated command line. */
function mokv(line: string): Promise<CommandResult> {
  const environment = { home, endpoints: server.endpoint };
  return runCommand(line.split(' '), { environment });
}
