import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { watch } from 'node:fs';
import { cp, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { until } from '../../support/poll.ts';
import {
  type CommandResult,
  currentProgram,
  mokv,
  NodeProcess,
} from '../../support/processes/mokv-process.ts';
import { startThreeNodes } from '../../support/processes/node-clusters.ts';
import {
  releasedCommits,
  releasedSamples,
  sampleFacts,
} from '../../support/processes/released-build.ts';

interface Recovered {
  readonly cluster: { readonly id: string };
  readonly rev: number;
  readonly aside: string;
}

interface Info {
  readonly commit_index: number;
  readonly last: { readonly index: number };
  readonly cluster: { readonly id: string } | null;
  readonly store: { readonly keys: number; readonly revision: number };
}

let home: string;
let nodes: NodeProcess[];

beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), 'mokv-recovery-'));
  nodes = [];
});

afterEach(async () => {
  for (const node of nodes) await node.end('SIGKILL');
  await rm(home, { recursive: true });
});

describe('the last of three nodes', () => {
  it('becomes a new cluster that the other nodes can join once empty', async () => {
    nodes = [...(await startThreeNodes(home))];
    const [first, second, last] = nodes as [NodeProcess, NodeProcess, NodeProcess];
    await mustRun(first, 'set', 'a', '1');
    await mustRun(first, 'set', 'b', '1');
    const { rev } = JSON.parse((await mustRun(last, 'get', 'a', '--meta', '-j')).stdout) as {
      rev: number;
    };
    expect(await data('info')).toMatchObject({ code: 2 });
    for (const node of nodes) await node.end('SIGKILL');
    await expectOnlyStaleReads(last);
    const before = JSON.parse((await data('info', '-j')).stdout) as Info;
    const { stdout, stderr } = await data('recover', '-y', '-j');
    const recovered = JSON.parse(stdout) as Recovered;
    expect(stderr).toMatch(/^n3 has 2 keys at revision 2, up to entry \d+ of term \d+\.$/m);
    // The warning is omitted if the follower received its last entry already committed.
    const doubt =
      before.commit_index < before.last.index
        ? `, and entries from ${before.commit_index + 1} on may`
        : '.\n';
    expect(stderr).toContain(`\nWrites that only reached other nodes will be lost${doubt}`);
    expect(stderr).toMatch(/can only rejoin with an empty data-dir: n1, n2\.$/m);

    await last.start();
    expect((await mustRun(last, 'get', 'a')).stdout).toBe('1');
    await mustRun(last, 'set', 'b', '2');
    expect(await last.run(['watch', '--from-rev', `${rev}`])).toMatchObject({ code: 3 });
    expect(await last.run(['get', 'a', '--rev', `${rev}`])).toMatchObject({ code: 3 });
    expect(await last.run(['set', 'a', 'x', '--if-rev', `${rev}`])).toMatchObject({ code: 4 });

    // These two still form a majority of the old cluster, and elect a leader without the recovered node.
    nodes = [first, second].map((node) =>
      node.with('--bootstrap=false', '--start-join-addrs', `127.0.0.1:${last.ports.gossip}`),
    );
    for (const node of nodes) node.spawn();
    for (const node of nodes) await ready(node);
    nodes.push(last);
    await last.logged('they exchange nothing');
    expect(await clusterOf(last)).toBe(recovered.cluster.id);
    expect((await mustRun(last, 'get', 'b')).stdout).toBe('2');

    for (const [position, node] of nodes.slice(0, 2).entries()) {
      await node.end('SIGKILL');
      nodes[position] = node.with('--set-aside', before.cluster?.id ?? '');
      nodes[position]?.spawn();
    }
    await mustRun(last, 'wait', '--nodes', '3', '--timeout', '60s');
    for (const node of nodes) {
      await ready(node);
      expect((await mustRun(node, 'get', 'b')).stdout).toBe('2');
      expect(await clusterOf(node)).toBe(recovered.cluster.id);
    }
  });
});

/** Asserts that the surviving node serves only stale reads before recovery. */
async function expectOnlyStaleReads(node: NodeProcess): Promise<void> {
  node.spawn();
  const stale = ['get', 'a', '--consistency', 'stale', '-j'];
  const answer = await until('a stale answer', async () => {
    const { code, stdout } = await node.run(stale);
    return code === 0 ? stdout : undefined;
  });
  expect(JSON.parse(answer)).toMatchObject({ value: '1', age_ms: expect.any(Number) });
  // The hint appears only if the node has answered by the timeout.
  await expect
    .poll(() => node.run(['get', 'a', '--timeout', '2s']))
    .toMatchObject({ code: 6, stderr: expect.stringContaining('mokv data recover') });
  await node.end('SIGKILL');
}

