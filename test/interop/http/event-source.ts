// Watches through npm's eventsource: event-source.ts PACKAGE_DIRECTORY URL. See client-process.ts for the commands.
import { createRequire } from 'node:module';
import { basename } from 'node:path';
import { createInterface } from 'node:readline';
import type { WatchState } from './client-process.ts';

interface EventSource extends EventTarget {
  readonly readyState: number;
  readonly CLOSED: number;
}

type Fetch = (url: URL, init: { headers: Record<string, string> }) => Promise<Response>;

const [directory = '', url] = process.argv.slice(2);
const library: { EventSource: new (url: string, options: { fetch: Fetch }) => EventSource } =
  createRequire(directory)(basename(directory));
const state: WatchState = { changes: [], keepAlives: 0, retries: 0 };

/** Omits `after`, so resuming depends entirely on the library's Last-Event-ID. */
function watch(prefix: string): void {
  const authorization = `Bearer ${process.env.MOKV_TOKEN}`;
  const source = new library.EventSource(`${url}/v1/keys/${encodeURI(prefix)}?prefix&watch`, {
    fetch: (input, init) => fetch(input, { ...init, headers: { ...init.headers, authorization } }),
  });
  source.addEventListener('message', (event) => {
    const { key, value } = JSON.parse((event as MessageEvent).data);
    state.changes.push([key, value]);
  });
  source.addEventListener('progress', () => {
    state.keepAlives += 1;
  });
  source.addEventListener('error', (event) => {
    if (source.readyState === source.CLOSED)
      state.failure = `closed: ${Reflect.get(event, 'message')}`;
    else if (!('data' in event)) state.retries += 1;
  });
}

for await (const line of createInterface(process.stdin)) {
  const { id, command, args } = JSON.parse(line);
  if (command === 'watch') watch(args[0]);
  process.stdout.write(`${JSON.stringify({ id, result: state })}\n`);
}
