import type { ChildProcess } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { copyFile, mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { until } from '../../support/poll.ts';
import { CommandProcess, NodeProcess } from '../../support/processes/mokv-process.ts';
import {
  createGossipCluster,
  joinerFlags,
  makeLeader,
  rolesOf,
  untilReady,
  untilVoters,
} from '../../support/processes/node-clusters.ts';

const three = ['n1', 'n2', 'n3'];

// The tests run in order: n3 leaves in the second to last, and n2 is killed in the last.
describe('the operator of a three-node gossip cluster', () => {
  let home: string;
  let nodes: readonly [NodeProcess, NodeProcess, NodeProcess];
  let leaver: ChildProcess | undefined;

  beforeAll(async () => {
    home = await mkdtemp(join(tmpdir(), 'mokv-operator-'));
    const [first, second, third] = await createGossipCluster(home);
    nodes = [
      await withOwnKeyFile('n1', first, ['--node-name', 'n1', '--data-dir', join(home, 'n1')]),
      await withOwnKeyFile('n2', second, joinerFlags(home, 'n2', [first])),
      await withOwnKeyFile('n3', third, joinerFlags(home, 'n3', [first])),
    ];
    [, , leaver] = nodes.map((node) => node.spawn());
    await untilReady(nodes);
    await untilVoters(nodes[0], three);
    expect(await nodes[1].run(['wait', '--nodes', '3'])).toMatchObject({ code: 0 });
  });

  afterAll(async () => {
    for (const node of nodes) await node.end('SIGKILL');
    await rm(home, { recursive: true });
  });

  it('sees all members from every node', async () => {
    for (const node of nodes) {
      const { stdout } = await node.run(['gossip', 'members']);
      const lines = stdout
        .trimEnd()
        .split('\n')
        .map((line) => line.split('\t'));
      expect(lines.map(([name, status, addr]) => [name, status, addr])).toEqual(
        nodes.map(({ ports }, index) => [three[index], 'alive', `127.0.0.1:${ports.gossip}`]),
      );
      const { members } = JSON.parse((await node.run(['member', 'list', '-j'])).stdout);
      members.sort((a: { id: string }, b: { id: string }) => (a.id < b.id ? -1 : 1));
      expect(members).toMatchObject(
        nodes.map(({ endpoint, ports }, index) => ({
          id: three[index],
          gossip: 'alive',
          addr: endpoint,
          announced_addr: endpoint,
          gossip_addr: `127.0.0.1:${ports.gossip}`,
          version: expect.any(String),
          certificate_expiry_ms: expect.any(Number),
          problem: null,
        })),
      );
    }
    const rtt = async () => (await nodes[0].run(['gossip', 'rtt', 'n2', 'n3'])).code === 0;
    await until('a round-trip time', async () => (await rtt()) || undefined);
    expect(await nodes[0].run(['gossip', 'rtt', 'n9'])).toMatchObject({ code: 3 });
  });

  it('gets a healthy report from doctor', async () => {
    const { code, stdout, stderr } = await nodes[2].run(['doctor']);
    expect({ code, stdout, stderr }).toEqual({
      code: 0,
      stdout: 'healthy: 3 voters, needs 2, can lose 1\n',
      stderr: '',
    });
  });

  it('rotates the gossip key', async () => {
    const old = (await readFile(join(home, '.mokv', 'gossip.key'), 'utf8')).trim();
    const next = randomBytes(32).toString('base64');
    const keys = (operation: string, key: string) =>
      nodes[1].run(['gossip', 'keys', operation, '-'], { stdin: `${key}\n` });
    const done = { code: 0, stdout: 'n1: OK\nn2: OK\nn3: OK\n', stderr: '' };
    expect(await keys('install', next)).toEqual(done);
    expect(await keys('use', next)).toEqual(done);
    expect(await keys('remove', next)).toMatchObject({ code: 8 });
    expect(await keys('remove', old)).toEqual(done);
    expect(await nodes[0].run(['gossip', 'keys', 'list'])).toEqual({
      code: 0,
      stdout: `${next}\ton 3 of 3 members\tprimary on 3\n`,
      stderr: '',
    });
    expect(await readFile(join(home, 'n2.gossip.key'), 'utf8')).toContain(next);
    for (const node of nodes) expect(node.log).not.toContain(next);
  });

  it('is warned that a rotation skipped a stopped member, and brings it back with the hint', async () => {
    const [stopped, running] = nodes;
    const keys = (...words: string[]) => running.run(['gossip', 'keys', ...words]);
    const untilStatus = (status: string) =>
      until(`n1 to be ${status}`, async () => {
        const { stdout } = await running.run(['gossip', 'members']);
        return stdout.includes(`n1\t${status}`) || undefined;
      });
    const [old = ''] = (await keys('list')).stdout.split('\t');
    const next = randomBytes(32).toString('base64');
    await stopped.end('SIGTERM');
    await untilStatus('failed');
    for (const words of [
      ['install', next],
      ['use', next],
      ['remove', old],
    ]) {
      expect(await keys(...words)).toEqual({
        code: 0,
        stdout: 'n2: OK\nn3: OK\n',
        stderr: expect.stringMatching(
          /^mokv: n1 was not reached .*\nhint: .*copy .* from n2 to n1/,
        ),
      });
    }
    await copyFile(join(home, 'n2.gossip.key'), join(home, 'n1.gossip.key'));
    await stopped.start();
    await untilStatus('alive');
    expect(await keys('list')).toEqual({
      code: 0,
      stdout: `${next}\ton 3 of 3 members\tprimary on 3\n`,
      stderr: '',
    });
  });

  it('joins manually and sees why a join failed', async () => {
    const [first, second] = nodes.map(({ ports }) => `127.0.0.1:${ports.gossip}`);
    expect(await nodes[0].run(['gossip', 'join', `${second}`])).toMatchObject({
      code: 0,
      stdout: `joined ${second}\n`,
    });
    const nobody = `127.0.0.1:${nodes[2].ports.metrics}`;
    for (const addr of [`${first}`, nobody]) {
      const { code, stderr } = await nodes[0].run(['gossip', 'join', addr]);
      expect({ code, stderr }).toEqual({
        code: 6,
        stderr: expect.stringContaining(`mokv: failed to join any member: ${addr}: `),
      });
    }
    expect(await nodes[0].run(['gossip', 'force-leave', 'n2'])).toMatchObject({ code: 4 });
  });

  it('makes the leader leave and shut down gracefully, and sees the event', async () => {
    await makeLeader(nodes[0], 'n3');
    const env = { HOME: home, MOKV_ENDPOINTS: nodes[0].endpoint };
    const events = new CommandProcess(['gossip', 'events', '-f', '-j'], env);
    onTestFinished(() => void events.child.kill('SIGKILL'));
    await until('the subscription', async () => {
      await nodes[0].run(['gossip', 'event', 'probe']);
      return events.stdout.includes('probe') || undefined;
    });
    const ended = new Promise((resolve) => leaver?.once('close', resolve));
    expect(await nodes[2].run(['leave'])).toMatchObject({ code: 2 });
    expect(await nodes[2].run(['leave', '-y'])).toEqual({
      code: 0,
      stdout: 'n3 left\n',
      stderr: '',
    });
    expect(await ended).toBe(0);
    expect(nodes[2].log).not.toContain('still counts on this node');
    await until('two voters', async () => {
      const roles = await rolesOf(nodes[0]);
      return Object.keys(roles).length === 2 || undefined;
    });
    await events.printed('"reap"');
    const { stdout } = await events.end('SIGINT');
    const seen = stdout
      .trimEnd()
      .split('\n')
      .map((line) => JSON.parse(line));
    expect(seen.filter(({ member }) => member?.name === 'n3')).toEqual([
      { time_ms: expect.any(Number), type: 'leave', member: expect.any(Object) },
      { time_ms: expect.any(Number), type: 'reap', member: expect.any(Object) },
    ]);
    expect(await nodes[0].run(['wait', '--leader'])).toMatchObject({ code: 0 });
  });

  it('gets a diagnosis from doctor when a node dies', async () => {
    await nodes[1].end('SIGKILL');
    await until('no leader', async () => {
      return (await nodes[0].run(['doctor'])).stdout.includes('no leader') || undefined;
    });
    const { code, stdout } = await nodes[0].run(['doctor', '-j']);
    const { healthy, findings } = JSON.parse(stdout);
    expect({ code, healthy, worst: findings[0] }).toEqual({
      code: 8,
      healthy: false,
      worst: {
        severity: 'critical',
        what: 'there is no leader: reads and writes are unavailable',
        evidence: expect.stringContaining('1 of 2 voters in contact, 2 needed; unreachable: n2'),
        code: 'no-leader',
        subjects: [],
        remedy: expect.stringMatching(/on n2; .* start it with its data; .*mokv data recover$/),
      },
    });
    expect(await nodes[0].run(['leave', '-y', '--timeout', '2s'])).toMatchObject({ code: 6 });
  });

  /** Recreates the node with its own gossip key file, because each node rewrites that file. */
  async function withOwnKeyFile(
    name: string,
    { ports }: NodeProcess,
    flags: readonly string[],
  ): Promise<NodeProcess> {
    const file = join(home, `${name}.gossip.key`);
    await copyFile(join(home, '.mokv', 'gossip.key'), file);
    return NodeProcess.create(home, [...flags, '--gossip-key-file', file], ports);
  }
});
