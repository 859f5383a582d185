import { readSnapshotData } from '../../../src/api/snapshot-file.ts';
import { SnapshotReader } from '../../../src/node/kv/snapshot/snapshot-reader.ts';
import { until } from '../poll.ts';
import type { NodeProcess } from './mokv-process.ts';

/** Saves a backup that says that its cluster had scheduled backups. The leader records that after the first write. */
export async function saveOnceRecorded(node: NodeProcess, file: string): Promise<void> {
  await until('the cluster to record its backups', async () => {
    const save = ['snapshot', 'save', file, '--force', '--timeout', '60s'];
    const { code, stderr } = await node.run(save, { program: node.program });
    if (code !== 0) throw new Error(stderr);
    const reader = new SnapshotReader(1);
    for await (const piece of readSnapshotData(file)) reader.push(piece);
    return reader.finish().state().subjects.trust.backups;
  });
}
