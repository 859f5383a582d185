import { writeFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { startGossipNode } from '../../../src/node/gossip/gossip-node.ts';
import { buildGossipTags } from '../../../src/node/membership/own-tags.ts';
import { CapturedLog } from '../../support/captured-log.ts';
import { until } from '../../support/poll.ts';
import { NodeProcess } from '../../support/processes/mokv-process.ts';
import {
  createGossipCluster,
  createJoiner,
  joinerFlags,
  rolesOf,
  untilReady,
  untilVoters,
} from '../../support/processes/node-clusters.ts';

const three = ['n1', 'n2', 'n3'];

// The tests run in order, and each leaves n1, n2 and n3 running as voters.
describe('three nodes that find each other by gossip', () => {
  let home: string;
  let nodes: readonly [NodeProcess, NodeProcess, NodeProcess];
  const others: NodeProcess[] = [];

  beforeAll(async () => {
    home = await mkdtemp(join(tmpdir(), 'mokv-gossip-'));
    nodes = await createGossipCluster(home);
    for (const node of nodes) node.spawn();
  });

  afterEach(async () => {
    for (const node of others.splice(0)) await node.end('SIGKILL');
  });

  afterAll(async () => {
    for (const node of nodes) await node.end('SIGKILL');
    await rm(home, { recursive: true });
  });

  it('form a cluster of three voters when started simultaneously', async () => {
    await untilReady(nodes);
    await untilVoters(nodes[0], three);
    expect(await nodes[2].run(['set', 'k', 'v'])).toMatchObject({ code: 0 });
    expect(await nodes[1].run(['get', 'k'])).toMatchObject({ code: 0, stdout: 'v' });
  });

  it('keep a killed or stopped follower as a member, and catch it up on restart', async () => {
    for (const signal of ['SIGKILL', 'SIGTERM'] as const) {
      const failed = untilOneMore(nodes[0], 'n3', 'gossip member failed');
      await nodes[2].end(signal);
      await failed();
      expect(Object.keys(await rolesOf(nodes[0])).sort()).toEqual(three);
      expect(await nodes[0].run(['set', signal, 'x'])).toMatchObject({ code: 0 });
      await nodes[2].start();
      expect(await nodes[2].run(['get', signal])).toMatchObject({ code: 0, stdout: 'x' });
      await untilVoters(nodes[0], three);
    }
  });

  it('add a fourth node through any member, adopt its election timeout, and let it leave', async () => {
    const fourth = await joiner(
      'n4',
      [nodes[2]],
      ['--leave-on-terminate', '--election-timeout=2s'],
    );
    await fourth.start();
    await untilVoters(nodes[0], [...three, 'n4']);
    expect(await fourth.run(['get', 'k'])).toMatchObject({ stdout: 'v' });
    for (const node of nodes) await node.logged('"ms":2000');
    expect((await nodes[1].run(['status'])).stdout).toContain('election timeout 2s');
    const left = untilOneMore(nodes[0], 'n4', 'gossip member left');
    expect(await fourth.end('SIGTERM')).toBe(0);
    expect(fourth.log).not.toContain('still counts on this node');
    await untilVoters(nodes[0], three);
    await left();
    for (const node of nodes) await node.logged('"ms":1000');
  });

  it('re-add a voter that restarts with an empty disk', async () => {
    await nodes[2].end('SIGKILL');
    await rm(join(home, 'n3'), { recursive: true });
    const before = await leaderView();
    const changed = untilOneMore(nodes[0], 'n3', 'gossip member changed');
    await nodes[2].start();
    await until('n3 to be demoted, recorded and promoted', async () => {
      const { configuration } = await leaderView();
      return configuration >= before.configuration + 3 || undefined;
    });
    await untilVoters(nodes[0], three);
    await untilReady(nodes);
    await changed(); // n3 withdraws its join request
    const after = await leaderView();
    expect(await nodes[2].run(['get', 'k', '--consistency', 'stale'])).toMatchObject({
      stdout: 'v',
    });
    expect((await leaderView()).configuration).toBe(after.configuration);
    expect((await leaderView()).log).toContain(
      '"member":"n3","msg":"a member has a new data directory"',
    );
  });

  it('recover the first node when it restarts immediately with an empty disk and no seeds', async () => {
    await nodes[0].end('SIGKILL');
    await rm(join(home, 'n1'), { recursive: true });
    nodes = [nodes[0].with('--bootstrap=false'), nodes[1], nodes[2]];
    await nodes[0].start();
    const waited = await nodes[0].run(['wait', '--nodes', '3']);
    expect(waited).toMatchObject({ code: 0 });
    for (const id of ['n2', 'n3']) await nodes[0].logged(`"member":"${id}"`);
    expect((await nodes[0].run(['status'])).stdout).toContain('3 voters, needs 2, can lose 1');
  });

  it("update a voter's address when its port changes", async () => {
    await nodes[2].end('SIGTERM');
    const { gossip } = nodes[2].ports;
    const moved = await NodeProcess.create(home, joinerFlags(home, 'n3', [nodes[0]]), { gossip });
    nodes = [nodes[0], nodes[1], moved];
    await moved.start();
    await until('the new address', async () => {
      const { stdout } = await nodes[0].run(['servers']);
      return stdout.includes(moved.endpoint) || undefined;
    });
    await untilVoters(nodes[0], three);
    expect(await moved.run(['get', 'k'])).toMatchObject({ stdout: 'v' });
  });

  it('reject a node with a duplicate name, which logs the error and exits', async () => {
    const flags = joinerFlags(home, 'n3', [nodes[0]]).map((flag) =>
      flag === join(home, 'n3') ? join(home, 'second') : flag,
    );
    const second = await NodeProcess.create(home, flags);
    others.push(second);
    const child = second.spawn();
    await until('the second n3 to end', () => child.exitCode ?? undefined);
    expect(child.exitCode).toBe(78);
    // The probe of the registered address usually finishes before the gossip pool's vote.
    const duplicate = /n3 is already running at its|another node in the gossip pool is named n3/;
    await second.logged(duplicate);
    expect(nodes[2].log).not.toMatch(duplicate);
    await healthy();
    expect((await nodes[0].run(['servers'])).stdout).toContain(nodes[2].endpoint);
  });

  it('ignore a node with a different gossip key', async () => {
    const key = join(home, 'other.key');
    writeFileSync(key, `${Buffer.alloc(32, 7).toString('base64')}\n`, { mode: 0o600 });
    const stranger = await joiner('n5', [nodes[0]], ['--gossip-key-file', key]);
    stranger.spawn();
    await stranger.logged('a gossip member could not be joined');
    await healthy();
    expect(await stranger.isReady()).toBe(false);
  });

  it("do not add a member that advertises another node's address", async () => {
    const impostor = await startGossipNode({
      bindAddress: { host: '127.0.0.1', port: 0 },
      name: 'n6',
      tags: buildGossipTags({ rpcAddress: nodes[2].endpoint, joinToken: 'abc' }, []),
      keyFile: join(home, '.mokv', 'gossip.key'),
      seeds: [{ host: '127.0.0.1', port: nodes[0].ports.gossip }],
      snapshotFile: undefined,
      log: new CapturedLog(),
      onEvent: () => {},
      onFailure: () => {},
    });
    await until('the leader to say so', async () => {
      const { log } = await leaderView();
      return log.includes('"member":"n6","step":"add","reason"') || undefined;
    });
    await impostor.stop();
    await healthy();
  });

  async function joiner(
    name: string,
    seeds: readonly NodeProcess[],
    flags: readonly string[],
  ): Promise<NodeProcess> {
    const node = await createJoiner(home, name, seeds, flags);
    others.push(node);
    return node;
  }

  async function healthy(): Promise<void> {
    await untilVoters(nodes[0], three);
    for (const node of nodes) {
      expect(await node.run(['set', 'healthy', 'x'])).toMatchObject({ code: 0 });
    }
  }

  async function leaderView(): Promise<{ configuration: number; log: string }> {
    const id = await until('a leader', async () => {
      const { code, stdout } = await nodes[0].run(['leader', 'show', '-j']);
      return code === 0 ? (JSON.parse(stdout) as { id: string }).id : undefined;
    });
    const leader = nodes[three.indexOf(id)] ?? nodes[0];
    // Read first, so that the configuration includes every change that the log reports.
    const { log } = leader;
    const { stdout } = await leader.run(['raft', 'info', '-j']);
    const { configuration_index: configuration } = JSON.parse(stdout);
    return { configuration, log };
  }
});

it('a missing gossip key fails startup with the file name and a hint', async () => {
  const home = await mkdtemp(join(tmpdir(), 'mokv-gossip-'));
  const missing = join(home, 'missing.key');
  const node = await NodeProcess.create(home, ['--gossip-key-file', missing]);
  const child = node.spawn();
  await until('the node to end', () => child.exitCode ?? undefined);
  await rm(home, { recursive: true });
  expect(child.exitCode).toBe(78);
  await node.logged(missing);
  await node.logged('--insecure-gossip');
});

/** Returns a function that waits until the node logs `message` for the member one more time. */
function untilOneMore(node: NodeProcess, member: string, message: string): () => Promise<void> {
  const count = (): number =>
    node.log
      .split('\n')
      .filter((line) => line.includes(`"member":"${member}"`) && line.includes(message)).length;
  const before = count();
  return async () => {
    await until(`${message}: ${member}`, () => count() > before || undefined);
  };
}
