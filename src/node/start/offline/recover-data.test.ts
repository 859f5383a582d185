import { chown, copyFile, readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import {
  copyOf,
  newDataDirectory,
  openNode,
  removeDataDirectories,
  Writer,
} from '../../../../test/support/data-directory.ts';
import { setUser, someUser } from '../../../../test/support/kv/subjects.ts';
import { seededRandom } from '../../../../test/support/seeded-random.ts';
import {
  clusterVersions,
  encodeClusterIdentity,
} from '../../../shared/cluster/cluster-identity.ts';
import { byteStringOfText } from '../../../shared/keys/byte-string.ts';
import { encodeBatch } from '../../kv/commands/command-codec.ts';
import { type Entry, entryTypes, noBytes } from '../../raft/entry.ts';
import { type Configuration, encodeConfiguration } from '../../raft/membership/configuration.ts';
import { type OfflineData, readOfflineData } from './offline-data.ts';
import { planRecovery, recover, toRecoverable } from './recover-data.ts';

const servers = ['n1', 'n2', 'n3'].map((id) => {
  return { id, address: `${id}:8400`, suffrage: 'voter' } as const;
});
const address = 'elsewhere:8400';
const random = seededRandom(1);

afterEach(removeDataDirectories);

describe('a recovered data directory', () => {
  it('holds a new single-node cluster, in a new term, with all data from the log', async () => {
    const dir = await dataOfThree();
    const before = await lookAt(dir);
    const aside = await recovered(dir);
    const after = await lookAt(dir);
    expect(after.servers).toEqual(servers.slice(0, 1));
    expect(after.cluster).toMatchObject({
      id: expect.stringMatching(/^[0-9a-f]{16}$/),
      version: clusterVersions.current,
    });
    expect(after.durable.hardState).toEqual({
      term: 8,
      votedFor: '',
      votedForAddress: '',
      cluster: after.cluster,
    });
    expect(after.last).toEqual({ index: 4, term: 8 });
    expect(valuesOf(after)).toEqual({ a: '1', b: '2' });
    expect(factsOf(await lookAt(aside))).toEqual(factsOf(before));
  });

  it('keeps the users', async () => {
    const cluster = encodeClusterIdentity({ id: 'f'.repeat(16), version: clusterVersions.users });
    const dir = await dataOf([
      configuration(1, { servers }),
      { ...set(2, '', ''), type: entryTypes.cluster, data: cluster },
      { ...set(3, '', ''), data: encodeBatch(1, [setUser(0, 'ann')]) },
    ]);
    await recovered(dir);
    expect((await lookAt(dir)).store.subjects.byName.get('ann')).toEqual(someUser('ann'));
  });

  it('can be recovered again, and keeps its previous contents each time', async () => {
    const dir = await dataOfThree();
    const asides = [await recovered(dir), await recovered(dir)];
    expect(valuesOf(await lookAt(dir))).toEqual({ a: '1', b: '2' });
    expect(new Set(asides).size).toBe(2);
  });

  it('takes effect once the snapshot is renamed, even if a crash follows', async () => {
    const dir = await dataOfThree();
    const crashed = await copyOf(dir);
    await recovered(dir);
    const after = await lookAt(dir);
    await copyFile(snapshotIn(dir), snapshotIn(crashed));
    expect(factsOf(await lookAt(crashed))).toEqual(factsOf(after));
    await recovered(crashed);
    expect(valuesOf(await lookAt(crashed))).toEqual({ a: '1', b: '2' });
  });

  it('is unchanged if a node has used it since the confirmation', async () => {
    const dir = await dataOfThree();
    const data = await lookAt(dir);
    const { storage } = await openNode(dir);
    await new Writer(storage).write({ entries: [set(4, 'c', '3')] });
    await storage.close();
    await expect(
      recover(data, planRecovery(toRecoverable(data), { address }, random, 0)),
    ).rejects.toMatchObject({
      code: 'CONDITION_FAILED',
    });
    expect((await lookAt(dir)).servers).toEqual(servers);
  });

  it('uses the configured address if the node was no longer a member', async () => {
    const dir = await dataOf([
      configuration(1, { servers }),
      set(2, 'a', '1'),
      configuration(3, { servers: servers.slice(1) }),
    ]);
    await recovered(dir);
    expect((await lookAt(dir)).servers).toEqual([{ id: 'n1', address, suffrage: 'voter' }]);
  });
});

describe('inspecting a data directory', () => {
  it('preserves file ownership', async ({ skip }) => {
    skip(process.getuid?.() !== 0, 'only root can change the owner of a file');
    const dir = await dataOfThree();
    const user = 12_345;
    const files = async () => ['.', ...(await readdir(dir, { recursive: true }))];
    for (const file of await files()) await chown(join(dir, file), user, user);
    await recovered(dir);
    for (const file of await files()) expect((await stat(join(dir, file))).uid).toBe(user);
  });

  it('creates nothing if there is no data', async () => {
    const dir = await newDataDirectory();
    await expect(lookAt(dir)).rejects.toMatchObject({ code: 'CONFIG' });
    const { storage } = await openNode(dir);
    await storage.close();
    const files = await readdir(dir);
    await expect(lookAt(dir)).rejects.toThrow('contains no cluster data');
    expect(await readdir(dir)).toEqual(files);
  });

  it('is rejected with the wrong node name', async () => {
    const dir = await dataOfThree();
    await expect(lookAt(dir, 'n2')).rejects.toThrow('the data belongs to node "n1"');
  });
});

/** Writes the data of n1, which is in term 7, and resolves with its directory. */
function dataOfThree(): Promise<string> {
  return dataOf([configuration(1, { servers }), set(2, 'a', '1'), set(3, 'b', '2')]);
}

async function dataOf(entries: readonly Entry[]): Promise<string> {
  const dir = await newDataDirectory();
  const { storage } = await openNode(dir);
  const hardState = { term: 7, votedFor: 'n2', votedForAddress: 'n2:8400' };
  await new Writer(storage).write({ hardState, entries });
  await storage.close();
  return dir;
}

function lookAt(dataDir: string, nodeName?: string): Promise<OfflineData> {
  return readOfflineData({ dataDir, nodeName }, () => undefined);
}

async function recovered(dir: string): Promise<string> {
  const data = await lookAt(dir);
  return recover(data, planRecovery(toRecoverable(data), { address }, random, 0));
}

/** Returns the path of the snapshot that a recovery of `dataOfThree` writes. */
function snapshotIn(dir: string): string {
  return join(dir, 'snapshots', '4-8.snap');
}

function valuesOf({ store }: OfflineData) {
  return Object.fromEntries([...store.view().entries()].map(([key, { value }]) => [key, value]));
}

function factsOf(data: OfflineData) {
  const { cluster, servers, last, store } = data;
  return { cluster, servers, last, revision: store.revision, values: valuesOf(data) };
}

function set(index: number, key: string, value: string): Entry {
  const command = { type: 'set', key: byteStringOfText(key), value: Buffer.from(value) } as const;
  return entryOf(index, entryTypes.command, encodeBatch(1_700_000_000_000, [command]));
}

function configuration(index: number, value: Configuration): Entry {
  return entryOf(index, entryTypes.configuration, encodeConfiguration(value));
}

function entryOf(index: number, type: Entry['type'], data: Uint8Array): Entry {
  return { index, term: 1, type, data, extensions: noBytes, appendedAt: noBytes };
}
