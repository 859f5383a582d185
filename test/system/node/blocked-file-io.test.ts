import { type ChildProcess, execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { constants } from 'node:fs';
import { mkdir, mkdtemp, open, rename, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'vitest';
import { until } from '../../support/poll.ts';
import { canMount } from '../../support/prerequisites.ts';
import { NodeProcess } from '../../support/processes/mokv-process.ts';

const mebibyte = 1024 * 1024;
const insecure = ['--insecure'];

describe.runIf(canMount()).concurrent('a node with a small disk', () => {
  /** Starts a node with a private tmpfs mounted at `disk` in its home. `script` must exec the node last. */
  async function start(context: TestContext, flags: (disk: string) => string[], script = '') {
    const node = await createNode(context, (home) => [...insecure, ...flags(join(home, 'disk'))]);
    const disk = join(node.home, 'disk');
    await mkdir(disk);
    const mount = 'mount -t tmpfs -o size=200m,mode=700 none "$0"';
    node.prefix = ['unshare', '-rm', 'sh', '-c', `${mount} && ${script || 'exec "$@"'}`, disk];
    const child = await started(node);
    const inside = (command: string): string => {
      const enter = ['-t', `${node.pid}`, '-U', '-m', '--preserve-credentials'];
      return `${execFileSync('nsenter', [...enter, 'sh', '-c', command, disk])}`;
    };
    const leave = (mebibytes: number) =>
      inside(`fallocate -l $(($(df -m --output=avail "$0" | tail -1) - ${mebibytes}))M "$0/other"`);
    return { node, child, disk, inside, leave };
  }

  it('keeps serving while the log disk is full, and flushes the lines once space is freed', async (context) => {
    const { node, inside } = await start(context, () => [], 'exec "$@" 2>"$0/log"');
    inside('mount -o remount,size=1m "$0"; cat /dev/zero > "$0/other" 2>/dev/null; true');
    await until('an alarm', async () => {
      await call(node, 'kv/put', {}); // each failed call logs a line
      return (await alarms(node, 'log-not-written')) === 1 || undefined;
    });
    context.expect(await put(node, 'a')).toBe(200);
    inside('rm "$0/other"');
    await until('its end', () => inside('cat "$0/log"').includes('"alarm ended"') || undefined);
    const lines = inside('cat "$0/log"').trimEnd().split('\n');
    const raised = lines.map((line) => JSON.parse(line)).find(({ msg }) => msg === 'alarm raised');
    context.expect(raised.reason).toContain('ENOSPC');
    context.expect(await node.end('SIGTERM')).toBe(0);
  });

  it('fails backups before they use the space reserved for the Raft log', async (context) => {
    const { node, leave } = await start(context, (disk) => [
      ...['--data-dir', `${disk}/data`, '--backup-dir', `${disk}/backups`, '--backup-every', '1s'],
    ]);
    for (const key of ['a', 'b']) await put(node, key, mebibyte / 2);
    leave(13);
    await node.logged('no backup was saved: the disk is nearly full');
    for (let count = 0; count < 8; count += 1) {
      context.expect(await put(node, 'a', mebibyte / 2)).toBe(200);
    }
    context.expect(await node.end('SIGTERM')).toBe(0);
  });

  it.for([
    ['umount -l "$0"', 'was unmounted or mounted over while the node was running'],
    ['mount -t tmpfs none "$0"', 'was unmounted or mounted over while the node was running'],
    ['mount --bind "$0" "$0" && mount -o remount,bind,ro "$0"', 'has become read-only'],
  ] as const)('exits after %s', async ([command, cause], context) => {
    const { node, child, disk, inside } = await start(context, (path) => ['--data-dir', path]);
    const closed = once(child, 'close');
    inside(command);
    context.expect((await closed)[0]).toBe(74);
    context
      .expect(node.log)
      .toContain(`\nmokv: the file system containing ${disk} ${cause}\nhint: `);
  });
});

// Replacing a file with a named pipe blocks the thread that opens it, simulating a hung file system.
describe.concurrent('a node', () => {
  it('reports the cause when a stuck disk write makes shutdown time out', async (context) => {
    const node = await createNode(context, (home) => [
      ...[...insecure, '--data-dir', join(home, 'data')],
      ...['--backup-dir', join(home, 'backups'), '--backup-command', 'sleep 600'],
    ]);
    await node.start();
    await node.logged('backup saved');
    // Shutdown rewrites backup.json to clear the in-progress marker.
    execFileSync('mkfifo', [join(node.home, 'data/backup.json.tmp')]);
    context.expect(await node.end('SIGTERM')).toBe(74);
    context.expect(node.log).toMatch(/\nmokv: shutdown timed out after 25 s: a write to .*\nhint/);
    context.expect(node.log).not.toContain('"msg":"stopped"');
  });

  it('raises an alarm when reading the policy file hangs, and shuts down cleanly', async (context) => {
    const node = await createNode(context, () => []);
    await node.start();
    const policy = join(node.home, '.mokv/policy.csv');
    execFileSync('mkfifo', [`${policy}.pipe`]);
    await rename(`${policy}.pipe`, policy);
    await node.logged(`"alarm":"file-hangs","reason":"I/O on ${policy} is hanging`);
    context.expect((await node.run(['set', 'a', '1'])).code).toBe(0);
    context.expect(await node.end('SIGTERM')).toBe(0);
    context.expect(node.log).toMatch(/"msg":"stopped"}\n$/);
  });

  it('serves and shuts down while stderr is blocked', async (context) => {
    const node = await createNode(context, () => insecure);
    const pipe = join(node.home, 'stderr');
    execFileSync('mkfifo', [pipe]);
    await using unread = await open(pipe, constants.O_RDWR | constants.O_NONBLOCK);
    await context.expect(unread.writeFile(Buffer.alloc(2 * mebibyte))).rejects.toThrow('EAGAIN');
    node.prefix = ['sh', '-c', 'exec "$@" 2>"$0"', pipe];
    await node.start();
    await until('an alarm', async () => (await alarms(node, 'log-not-written')) === 1 || undefined);
    context.expect(await put(node, 'a')).toBe(200);
    context.expect(await node.end('SIGTERM')).toBe(0);
  });
});

async function createNode(
  { onTestFinished }: TestContext,
  flags: (home: string) => readonly string[],
): Promise<NodeProcess> {
  const home = await mkdtemp(join(tmpdir(), 'mokv-beside-'));
  const node = await NodeProcess.create(home, flags(home));
  onTestFinished(() => node.end('SIGKILL').then(() => rm(home, { recursive: true })));
  return node;
}

async function started(node: NodeProcess): Promise<ChildProcess> {
  const child = node.spawn();
  await until('a ready node', async () => (await node.isReady()) || undefined);
  return child;
}

/** Resolves with the HTTP status of a call to etcd's JSON API. */
async function call(node: NodeProcess, path: string, request: object): Promise<number> {
  const body = JSON.stringify(request);
  const answer = await fetch(`http://${node.endpoint}/v3/${path}`, { method: 'POST', body });
  await answer.text();
  return answer.status;
}

function put(node: NodeProcess, key: string, bytes = 1): Promise<number> {
  return call(node, 'kv/put', { key: btoa(key), value: btoa('x'.repeat(bytes)) });
}

async function alarms(node: NodeProcess, kind: string): Promise<number> {
  const text = await (await fetch(`http://127.0.0.1:${node.ports.metrics}/metrics`)).text();
  return Number(new RegExp(`^mokv_alarms{kind="${kind}".* (\\d+)$`, 'm').exec(text)?.[1]);
}
