import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer as createHttp2Server } from 'node:http2';
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { setTimeout as delay } from 'node:timers/promises';
import { afterAll, beforeAll, expect, it } from 'vitest';
import {
  type CommandResult,
  commandContext,
  runCommand,
} from '../../test/support/cli/command-run.ts';
import { snapshotParts } from '../../test/support/cli/snapshot-parts.ts';
import { encodeSnapshotFile, writeSnapshotFile } from '../api/snapshot-file.ts';
import { commandPaths, loadProgram } from './framework/commander-tree.ts';

const limits = { timeoutMs: 400, lateMs: 20_000 } as const;

/** Excluded: offline commands, servers, and `bench` and `gossip events`, whose duration the user chooses. */
const others =
  /^(serve|init|dev|repl|bench|gossip events|snapshot (verify|inspect)|data |cert (?!expiry)|context (?!test)|completion|schema|__complete|__stop)/;

/** Arguments for the commands that don't accept the default argument "a". */
const words: Readonly<Record<string, string>> = {
  txn: 'txn.json',
  batch: 'batch.ndjson',
  outcome: '00000000-0000-4000-8000-000000000000/1',
  import: 'keys.ndjson',
  apply: 'keys.ndjson',
  diff: 'keys.ndjson',
  copy: 'a b',
  rename: 'a b',
  incr: 'a',
  elect: 'a',
  'user grant': 'a --admin',
  'user revoke': 'a --admin',
  'role grant': 'a --admin',
  'role revoke': 'a --admin',
  'user issue': 'a --out -',
  'guard set': 'a --secret',
  'guard remove': 'a -y',
  'retention set': 'a --versions 2',
  'retention remove': 'a -y',
  'retention purge': 'a -y',
  revert: 'a -y',
  'lease grant': '1m',
  'lease show': '1',
  'lease keep-alive': '1',
  'lease revoke': '1',
  lock: 'a true',
  run: '--prefix a/ true',
  events: '--follow',
  'member add': 'a 127.0.0.1:1',
  'member remove': 'a -y',
  'member replace': 'a b 127.0.0.1:1 -y',
  'gossip join': '127.0.0.1:1',
  'gossip keys install': Buffer.alloc(32).toString('base64'),
  'gossip keys use': Buffer.alloc(32).toString('base64'),
  'gossip keys remove': Buffer.alloc(32).toString('base64'),
  'snapshot save': 'new.snap',
  'snapshot restore': 'old.snap -y',
  'from-etcd': '',
  'acl test': 'a produce a',
  'acl explain': 'a produce a',
  'acl who-can': 'produce a',
  'acl policy set': 'policy.csv',
  'acl policy validate': 'policy.csv',
  'acl policy diff': 'policy.csv',
  'acl policy sync': '-y',
  'node log-level': 'debug',
  wait: '--leader',
  leave: '-y',
  version: '--server',
  'context test': '',
};

const files = {
  'txn.json': '{"then":[{"op":"set","key":"a","value":"1"}]}',
  'batch.ndjson': '{"op":"set","key":"a","value":"1"}\n',
  'keys.ndjson': '{"key":"a","value":"1"}\n{"key":"b","value":"1"}\n',
  'policy.csv': 'p, a, *, consume\n',
} as const;

const context = commandContext();
const lines = commandPaths(await loadProgram(context, context.commands))
  .filter(([path, { commands }]) => commands.length === 0 && !others.test(path))
  .map(([path, { registeredArguments }]) => {
    const given = words[path] ?? registeredArguments.map(() => 'a').join(' ');
    return `${path} ${given}`.trim();
  });

let directory: string;

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'mokv-ends-'));
  for (const [name, text] of Object.entries(files)) await writeFile(join(directory, name), text);
  await writeSnapshotFile(
    join(directory, 'old.snap'),
    encodeSnapshotFile(Readable.from(snapshotParts({ a: '1' })), () => undefined),
  );
});

afterAll(() => rm(directory, { recursive: true }));

it.each([
  ['accepts connections but never sends data', () => createServer()],
  ['speaks HTTP/2 but never responds to a call', () => createHttp2Server()],
])('every command terminates with an explanation against a server that %s', async (_, create) => {
  const server = create();
  const sockets = new Set<Socket>();
  server.on('connection', (socket: Socket) => sockets.add(socket));
  const port = await portOf(server);
  const ends = await Promise.all(lines.map(async (line) => `${line}: ${await endOf(line, port)}`));
  for (const socket of sockets) socket.destroy();
  server.close();
  expect(ends.filter((end) => !/: exit [678], mokv: ./.test(end))).toEqual([]);
});

async function portOf(server: Pick<Server, 'listen' | 'address'>): Promise<number> {
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return (server.address() as AddressInfo).port;
}

async function endOf(line: string, port: number): Promise<string> {
  const ending = new AbortController();
  const connection = ['--insecure', '-e', `127.0.0.1:${port}`];
  const argv = line
    .split(' ')
    .map((word) => (/\.(json|ndjson|csv|snap)$/.test(word) ? join(directory, word) : word));
  const result = runCommand([...connection, '--timeout', `${limits.timeoutMs}ms`, ...argv], {
    environment: { home: directory, etcdEndpoints: `127.0.0.1:${port}` },
    signal: ending.signal,
  });
  const end: CommandResult | undefined = await Promise.race([
    result,
    delay(limits.lateMs, undefined, { ref: false }),
  ]);
  ending.abort();
  return end === undefined ? 'goes on' : `exit ${end.exit}, ${end.stderr}`;
}
