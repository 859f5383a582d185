import { once } from 'node:events';
import { mkdtemp, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { until } from '../../support/poll.ts';
import { NodeProcess } from '../../support/processes/mokv-process.ts';
import {
  createGossipCluster,
  joinerFlags,
  rolesOf,
  untilReady,
  untilVoters,
} from '../../support/processes/node-clusters.ts';

const names = ['n1', 'n2', 'n3'];

describe('a member whose data directory was replaced', () => {
  let home: string;
  let nodes: NodeProcess[];

  beforeEach(async () => {
    home = await mkdtemp(join(tmpdir(), 'mokv-replaced-'));
    nodes = [...(await createGossipCluster(home))];
    for (const node of nodes) node.spawn();
    await untilReady(nodes);
    await untilVoters(nodes[0] as NodeProcess, names);
  });

  afterEach(async () => {
    for (const node of nodes) await node.end('SIGKILL');
    await rm(home, { recursive: true });
  });

  it('stops if it starts on the old directory, and loses no write', async () => {
    const [n1, n2, n3] = nodes as [NodeProcess, NodeProcess, NodeProcess];
    const oldId = await directoryId();
    await n3.end('SIGKILL');
    await rename(join(home, 'n3'), join(home, 'old'));
    await n3.start();
    const newId = await directoryId();
    await n2.logged(`"suffrage":"voter","directoryId":"${newId}"`);
    await n2.end('SIGKILL');
    expect(await n1.run(['set', 'precious', '1'])).toMatchObject({ code: 0 });
    await n1.end('SIGKILL');
    await n3.end('SIGKILL');

    await rename(join(home, 'n3'), join(home, 'new'));
    await rename(join(home, 'old'), join(home, 'n3'));
    n2.spawn();
    expect(await once(n3.spawn(), 'close')).toEqual([78, null]);
    expect(n3.log).toContain(`it was replaced by directory ${newId}, last known at ${n3.endpoint}`);
    expect(n3.log).toContain(`--set-aside ${oldId}`);
    expect(await directoryId()).toBe(oldId);

    const rejoining = n3.with('--set-aside', oldId);
    nodes.push(rejoining);
    n1.spawn();
    await rejoining.start();
    await untilVoters(n1, names);
    expect(await rejoining.run(['get', 'precious'])).toMatchObject({ stdout: '1' });
    expect(await directoryId(`aside-${oldId}`)).toBe(oldId);

    // The flag names only the old directory, so it can stay in the configuration.
    const thirdId = await directoryId();
    // Until then, the node has not caught up, and would get a new ID anyway.
    await rejoining.logged(`"suffrage":"voter","directoryId":"${thirdId}"`);
    await rejoining.end('SIGTERM');
    await rejoining.start();
    expect(await directoryId()).toBe(thirdId);
  });

  it('is not displaced by an empty node with its name while there is no quorum', async () => {
    const [n1, n2, n3] = nodes as [NodeProcess, NodeProcess, NodeProcess];
    await n1.run(['set', 'k', 'durable']);
    for (const node of nodes) await node.end('SIGKILL');
    const flags = [...joinerFlags(home, 'n3', [n2]), '--data-dir', join(home, 'empty')];
    const empty = await NodeProcess.create(home, flags);
    nodes.push(empty);
    n2.spawn();
    const exit = once(empty.spawn(), 'close');
    await empty.logged('joined the gossip pool');
    n3.spawn();
    expect(await exit).toEqual([78, null]);
    expect(empty.log).toContain(`n3 is already running at its registered address ${n3.endpoint}`);
    await untilReady([n2, n3]);
    expect(await n3.run(['get', 'k'])).toMatchObject({ stdout: 'durable' });
  });

  it('stays a non-voter if it restarts empty with non-voter set', async () => {
    const [n1, , n3] = nodes as [NodeProcess, NodeProcess, NodeProcess];
    await n3.end('SIGKILL');
    await rm(join(home, 'n3'), { recursive: true });
    const replica = n3.with('--non-voter');
    nodes.push(replica);
    await replica.start();
    await replica.logged(`"suffrage":"nonvoter","directoryId":"${await directoryId()}"}`);
    expect(await rolesOf(n1)).toMatchObject({ n3: 'non-voter' });
  });

  it('stays a non-voter if it was demoted', async () => {
    const [n1, , n3] = nodes as [NodeProcess, NodeProcess, NodeProcess];
    expect(await n1.run(['member', 'demote', 'n3'])).toMatchObject({ code: 0 });
    await n3.end('SIGKILL');
    await rm(join(home, 'n3'), { recursive: true });
    await n3.start();
    // A member that is meant to vote has `isStaging` after these fields.
    await n3.logged(`"suffrage":"nonvoter","directoryId":"${await directoryId()}"}`);
    await until('the leader to answer its request to join', async () => {
      const { stdout } = await n1.run(['gossip', 'members', '-j']);
      return (stdout.includes('"rpc_addr"') && !stdout.includes('"join"')) || undefined;
    });
    expect(await rolesOf(n1)).toMatchObject({ n3: 'non-voter' });
  });

  it('is replaced by an image of its own first boot, as by any empty directory', async () => {
    const [n1, , n3] = nodes as [NodeProcess, NodeProcess, NodeProcess];
    const recordedId = await directoryId();
    await n3.end('SIGKILL');
    await rename(join(home, 'n3'), join(home, 'old'));
    // Its only seed is down, so its log stays empty.
    const alone = await NodeProcess.create(home, joinerFlags(home, 'n3', [n3]));
    nodes.push(alone);
    alone.spawn();
    await alone.logged('"serving"');
    await alone.end('SIGKILL');
    const file = join(home, 'n3', 'node.json');
    await writeFile(file, (await readFile(file, 'utf8')).replace(await directoryId(), recordedId));

    await n3.start();
    const newId = await directoryId();
    expect(newId).not.toBe(recordedId);
    await n1.logged(`"suffrage":"voter","directoryId":"${newId}"`);
  });

  async function directoryId(subdirectory = ''): Promise<string> {
    const text = await readFile(join(home, 'n3', subdirectory, 'node.json'), 'utf8');
    return JSON.parse(text).directoryId;
  }
});
