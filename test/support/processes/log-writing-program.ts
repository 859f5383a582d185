// node log-writing-program.ts DIRECTORY: fills and compacts a log, and prints the name of each write when it is acknowledged.
import { writeSync } from 'node:fs';
import {
  allowSegments,
  entry,
  hardState,
  openNode,
  snapshotMeta,
  Writer,
} from '../data-directory.ts';

const [dir = ''] = process.argv.slice(2);
await allowSegments(dir);
const { storage } = await openNode(dir);
const writer = new Writer(storage);

async function write(name: string, change: Parameters<Writer['write']>[0]): Promise<void> {
  await writer.write(change);
  writeSync(1, `${name}\n`);
}

await write('vote', { hardState: hardState(1, 'n1'), entries: [entry(1, 1)] });
await write('append', { entries: [entry(2, 1)] });
await write('fill', { entries: [entry(3, 1, 'x'.repeat(9_000_000))] });
await write('roll', { entries: [entry(4, 1)] });
await writer.saveSnapshot(snapshotMeta(3, 1), Buffer.from('state'));
await write('compact', { compactTo: 3 });
await storage.close();
