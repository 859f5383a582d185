import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { constants, tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, onTestFinished } from 'vitest';
import { nodeForFile } from '../../../../test/support/cli/command-node.ts';

const node = nodeForFile();
let home: string;
let stops: (() => Promise<unknown>)[];

beforeEach(async () => {
  home = mkdtempSync(join(tmpdir(), 'mokv-rollout-'));
  stops = [];
  await node.kv.set('c/v', '1');
});

// mokv runs one supervisor per process. Several that stop in any order put each other's signal listeners back.
beforeEach(() => {
  const listeners = () =>
    Object.keys(constants.signals).flatMap((name) =>
      process.listeners(name as NodeJS.Signals).map((listener) => ({ name, listener })),
    );
  const own = new Set(listeners().map(({ listener }) => listener));
  onTestFinished(() => {
    for (const { name, listener } of listeners())
      if (!own.has(listener)) process.off(name, listener);
  });
});

afterEach(async () => {
  await Promise.all(stops.map((stop) => stop()));
  rmSync(home, { recursive: true });
  for (const entry of (await node.kv.range({})).entries)
    if (entry.type === 'item') await node.kv.delete(entry.key);
});

const at = (name: string): string => join(home, name);
const read = (name: string): string => (existsSync(at(name)) ? readFileSync(at(name), 'utf8') : '');
/** Returns all instance starts in order, e.g. "a1 b1 a2". */
const starts = (): string[] => read('log').split(/\s+/).filter(Boolean);
const startsWith = (value: string): string[] => starts().filter((one) => one.slice(1) === value);
const status = async () => {
  const item = await node.kv.find('r/status');
  return item && JSON.parse(Buffer.from(item.value).toString());
};
const registered = async (): Promise<number> =>
  (await node.kv.range({ prefix: 's/' })).entries.length;

/** The program crashes on "crash", fails its check on "ill", and crashes after a passed check on "late". */
function start(name: string, flags: readonly string[] = [], script?: string) {
  const up = at(`${name}.up`);
  const program = `rm -f ${up}; echo ${name}$V >> ${at('log')}; test $V != crash || exit 3
    echo $V > ${up}
    test $V != late || { until test -e ${up}.checked; do sleep 0.02; done; exit 4; }; exec sleep 100`;
  // The check waits for the program to start, which avoids the delay before a second check.
  const check = `until test -s ${up} && read -r seen < ${up} && test $seen = $V; do sleep 0.02; done
    test $V != ill && { test $V != late || touch ${up}.checked; }`;
  const defaults = Object.entries({
    '--check': check,
    '--settle': '20ms',
    '--drain': '50ms',
    '--min-uptime': '50ms',
    '--ttl': '30s',
  }).filter(([flag]) => !flags.includes(flag));
  const words = ['run', '--prefix', 'c/', '--rolling', 'r', '--register', `s/${name}`];
  const ending = new AbortController();
  let notes = { text: '' };
  const ended = node.run(
    [...words, ...defaults.flat(), ...flags, '--', 'sh', '-c', script ?? program],
    {
      signal: ending.signal,
      started: ({ stderr }) => {
        notes = stderr;
      },
    },
  );
  const stop = () => {
    ending.abort('SIGTERM');
    return ended;
  };
  stops.push(stop);
  const told = (note: string) => expect.poll(() => notes.text).toContain(note);
  return { ended, stop, told, notes: () => notes.text };
}

async function startAll(flagsOf: (name: string) => string[] = () => []) {
  const instances = ['a', 'b', 'c'].map((name) => start(name, flagsOf(name)));
  await expect.poll(registered).toBe(3);
  return instances;
}

