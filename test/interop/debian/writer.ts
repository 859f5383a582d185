// A service that uses the cluster of its context. It writes until its input ends, and prints each key that was
// acknowledged, and each failure behind a "!".
import { setTimeout as delay } from 'node:timers/promises';
import { connect } from '../../../src/client/index.ts';

/** The writers leave most of the processors to the machines. */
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
