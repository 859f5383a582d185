// The soak test driver for mokv's own library. See client-process.ts for the protocol.
import { createInterface } from 'node:readline';
import { setTimeout as delay } from 'node:timers/promises';
import { type ClientState, connect, type KvClient, lock } from 'mokv';

const [url = '', ca = '', cert = '', key = ''] = process.argv.slice(2);

/** Maps a request ID to the function that cancels its watch or releases its lock. */
const releases = new Map<string, () => unknown>();

const client = await connected();
for await (const line of createInterface(process.stdin)) {
  const [id = '', command = '', name = '', number] = line.split(' ');
  runCommand(id, command, name, Number(number)).catch((error) => print(id, 'error', error));
}
process.exit();

function print(...words: unknown[]): void {
  process.stdout.write(`${words.join(' ').replaceAll('\n', ' ')}\n`);
}

function connected(): Promise<KvClient> {
  let alarm: NodeJS.Timeout | undefined;
  // The client leaves the ready state after a few seconds without a response, which is normal on a busy machine.
  const onState = (state: ClientState): void => {
    if (alarm || state !== 'ready') print(0, 'remark', `it is ${state}`);
    if (state !== 'ready') {
      alarm ??= setTimeout(() => print(0, 'error', 'it has not been ready for 30 s'), 30_000);
      return;
    }
    clearTimeout(alarm);
    alarm = undefined;
  };
  return connect(new URL(url).host, { ca, cert, key, onState, timeoutMs: 60_000 });
}

async function runCommand(
  id: string,
  command: string,
  name: string,
  number: number,
): Promise<void> {
  switch (command) {
    case 'put':
      return print(id, 'ok', (await client.set(name, 'x'.repeat(number))).revision);
    case 'watch':
      return follow(client, id, name, 0);
    case 'slow-watch':
      return follow(await connected(), id, name, number * 1000);
    case 'register':
      return register(id, name, number * 1000);
    case 'lock':
      return hold(id, name, number * 1000);
    case 'release':
      await releases.get(name)?.();
      releases.delete(name);
      return print(id, 'ok');
  }
  throw new Error(`unknown command "${command}"`);
}

async function follow(kv: KvClient, id: string, key: string, pauseMs: number): Promise<void> {
  const released = new AbortController();
  releases.set(id, () => released.abort());
  let leftMs = pauseMs;
  try {
    for await (const message of kv.watch(
      { start: key, end: `${key}\0` },
      { signal: released.signal },
    )) {
      if (message.type === 'created') print(id, 'ok');
      if (message.type !== 'changes') continue;
      print(id, 'event', message.revision);
      if (leftMs > 0) await delay(leftMs);
      leftMs = 0;
    }
    throw new Error('the watch has ended');
  } catch (error) {
    if (!released.signal.aborted) throw error;
  }
}

async function register(id: string, key: string, ttlMs: number): Promise<void> {
  const { id: leaseId } = await client.grantLease(ttlMs);
  await client.set(key, '', { leaseId });
  const released = new AbortController();
  releases.set(id, () => {
    released.abort();
    return client.revokeLease(leaseId);
  });
  print(id, 'ok');
  await client.keepLeaseAlive(leaseId, released.signal);
}

async function hold(id: string, name: string, ttlMs: number): Promise<void> {
  const held = await lock(client, name, { ttlMs });
  held.lost.addEventListener('abort', () => print(id, 'error', held.lost.reason));
  releases.set(id, () => held.release());
  print(id, 'ok');
}
