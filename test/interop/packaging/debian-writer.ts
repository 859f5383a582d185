// Writes to the current context's cluster until stdin closes. Prints each acknowledged key, and each failure prefixed
// with "!".
import { setTimeout as delay } from 'node:timers/promises';
import { connect } from '../../../src/client/index.ts';

/** Throttle the writers to leave most of the CPU to the nodes. */
const pauseMs = 50;

await using client = await connect();
let isEnding = false;
process.stdin.resume().on('end', () => {
  isEnding = true;
});

async function write(writer: number): Promise<void> {
  for (let count = 1; !isEnding; count += 1) {
    const key = `load/${writer}/${count}`;
    const line = await client.set(key, Buffer.from(key)).then(
      () => key,
      (error: unknown) => `! ${error}`,
    );
    process.stdout.write(`${line}\n`);
    await delay(pauseMs);
  }
}

await Promise.all([1, 2, 3, 4].map(write));
