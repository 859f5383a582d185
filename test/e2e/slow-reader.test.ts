import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  closeSync,
  constants,
  mkdtempSync,
  openSync,
  rmSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, it, onTestFinished } from 'vitest';
import { snapshotParts } from '../support/cli/snapshot-parts.ts';
import { CommandProcess, currentProgram, mokv } from '../support/processes/mokv-process.ts';
import { createIdentities, FakeServer } from '../support/server/fake-server.ts';

const reportWhenBlocked = `data:text/javascript,setInterval(() => {
  if (process.stdout.writableLength + process.stderr.writableLength > 0) process.send('blocked');
}, 100).unref()`;

/** Runs a command until it is blocked by a full pipe, or has exited. */
async function runIntoFullPipe(line: string, env = {}) {
  const directory = mkdtempSync(join(tmpdir(), 'mokv-pipe-'));
  const path = join(directory, 'pipe');
  execFileSync('mkfifo', [path]);
  const reader = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
  const writer = openSync(path, constants.O_WRONLY | constants.O_NONBLOCK);
  rmSync(directory, { recursive: true });
  const filledBytes = writeSync(writer, Buffer.alloc(4 * 1024 * 1024));
  const args = ['--import', reportWhenBlocked, currentProgram, ...line.split(' ')];
  const child = spawn(process.execPath, args, {
    stdio: ['ignore', writer, writer, 'ipc'],
    env,
  });
  closeSync(writer);
  onTestFinished(() => void child.kill('SIGKILL'));
  const exit = once(child, 'exit').then(([code]) => code);
  await Promise.race([once(child, 'message'), exit]);
  return { child, exit, reader, filledBytes };
}

async function startServer() {
  const home = await createIdentities();
  const server = await new FakeServer({ home }).start();
  onTestFinished(() => {
    server.stop();
    rmSync(home, { recursive: true });
  });
  return { server, env: { HOME: home, MOKV_ENDPOINTS: server.endpoint } };
}

it.each(['list --values', 'grep v'])(
  'does not count the wait for a reader toward --timeout: %s',
  async (line) => {
    const { env } = await startServer();
    const value = 'v'.repeat(40_000);
    const records = Array.from({ length: 150 }, (_, key) =>
      JSON.stringify({ key: `${key}`, value }),
    );
    await mokv(['import', '-'], { env, stdin: records.join('\n') });
    const { child, exit, reader } = await runIntoFullPipe(`${line} --timeout 2s`, env);
    for (let reports = 0; reports < 21; reports += 1) await once(child, 'message');
    const output = await text(new Socket({ fd: reader, writable: false }));
    expect([await exit, output.split(value).length - 1]).toEqual([0, records.length]);
  },
);

it.runIf(process.platform === 'linux').each([
  ['pipe', ['sh', '-c', '{ "$@" || echo failed >&2; } | for n in 1 2; do head -n 1; done', 'sh']],
  ['socket', []],
])('an idle watch stops once the reader of its %s has left', async (kind, prefix) => {
  const { env } = await startServer();
  const watch = new CommandProcess(['watch', 'k'], env, { prefix });
  await watch.printed('watching');
  for (const value of ['first', 'second']) {
    await mokv(['set', 'k', value], { env });
    await watch.printed(value);
  }
  if (kind === 'socket') watch.child.stdout.destroy();
  expect(await watch.end()).toMatchObject({
    code: 0,
    stderr: expect.not.stringContaining('failed'),
  });
});

it('a watch outlives a reader of a named pipe, since another one may follow', async () => {
  const { env } = await startServer();
  const path = join(env.HOME, 'changes');
  execFileSync('mkfifo', [path]);
  const prefix = ['sh', '-c', `exec "$@" > '${path}'`, 'sh'];
  const watch = new CommandProcess(['watch', 'k'], env, { prefix });
  onTestFinished(() => void watch.child.kill('SIGKILL'));
  for (const value of ['first', 'second']) {
    const fd = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
    await watch.printed('watching');
    const reader = new Socket({ fd, writable: false });
    const read = Promise.race([once(reader, 'data'), once(reader, 'end')]);
    await mokv(['set', 'k', value], { env });
    expect(`${await read}`).toContain(value);
    await once(reader.destroy(), 'close');
    // Another command gives the watch time to notice that it has no reader.
    await mokv(['get', 'k'], { env });
  }
  expect(watch.child.exitCode).toBeNull();
});

it.each(['--version', 'nonsense'])('mokv %s waits until its output is written', async (word) => {
  const { exit, reader, filledBytes } = await runIntoFullPipe(word);
  const output = await text(new Socket({ fd: reader, writable: false }));
  const { code, stdout, stderr } = await mokv([word]);
  expect(output.slice(filledBytes).split('\n')[0]).toBe((stdout + stderr).split('\n')[0]);
  expect(await exit).toBe(code);
});

it.each([
  ['--version', 0],
  ['nonsense', 2],
])('mokv %s keeps exit code %i if the reader leaves', async (word, code) => {
  const { exit, reader } = await runIntoFullPipe(word);
  closeSync(reader);
  expect(await exit).toBe(code);
});

it.each([
  ['diff', 4, '0\n'],
  ['apply', 0, '1\n'],
])('%s finishes if the reader of its plan leaves', async (name, code, keys) => {
  const { env } = await startServer();
  const file = join(env.HOME, 'app.yaml');
  writeFileSync(file, `a: ${'v'.repeat(100)}`);
  const command = new CommandProcess([name, file], env);
  command.child.stdout.destroy();
  expect((await command.end()).code).toBe(code);
  expect((await mokv(['count'], { env })).stdout).toBe(keys);
});

it('does not report success if a signal ends the wait', async () => {
  const { child, exit, reader } = await runIntoFullPipe('--version');
  child.kill('SIGTERM');
  expect(await exit).toBe(143);
  closeSync(reader);
});

it.each([
  ['stays', false],
  ['leaves', true],
])('one signal stops a command that is blocked mid-output, if the reader %s', async (_, leaves) => {
  const { server, env } = await startServer();
  server.snapshot = snapshotParts({ key: 'v'.repeat(500_000) });
  const { child, exit, reader } = await runIntoFullPipe('snapshot save -', env);
  child.kill('SIGINT');
  // The second report was sent after the signal was handled.
  await once(child, 'message');
  await once(child, 'message');
  if (leaves) closeSync(reader);
  expect(await exit).toBe(130);
  if (!leaves) closeSync(reader);
});
