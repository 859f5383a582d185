import { mkdirSync, readdirSync, renameSync, writeFileSync } from 'node:fs';
import { beforeEach, describe, expect, it } from 'vitest';
import { logging, runForEachTest } from '../../../../test/support/cli/run-command.ts';
import { MokvError } from '../../../shared/errors.ts';

const { cluster, at, read, holds, run, start, stop, expectRefusal } = runForEachTest();

describe('an override prefix that becomes empty', () => {
  const line = '--prefix c/ --prefix live/ --dir ~/d --cache ~/copy';
  beforeEach(() => cluster.setKeys({ 'live/a': 'live', 'c/b': 'old' }));

  it.each(['', '--strict', '--rolling r --reload true --min-uptime 0'])(
    'does not hold back the other prefixes: %j',
    async (flag) => {
      const told = start(`${line} ${flag}`);
      await holds('d/a', 'live');
      cluster.store.delete('live/a');
      for (const value of ['new', 'newer']) {
        cluster.setKeys({ 'c/b': value });
        await holds('d/b', value);
      }
      expect(read('d/a')).toBe('live');
      cluster.setKeys({ 'live/c': 'refilled' });
      await holds('d/a', '1');
      await told('no longer keeping old values under "live/"');
      expect(await stop()).toMatchObject({
        stderr: expect.not.stringMatching(/empty-prefix.*empty-prefix/s),
      });
    },
  );

  it('keeps the values that were loaded from the cache', async () => {
    await run(`${line} --once`);
    cluster.store.delete('live/a');
    cluster.setKeys({ 'c/b': 'new' });
    cluster.server.behavior = () => new MokvError('NO_LEADER', 'no leader is known');
    const told = start(`${line} --timeout 200ms`);
    await told('using cached keys');
    cluster.server.behavior = () => 'respond';
    await holds('d/b', 'new');
    expect(read('d/a')).toBe('live');
  });
});

describe('strict mode', () => {
  it.each([
    ['empty-prefix', {}, '--prefix none/', '--allow-empty'],
    ['shadowed-variable', { 'c/path': 'x' }, '', '--skip-var PATH'],
  ])('refuses to start with %s, unless it is intended', async (check, keys, flags, intent) => {
    cluster.setKeys(keys);
    const line = `--strict --prefix c/ ${flags} --env --template ~/in:~/out`;
    await expectRefusal(`${line} -- true`, 2, `[${check}]`);
    expect(readdirSync(at('.'))).toEqual(['in']);
    expect(await run(`${line} ${intent} -- true`)).toMatchObject({ exit: 0, stderr: '' });
  });

  it('only warns after the start, so that later changes still arrive', async () => {
    const told = start(`--strict --prefix c/ --env -- ${logging}`);
    await holds('log', '1');
    cluster.setKeys({ 'c/path': 'x' });
    await told('[shadowed-variable]');
    cluster.setKeys({ 'c/a': '2' });
    await holds('log', '12');
  });
});

describe('a directory', () => {
  const second = '--prefix other/ --once --dir ~/d';
  const claims = () => readdirSync(at('d')).filter((name) => name.includes('owner'));
  beforeEach(async () => {
    cluster.setKeys({ 'other/a': 'other' });
    start('--prefix c/ --dir ~/d');
    await holds('d/a', '1');
  });

  it('is not taken over for other prefixes while it is in use', async () => {
    cluster.setKeys({ 'c/a': '2' });
    await holds('d/a', '2');
    for (const line of [second, `--prefix c/ ${second} -- true`])
      await expectRefusal(line, 2, '[dir-in-use]');
    expect([read('d/a'), claims().length]).toEqual(['2', 1]);
    expect(await run(`${second} --share-dir`)).toMatchObject({ exit: 0, stderr: '' });
    expect(read('d/a')).toBe('other');
    await stop();
    expect(claims()).toEqual([]);
  });

  it('is shared with the next instance of the same service, even if this one is 0.6.0', async () => {
    const next = '--strict --prefix c/ --dir ~/d -- true';
    expect(await run(next)).toMatchObject({ exit: 0, stderr: '' });
    const [claim = ''] = claims();
    renameSync(at(`d/${claim}`), at(`d/${claim.replace(/\+.*/, '')}`));
    expect(await run(next)).toMatchObject({ exit: 0, stderr: '' });
  });

  it('is free if its owner has exited, even if the PID was reused', async () => {
    const [claim = ''] = claims();
    renameSync(at(`d/${claim}`), at(`d/${claim.replace(/-\w{16}-/, '-0123456789abcdef-')}`));
    mkdirSync(at(`d/${claim.replace(`${process.pid}`, '99999999')}`));
    expect(await run(`${second} --strict`)).toMatchObject({ exit: 0, stderr: '' });
    expect(claims()).toEqual([]);
  });
});

it.each(['~/out/', '~/out --cache ~/copy/'])('refuses a directory as the file %s', async (out) => {
  await expectRefusal(`--prefix c/ --once --template ~/in:${out}`, 2, '[folder-as-file]');
  expect(readdirSync(at('.'))).toEqual(['in']);
});

describe.each(['lock a', 'run --prefix c/'])('a flag after the program of %s', (command) => {
  it.each(['true -v', 'true -v true', 'true --grace 1s', 'true -- -f', 'true -v -- x'])(
    'is refused before any request: %s',
    async (program) => {
      const { exit, stderr } = await cluster.run(`${command} ${program}`);
      expect([exit, stderr]).toEqual([2, expect.stringContaining('[program-argument]')]);
      expect(cluster.calls).toEqual([]);
    },
  );

  it.each(['--grace 1s test -1 = -1', '-- test -v != --', '-- test -- = --'])(
    'is passed to it: %s',
    async (program) => {
      writeFileSync(at('test'), '#!/bin/sh\ntest "$@"', { mode: 0o700 });
      const line = `${command} ${program.replace('test', at('test'))}`;
      expect(await cluster.run(line)).toMatchObject({ exit: 0, stderr: '' });
    },
  );
});

it.each([
  ['unused-flag', 'elect e --count 1'],
  ['literal-wildcard', 'watch a*'],
])('refuses %s in strict mode: %s', async (check, line) => {
  expect(await cluster.run(line.replace(' ', ' --strict '))).toMatchObject({
    exit: 2,
    stderr: expect.stringContaining(`[${check}]`),
  });
});