describe.each(releasedCommits)('data written by %s', (commit) => {
  beforeEach(() => {
    const sample = join(releasedSamples, commit, 'one-node.tar.gz');
    execFileSync('tar', ['-xzf', sample, '-C', home]);
    return cp(join(home, 'data'), join(home, 'n3'), { recursive: true });
  });

  it('can be exported, backed up and recovered', async () => {
    const exported = await data('export');
    const backup = join(home, 'backup.snap');
    expect(await data('save', backup)).toMatchObject({ code: 0 });
    const info = JSON.parse((await data('info', '-j')).stdout) as Info;
    const verified = await mokv(['snapshot', 'verify', backup, '-j']);
    expect(JSON.parse(verified.stdout)).toMatchObject({ keys: info.store.keys });

    expect(await data('recover', '-y')).toMatchObject({ code: 0 });
    const node = await NodeProcess.create(home, [
      ...['--insecure', '--node-name', 'n1', '--data-dir', join(home, 'n3')],
    ]);
    nodes.push(node);
    await node.start();
    const env = { MOKV_INSECURE: 'true' };
    const { stdout } = await node.run(['export'], { env });
    const isAlive = (line: string) => (JSON.parse(line).expires_at_ms ?? Infinity) > Date.now();
    expect(valuesIn(stdout)).toEqual(valuesIn(exported.stdout, isAlive));
    const { stdout: once } = await node.run(['get', 'once'], { env });
    const { requestId } = sampleFacts(commit);
    const again = await node.run(['set', 'once', once, '--request-id', requestId], { env });
    expect(again).toMatchObject({ code: 0 });
    expect(await node.run(['get', 'once'], { env })).toMatchObject({ stdout: once });
  });

  it('is either unchanged or fully recovered if recovery is killed at any point', async () => {
    const { store, cluster } = JSON.parse((await data('info', '-j')).stdout) as Info;
    // Each release tests a different subset of the kill points.
    const first = 1 + 8 * releasedCommits.indexOf(commit);
    for (let changes = first; changes <= 97; changes += 8 * releasedCommits.length) {
      await killedRecovery(changes);
      const after = JSON.parse((await data('info', '-j')).stdout) as Info;
      expect(after.store.keys).toBe(store.keys);
      if (after.cluster?.id === cluster?.id) expect(after.store).toEqual(store);
      else expect(after.store.revision).toBeGreaterThan(1e12);
      expect(await data('recover', '-y')).toMatchObject({ code: 0 });
      await rm(join(home, 'n3'), { recursive: true });
      await cp(join(home, 'data'), join(home, 'n3'), { recursive: true });
    }
  });

  /** Runs a recovery and kills it after `changes` file system events, unless it finishes first. */
  async function killedRecovery(changes: number): Promise<void> {
    const dir = join(home, 'n3');
    let left = changes;
    const watcher = watch(dir, { recursive: true }, () => {
      left -= 1;
      if (left === 0) child.kill('SIGKILL');
    });
    const words = ['data', 'recover', '-y', '--data-dir', dir];
    const child = spawn(process.execPath, [currentProgram, ...words], { stdio: 'ignore' });
    await once(child, 'close');
    watcher.close();
  }
});

function data(...words: readonly string[]): Promise<CommandResult> {
  return mokv(['data', ...words, '--data-dir', join(home, 'n3')], { env: { HOME: home } });
}

async function mustRun(node: NodeProcess, ...words: readonly string[]): Promise<CommandResult> {
  const result = await node.run(words);
  expect(result).toMatchObject({ code: 0 });
  return result;
}

function ready(node: NodeProcess): Promise<true> {
  return until('a node to be ready', async () => (await node.isReady()) || undefined);
}

async function clusterOf(node: NodeProcess): Promise<string | null> {
  const { cluster } = JSON.parse((await node.run(['status', '-j'])).stdout) as Info;
  return cluster?.id ?? null;
}

/** Extracts the key, value, version and expiry from each line of an export. */
function valuesIn(
  ndjson: string,
  isWanted: (line: string) => boolean = () => true,
): readonly (readonly unknown[])[] {
  const lines = ndjson.trimEnd().split('\n').filter(isWanted);
  return lines.map((line) => {
    const { key, value, value_b64: bytes, version, expires_at_ms: end } = JSON.parse(line);
    return [key, value, bytes, version, end];
  });
}