it('restarts one instance at a time, and each only while it is not registered', async () => {
  await startAll();
  const { revision } = await node.kv.set('c/v', '2');
  await expect.poll(() => startsWith('2')).toHaveLength(3);
  const events: string[] = [];
  for await (const message of node.kv.watch({ prefix: 's/' }, { fromRevision: revision })) {
    if (message.type === 'changes') events.push(...message.events.map(({ type }) => type));
    if (events.length >= 6) break;
  }
  expect(events).toEqual(['delete', 'set', 'delete', 'set', 'delete', 'set']);
  await expect.poll(status).toMatchObject({ state: 'ok' });
});

it.each([
  ['crash', [], 'the program exited with code 3'],
  ['ill', ['--start-timeout', '1ms'], 'not healthy within 1ms: --check failed with exit code 1'],
])('tries the value %s on only one instance, which rolls back', async (value, flags, reason) => {
  const instances = await startAll(() => flags);
  await node.kv.set('c/v', value);
  for (const { told } of instances) await told('halted at s/');
  const [tried = ''] = startsWith(value);
  expect(starts().slice(3)).toEqual([tried, `${tried[0]}1`]);
  expect(await status()).toMatchObject({ state: 'halted', instance: `s/${tried[0]}` });
  expect((await status()).reason).toContain(reason);
  expect(await registered()).toBe(3);
});

it('rolls back a program that exits after its check has passed', async () => {
  await startAll(() => ['--min-uptime', '1h']);
  await node.kv.set('c/v', 'late');
  await expect.poll(status).toMatchObject({
    state: 'halted',
    reason: expect.stringContaining('the program exited with code 4'),
  });
  const [tried = ''] = startsWith('late');
  await expect.poll(() => starts().slice(3)).toEqual([tried, `${tried[0]}1`]);
  await expect.poll(registered).toBe(3);
});

it('resumes after the next change, a revert, or the deletion of the status', async () => {
  const instances = await startAll();
  await node.kv.set('c/v', 'crash');
  for (const { told } of instances) await told('halted at');
  await node.kv.delete('r/status');
  await expect.poll(() => startsWith('crash')).toHaveLength(2);
  await expect.poll(status).toMatchObject({ state: 'halted' });
  const [, hinted] = /mokv (revert [^)]*)/.exec(instances[0]?.notes() ?? '') ?? [];
  expect(await node.run(`${hinted} -y`)).toMatchObject({ exit: 0 });
  await expect.poll(status).toMatchObject({ state: 'ok' });
  for (const { told } of instances) await told('up to date again');
  expect(starts()).toHaveLength(3 + 2 + 2);
  await node.kv.set('c/v', 'crash');
  await expect.poll(() => startsWith('crash')).toHaveLength(3);
  await node.kv.set('c/v', '2');
  await expect.poll(() => startsWith('2')).toHaveLength(3);
});

it('halts instances that have overlays of their own, and not for a failed overlay', async () => {
  for (const name of 'abc') await node.kv.set(`${name}-only/x`, name);
  const instances = await startAll((name) => ['--prefix', `${name}-only/`]);
  await node.kv.set('c/v', 'crash');
  for (const { told } of instances) await told('halted at');
  expect(startsWith('crash')).toHaveLength(1);
  await node.kv.set('c/v', '1');
  await node.kv.set('a-only/v', 'crash');
  await expect.poll(status).toMatchObject({ state: 'halted', changed: ['a-only/'] });
  await node.kv.set('b-only/v', '2');
  await expect.poll(status).toMatchObject({ state: 'ok', instance: 's/b' });
  await node.kv.set('c-only/v', '2');
  await expect.poll(status).toMatchObject({ state: 'ok', instance: 's/c' });
  expect(startsWith('crash')).toHaveLength(2);
});

it('starts during a halted rollout from its cache, or else from the earlier keys', async () => {
  const cache = ['--cache', at('cache')];
  const first = start('a', cache);
  await expect.poll(() => read('cache')).not.toBe('');
  await node.kv.set('c/v', 'crash');
  await first.told('halted at');
  await first.stop();
  await start('b').told('using keys from revision');
  await node.forgetHistory();
  await start('a', cache).told('using cached keys');
  expect(await start('c').ended).toMatchObject({
    exit: 8,
    stderr: expect.stringContaining('mokv delete r/status'),
  });
  await expect.poll(starts).toEqual(['a1', 'acrash', 'a1', 'b1', 'a1']);
});

