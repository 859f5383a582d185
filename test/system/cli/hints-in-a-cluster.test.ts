import { copyFile, mkdtemp, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { entryTypes } from '../../../src/node/raft/entry.ts';
import { openStorage } from '../../../src/node/storage/open-storage.ts';
import { until } from '../../support/poll.ts';
import { corruptNewestLog, startExpectingFailure } from '../../support/processes/broken-node.ts';
import type { CommandResult, NodeProcess } from '../../support/processes/mokv-process.ts';
import { startThreeNodes } from '../../support/processes/node-clusters.ts';

interface Finding {
  readonly what: string;
  readonly remedy: string;
}

// Each test follows mokv's suggested fix verbatim, and must not lose an acknowledged key.
describe('the suggested fix in a three-node cluster', () => {
  const acknowledged: string[] = [];
  let home: string;
  let nodes: NodeProcess[];

  beforeAll(async () => {
    home = await mkdtemp(join(tmpdir(), 'mokv-advice-'));
    nodes = [...(await startThreeNodes(home))];
  });

  afterAll(async () => {
    for (const node of nodes) await node.end('SIGKILL');
    await rm(home, { recursive: true });
  });

  // The leader recognizes the new data directory through Raft, so even the wrong gossip key does not prevent this.
  it('recovers a voter that has lost its disk', async () => {
    await write('a');
    const hasDirectoryId = () => /"id":"n3"[^}]*"directoryId"/.test(nodeNamed('n1').log);
    await until('the directory of n3 to be recorded', async () => hasDirectoryId() || undefined);
    await nodeNamed('n3').end('SIGKILL');
    await rm(join(home, 'n3'), { recursive: true });
    const { remedy } = await finding('n3, a voter, is unreachable');
    const key = join(home, 'other.key');
    await writeFile(key, Buffer.alloc(32, 7).toString('base64'), { mode: 0o600 });
    expect(remedy).toMatch(/^restart n3;/);
    nodes[2] = nodeNamed('n3').with('--gossip-key-file', key);
    nodeNamed('n3').spawn();
    await finding('n3 has the wrong gossip key');
    await until(
      'n3 to vote',
      async () => nodeNamed('n3').log.includes('this node votes from now on') || undefined,
    );
    expect((await nodeNamed('n3').run(['get', 'a'])).stdout).toBe('value-of-a');
  });

  it('only requires the correct key for a node that cannot gossip', async () => {
    await nodeNamed('n3').end('SIGTERM');
    await copyFile(join(home, '.mokv', 'gossip.key'), join(home, 'other.key'));
    await nodeNamed('n3').start();
    await expectHealthy();
  });

  it('rebuilds a founding member with a corrupt log', async () => {
    await write('b');
    const damaged = nodeNamed('n1');
    await damaged.end('SIGKILL');
    await corruptNewestLog(join(home, 'n1', 'log'));
    const { code, hint } = await startExpectingFailure(damaged);
    expect(code).toBe(74);
    await write('c');
    await rename(join(home, 'n1'), join(home, 'n1.damaged'));
    const [flags = ''] = /--start-join-addrs ADDR/.exec(hint) ?? [];
    const seed = `127.0.0.1:${nodeNamed('n2').ports.gossip}`;
    await restart('n1', flags.replace('ADDR', seed));
    await expectHealthy();
  });

  it('rebuilds a node whose data has diverged', async () => {
    await write('d');
    await write('e');
    await nodeNamed('n2').end('SIGTERM');
    await corruptLastCommand(join(home, 'n2'), 'n2');
    await nodeNamed('n2').start();
    const { remedy } = await finding('the data on n2 differs from n1, n3');
    const [save = '', start = ''] = remedy.split('; then ');
    await follow(save);
    await nodeNamed('n2').end('SIGTERM');
    await rm(join(home, 'n2'), { recursive: true });
    await restart('n2', flagsIn(start));
    await expectHealthy();
    expect(await run(['snapshot', 'verify', join(home, 'n2.snap')])).toMatchObject({ code: 0 });
  });

  async function write(key: string): Promise<void> {
    await until(`${key} to be written`, async () => {
      const { code } = await run(['set', key, `value-of-${key}`]);
      return code === 0 || undefined;
    });
    acknowledged.push(key);
  }

  /** Asserts that every node has every key and that `mokv doctor` reports no problems. */
  async function expectHealthy(): Promise<void> {
    await until('mokv doctor to be content', async () => {
      const { code } = await run(['doctor']);
      return code === 0 || undefined;
    });
    for (const node of nodes) {
      expect(await node.run(['wait', '--ready'])).toMatchObject({ code: 0 });
      expect((await node.run(['list'])).stdout.trimEnd().split('\n')).toEqual(acknowledged);
    }
    expect(await run(['hash', '--all', '--contents'])).toMatchObject({ code: 0 });
  }

  async function finding(what: string): Promise<Finding> {
    return until(`mokv doctor to say "${what}"`, async () => {
      const { stdout } = await run(['doctor', '-j']);
      if (stdout === '') return undefined;
      const { findings } = JSON.parse(stdout) as { findings: readonly Finding[] };
      return findings.find((one) => one.what === what);
    });
  }

  /** Runs the commands in a suggested fix, as a shell would. */
  async function follow(remedy: string): Promise<void> {
    for (const command of remedy.split(' && ')) {
      const [program, ...words] = command.split(' ');
      expect(program).toBe('mokv');
      expect(await run(words)).toMatchObject({ code: 0 });
    }
  }

  async function restart(id: string, flags: string): Promise<void> {
    const node = nodeNamed(id).with(...flags.split(' '));
    nodes[nodes.indexOf(nodeNamed(id))] = node;
    await node.start();
  }

  function nodeNamed(id: string): NodeProcess {
    const node = nodes[Number(id.slice(1)) - 1];
    if (node === undefined) throw new Error(`there is no ${id}`);
    return node;
  }

  /** Runs a command against any reachable node. */
  function run(words: readonly string[]): Promise<CommandResult> {
    const endpoints = nodes.map(({ endpoint }) => endpoint).join(',');
    return nodeNamed('n1').run(words, { env: { MOKV_ENDPOINTS: endpoints }, cwd: home });
  }
});

/** Extracts the flags from a hint, up to the next semicolon. */
function flagsIn(advice: string): string {
  const [flags] = /--[^;]*/.exec(advice) ?? [];
  if (flags === undefined) throw new Error(`no flags in "${advice}"`);
  return flags;
}

/** Overwrites the last command in the log with the previous one, simulating a bug or hardware fault. */
async function corruptLastCommand(dir: string, nodeId: string): Promise<void> {
  const { storage, durable } = await openStorage({
    ...{ dir, nodeId },
    onFailure: (error) => {
      throw error;
    },
  });
  const commands = durable.entries.filter(({ type }) => type === entryTypes.command);
  const [before, last] = commands.slice(-2);
  if (before === undefined || last === undefined) throw new Error('there are no two commands');
  const behind = durable.entries.filter(({ index }) => index > last.index);
  await storage.write({
    ...{ sequence: 1, truncateFrom: last.index },
    entries: [{ ...last, data: before.data }, ...behind],
  });
  await storage.close();
}
