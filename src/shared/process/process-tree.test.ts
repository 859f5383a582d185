import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { describe, it, type TestContext } from 'vitest';
import { findProcess } from './process-table.ts';
import { markEnvironment, ProcessTree } from './process-tree.ts';

const isLinux = process.platform === 'linux';
const isAlive = (pid: number): boolean => (findProcess(pid)?.state ?? 'zombie') !== 'zombie';

/** Runs until SIGKILL, or until `lingerMs` after a SIGTERM. It prints its pid when it is ready, and each signal. */
const worker = (name: string, lingerMs = 200): string =>
  `process.on('SIGTERM', () => { console.log('${name} TERM'); setTimeout(process.exit, ${lingerMs}) });
  setInterval(() => {}, 1000); console.log('pid', process.pid);`;

async function start(
  { expect, onTestFinished }: TestContext,
  words: string[],
  detached: boolean,
  pidCount = 1,
) {
  const { env, mark } = markEnvironment({
    PATH: process.env.PATH,
    NODE: process.execPath,
    WORKER: worker('worker'),
  });
  const [program = '', ...args] = words;
  const child = spawn(program, args, { env, detached, stdio: ['ignore', 'pipe', 'ignore'] });
  const closed = once(child, 'close');
  let output = '';
  child.stdout.on('data', (chunk) => {
    output += chunk;
  });
  const root = { pid: child.pid as number, isGroupLeader: detached, ...mark };
  const newTree = () => new ProcessTree(root, () => (child.exitCode ?? child.signalCode) === null);
  onTestFinished(() => newTree().terminate({ graceMs: 0 }));
  const pids = () => Array.from(output.matchAll(/^pid (\d+)\n/gm), ([, pid]) => Number(pid));
  await expect.poll(pids).toHaveLength(pidCount);
  const lines = () =>
    closed.then(() => output.split('\n').filter((line) => /^(?!pid)./.test(line)));
  return { child, tree: newTree(), pids: pids(), lines };
}

describe.concurrent.each([true, false])('in a group of its own: %s', (detached) => {
  it.for([
    ['the current step of a script', '"$NODE" -e "$WORKER"; echo next step'],
    ['a step of a script with a trap', 'trap exit TERM; "$NODE" -e "$WORKER"; echo next step'],
    ['a background job', '"$NODE" -e "$WORKER" & wait'],
  ])('signals %s once, and waits for it', async ([, script = ''], test) => {
    const { tree, pids, lines } = await start(test, ['sh', '-c', script], detached);
    await tree.terminate({ graceMs: 30_000 });
    test.expect(pids.filter(isAlive)).toEqual([]);
    test.expect(await lines()).toEqual(['worker TERM']);
  });

  it('lets a server stop its workers, and signals those that it leaves behind', async (test) => {
    const script = `child_process.spawn(process.execPath, ['-e', process.env.WORKER], { stdio: 'inherit', detached: true });
      process.on('exit', () => console.log('server exits')); ${worker('server')}`;
    const { tree, pids, lines } = await start(test, [process.execPath, '-e', script], detached, 2);
    await tree.terminate({ graceMs: 30_000 });
    test.expect(pids.filter(isAlive)).toEqual([]);
    test.expect(await lines()).toEqual(['server TERM', 'server exits', 'worker TERM']);
  });

  it('kills processes that ignore SIGTERM and keep forking', async (test) => {
    const script = 'trap "" TERM; echo pid $$; while :; do sleep 100 & sleep 0.02; done';
    const { tree, lines } = await start(test, ['sh', '-c', script], detached);
    await tree.terminate({ graceMs: 100 });
    // Every descendant holds the pipe open.
    test.expect(await lines()).toEqual([]);
  });

  it('finds a daemon whose parent has exited, and spares other processes', async (test) => {
    if (!isLinux) test.skip('only Linux shows the environment of a process');
    const script = `child_process.spawn(process.execPath, ['-e', process.env.WORKER], { stdio: 'inherit', detached: true }).unref()`;
    const { child, tree, pids } = await start(test, [process.execPath, '-e', script], detached);
    const other = await start(test, ['sh', '-c', 'echo pid $$; exec sleep 100'], detached);
    await test.expect.poll(() => child.exitCode).toBe(0);
    await tree.terminate({ graceMs: 30_000 });
    test.expect([...pids, ...other.pids].filter(isAlive)).toEqual(other.pids);
  });

  it('continues a stopped process, so that it can handle the signal', async (test) => {
    const { child, tree, lines } = await start(
      test,
      [process.execPath, '-e', worker('a')],
      detached,
    );
    child.kill('SIGSTOP');
    await test.expect.poll(() => findProcess(child.pid as number)?.state).toBe('stopped');
    await tree.terminate({ graceMs: 30_000 });
    test.expect(await lines()).toEqual(['a TERM']);
  });
});

it.concurrent('finds an orphan without the marker by its group', async (test) => {
  const script = '(env -i "$NODE" -e "$WORKER" &); exec sleep 100';
  const { tree, pids } = await start(test, ['sh', '-c', script], true);
  await tree.terminate({ graceMs: 30_000 });
  test.expect(pids.filter(isAlive)).toEqual([]);
});
