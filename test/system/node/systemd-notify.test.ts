import { type ChildProcess, spawn } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { until } from '../../support/poll.ts';
import { hasProgram } from '../../support/prerequisites.ts';
import { NodeProcess } from '../../support/processes/mokv-process.ts';

const canListen = ['systemd-notify', 'python3'].every((program) =>
  hasProgram(program, 'tests of the messages to systemd', '--version'),
);

/** Prints the messages received on a Unix datagram socket. Uses Python because Node.js cannot open one. */
const listening = `import socket, sys
s = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
s.bind(sys.argv[1])
print('bound', flush=True)
while True: print(s.recv(4096).decode(), flush=True)`;

let home: string;
let socket: string;
let node: NodeProcess;
let listener: ChildProcess | undefined;

beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), 'mokv-systemd-'));
  socket = join(home, 'notify');
  node = await NodeProcess.create(home, ['--node-name', 'n1', '--insecure']);
});

afterEach(async () => {
  listener?.kill();
  await node.end('SIGKILL');
  await rm(home, { recursive: true });
});

describe.skipIf(!canListen)('a node started by systemd', () => {
  let messages: string[];
  const received = (start: string, count = 1) =>
    until(start, () => messages.filter((message) => message.startsWith(start))[count - 1]);

  beforeEach(async () => {
    messages = [];
    const child = spawn('python3', ['-c', listening, socket]);
    createInterface(child.stdout).on('line', (line) => messages.push(line));
    listener = child;
    await received('bound');
  });

  it('completes startup without a quorum, and reports a not-ready status', async () => {
    node = node.with('--founders', 'n1,n2,n3');
    node.prefix = ['env', `NOTIFY_SOCKET=${socket}`];
    node.spawn();
    await received('READY=1');
    expect(messages.findLast((message) => message.startsWith('STATUS='))).toMatch(
      /not ready: no leader.*all of n1, n2, n3/,
    );
    expect(await node.run(['--insecure', 'node', 'info'])).toMatchObject({ code: 0 });
    expect(messages).not.toContain('WATCHDOG=1');
  });

  it('sends watchdog pings, readiness updates and a stop notification', async () => {
    node.prefix = ['env', `NOTIFY_SOCKET=${socket}`, 'WATCHDOG_USEC=800000'];
    node.spawn();
    await received(`STATUS=ready at ${node.endpoint}`);
    await received('WATCHDOG=1', 2);
    messages.length = 0;
    expect(await node.run(['--insecure', 'node', 'drain'])).toMatchObject({ code: 0 });
    await received('STATUS=not ready: drained');
    expect(await node.end('SIGTERM')).toBe(0);
    await received('STOPPING=1');
    expect(node.log).not.toContain('systemd is not notified');
  });
});

it('a node without systemd-notify warns once, and serves', async () => {
  node.prefix = ['env', `NOTIFY_SOCKET=${socket}`, 'WATCHDOG_USEC=100000', `PATH=${home}`];
  await node.start();
  expect(await node.end('SIGTERM')).toBe(0);
  expect(node.log.match(/systemd-notify: .*not found.*systemd is not notified/g)).toHaveLength(1);
});
