import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'vitest';
import { CapturedLog } from '../../../../test/support/captured-log.ts';
import { until } from '../../../../test/support/poll.ts';
import { FakeNode } from '../../../../test/support/server/fake-node.ts';
import { ignorePermissions } from '../../../../test/support/without-permissions.ts';
import { readSnapshotFile } from '../../../api/snapshot-file.ts';
import { Alarms } from '../../observability/alarms.ts';
import { Journal } from '../../observability/journal.ts';
import { DiskReserve } from '../../storage/disk-reserve.ts';
import { readRecord } from './backup-record.ts';
import { Backups } from './backups.ts';

describe.concurrent('Backups', () => {
  it('saves only after a read barrier, and does not count a missing one as a failure', async (context) => {
    const { start } = await createPlace(context);
    const node = new FakeNode();
    let barriers = 0;
    node.readBarrier = async () => {
      barriers += 1;
      if (barriers < 3) throw new Error('cut off');
      node.put('acknowledged', 'elsewhere');
    };
    const { backups, journal } = start(node);
    const file = await closeAfterBackup(backups);
    context.expect((await readSnapshotFile(file)).origin.keys).toBe(1);
    context.expect(journal.after(0).filter(({ type }) => type === 'alarm')).toEqual([]);
  });

  it('keeps earlier backups after the node is wiped, even without a cluster ID', async (context) => {
    const { start, directory } = await createPlace(context);
    const file = await closeAfterBackup(start(new FakeNode()).backups);
    const emptied = start(new FakeNode()).backups;
    const first = await until('a backup', () => emptied.record.saved);
    await until('a rotation', async () => {
      const paths = (await readdir(directory)).map((name) => join(directory, name));
      return !paths.includes(first.file) || undefined;
    });
    context.expect((await readSnapshotFile(file)).origin.keys).toBe(0);
  });

  it('records a failure in case it is killed, and clears it on graceful shutdown', async (context) => {
    const { start, dataDir } = await createPlace(context);
    const { backups, journal } = start(new FakeNode(), 'sleep 600');
    await until('a file', () => journal.after(0)[0]);
    context.expect((await readRecord(dataDir))?.failure?.reason).toContain('the node exited while');
    await backups.close();
    const { failure, saved } = (await readRecord(dataDir)) ?? {};
    context.expect([failure, saved]).toEqual([undefined, undefined]);
  });

  it('reports a saved file as soon as it reports the failure of its command', async (context) => {
    const { start } = await createPlace(context);
    const { backups } = start(new FakeNode(), 'exit 3');
    await until('the failure', () => backups.status().failure || undefined);
    context.expect(backups.status().lastSuccessMs).toBe(backups.record.saved?.timeMs);
  });
});

it('saves to a file system without permissions only if it already has backups', async (context) => {
  const [used, empty] = [await createPlace(context), await createPlace(context)];
  await closeAfterBackup(used.start(new FakeNode()).backups);
  await ignorePermissions();
  const [kept, refused] = [used.start(new FakeNode()), empty.start(new FakeNode())];
  await closeAfterBackup(kept.backups);
  context.expect(kept.alarms.raised).toMatchObject([{ kind: 'readable-files' }]);
  const failure = await until('the failure', () => refused.backups.status().failure || undefined);
  context.expect(failure).toContain('[readable-files]');
  await refused.backups.close();
  context.expect(await readdir(empty.directory)).toEqual([]);
});

/** Returns the last file. A running schedule would replace it within a second. */
async function closeAfterBackup(backups: Backups): Promise<string> {
  await until('a backup', () => backups.record.saved);
  await backups.close();
  return `${backups.record.saved?.file}`;
}

/** A directory for fresh single nodes that save a backup every second and keep one file. */
async function createPlace({ onTestFinished }: TestContext) {
  const dataDir = await mkdtemp(join(tmpdir(), 'mokv-backups-'));
  const directory = join(dataDir, 'backups');
  const started: Backups[] = [];
  onTestFinished(async () => {
    for (const backups of started) await backups.close();
    await rm(dataDir, { recursive: true, maxRetries: 3 });
  });
  const start = (node: FakeNode, command?: string) => {
    const journal = new Journal(Date.now);
    const alarms = new Alarms(new CapturedLog(), journal);
    const backups = new Backups({
      alarms,
      node,
      dataDir,
      journal,
      log: new CapturedLog(),
      record: undefined,
      reserve: new DiskReserve(),
      settings: { directory, everyMs: 1000, keep: 1, keepDaily: 0, command },
      readiness: { hasCaughtUp: true },
    });
    backups.start({ members: () => [], setTag: () => undefined });
    started.push(backups);
    return { backups, journal, alarms };
  };
  return { start, dataDir, directory };
}