it('does not cache keys that the program has never been healthy with', async () => {
  await node.kv.set('c/v', 'crash');
  expect(await start('a', ['--cache', at('cache')]).ended).toMatchObject({ exit: 3 });
  expect(read('cache')).toBe('');
});

it('does not mark the change as failed if stopped while draining', async () => {
  const first = start('a', ['--drain', '1h']);
  await expect.poll(registered).toBe(1);
  await node.kv.set('c/v', '2');
  await expect.poll(registered).toBe(0);
  await first.stop();
  expect([starts(), (await status()).state]).toEqual([['a1'], 'ok']);
});

it('exits with the code of a program that fails with the old values too', async () => {
  const script = `test -e ${at('ran')} && exit 7; touch ${at('ran')}; exec sleep 100`;
  const only = start('a', ['--check', `test -e ${at('ran')}`, '--min-uptime', '1h'], script);
  await expect.poll(registered).toBe(1);
  await node.kv.set('c/v', '2');
  expect(await only.ended).toMatchObject({ exit: 7 });
});

it('restores the files after a failed reload, and records nothing for a failed --validate', async () => {
  writeFileSync(at('in'), '{{ key.v }}');
  const hook = (bad: string, file: string) => `test $(cat ${file}) != ${bad}`;
  const flags = ['--template', `${at('in')}:${at('out')}`, '--check', 'true'];
  const reload = `cat ${at('out')} >> ${at('loaded')}; ${hook('x', at('out'))}`;
  const hooks = ['--reload', reload, '--validate', hook('y', '$1')];
  const only = start('a', [...flags, ...hooks], 'exec sleep 100');
  await expect.poll(registered).toBe(1);
  await node.kv.set('c/v', 'y');
  await only.told('not applied: --validate');
  expect([await status(), await registered()]).toEqual([undefined, 1]);
  await node.kv.set('c/v', 'x');
  await only.told('halted at s/a: --reload failed');
  expect([read('out'), read('loaded'), await registered()]).toEqual(['1', 'x1', 1]);
});

it('reports a check that never passes, at startup and after a rollback', async () => {
  const only = start('a', ['--check', 'false', '--start-timeout', '1ms']);
  await only.told('until --check passes');
  await node.kv.set('c/v', '2');
  await only.told('also failed: not healthy');
});

it('rolls back if the check passes only once', async () => {
  const check = `test $V = 1 || { test ! -e ${at('once')} && touch ${at('once')}; }`;
  const only = start('a', ['--check', check, '--start-timeout', '1ms']);
  await expect.poll(registered).toBe(1);
  await node.kv.set('c/v', '2');
  await only.told('halted at s/a: not healthy');
  expect([starts(), await registered()]).toEqual([['a1', 'a2', 'a1'], 1]);
});

it('waits for a check that fails at first', async () => {
  start('a', ['--check', `test $V = 1 || test -e ${at('once')} || ! touch ${at('once')}`]);
  await expect.poll(registered).toBe(1);
  await node.kv.set('c/v', '2');
  await expect.poll(status).toMatchObject({ state: 'ok' });
  expect([starts(), await registered()]).toEqual([['a1', 'a2'], 1]);
});

it('lists all required permissions', async () => {
  await node.permitReading(['c/']);
  onTestFinished(() => node.permitReading(['']));
  expect(await start('a').ended).toMatchObject({
    exit: 5,
    stderr: expect.stringContaining('--read r/ --write r/'),
  });
});

it('does not overwrite an unrelated key', async () => {
  await node.kv.set('r/status', 'precious');
  expect(await start('a').ended).toMatchObject({
    exit: 2,
    stderr: expect.stringContaining('was not written by --rolling'),
  });
});
