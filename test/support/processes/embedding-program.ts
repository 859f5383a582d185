// Runs embedded nodes, as an application's tests would. `node embedding-program.ts` must exit on its own. Given a
// directory argument, it starts a node there and then deletes the directory to make the node fail.
import { rm } from 'node:fs/promises';
import { startNode } from '../../../src/node/embed.ts';

const [directory] = process.argv.slice(2);

if (directory === undefined) {
  for (let round = 0; round < 2; round += 1) await Promise.all([runNode(), runNode()]);
  process.stdout.write(
    `${process.getActiveResourcesInfo().filter((name) => /TCP|UDP/.test(name))}`,
  );
} else {
  const node = await startNode({ dataDir: directory, logger: () => undefined });
  const kv = await node.connect();
  await rm(directory, { recursive: true });
  for (;;) await kv.set('a', Buffer.alloc(1_000_000)).catch(() => undefined);
}

/** Starts and stops a node, deliberately leaving a client and a watch open. */
async function runNode(): Promise<void> {
  await using node = await startNode();
  const kv = await node.connect();
  await kv.set('a', Buffer.from('1'));
  const watch = kv.watch({});
  await watch.next();
  watch.next().catch(() => undefined);
}
