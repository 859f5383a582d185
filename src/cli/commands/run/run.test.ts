import { chmodSync, readdirSync, rmSync, statSync, symlinkSync } from 'node:fs';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { logging, runForEachTest } from '../../../../test/support/cli/run-command.ts';
import { until } from '../../../../test/support/poll.ts';
import { MokvError } from '../../../shared/errors.ts';

const { cluster, at, save, read, holds, run, start, expectRefusal } = runForEachTest();

const modeOf = (name: string): number => statSync(at(name)).mode & 0o777;
const isRegistered = (is: boolean) =>
  until(`the key to be there: ${is}`, () => cluster.store.items.has('s/a') === is || undefined);

/** Skips a delay that the supervisor has begun. */
const skip = (ms: number) => vi.advanceTimersByTimeAsync(ms);
/** With `--ttl 12s`. */
const checkIntervalMs = 4000;

it.each([
  ['-- true', '--prefix or --register'],
  ['--prefix c/', 'requires a program'],
  ['--prefix c -- true', 'separator'],
  ["--prefix c/ --dir ''", '--dir is empty'],
  ['--prefix c/ --signal HUP -- true', 'requires --dir or --template'],
  ['--prefix c/ --dir ~/d --check true', '--validate'],
  ['--prefix c/ --register c/me -- true', 'would cause a restart loop'],
  ['--prefix c/ --template ~/in', 'expected IN:OUT'],
  ['--prefix c/ --template ~/in:~/in', 'specified more than once'],
  ['--prefix c/ --cache ~/in -- true', 'not a mokv cache file'],
  ['--prefix c/ --dir ~', 'contains files not created by mokv'],
  ['--prefix c/ --dir ~/in', 'new or empty directory'],
  ['--prefix c/ --min-uptime 0 -- true', '--min-uptime requires --rolling'],
  ['--prefix c/ --rolling c/r -- true', 'each rollout would trigger another'],
  ['--prefix c/ --rolling web --register web/a -- true', 'mistaken for registered instances'],
  ['--prefix c/ --rolling r --dir ~/d', '--rolling requires a program after --, or --reload'],
  ['--register s/a --check-failures 2 -- true', '--check-failures requires --check'],
  ['--prefix c/ --dir ~/d --keep-names -- true', '--env if --dir or --template is set'],
  ['--prefix c/ -- ~/in/none', 'command not found'],
  ['--prefix c/ -- ~/in', 'not executable'],
  ['--prefix c/ --once --template pw=hunter2{{key.a}}', 'name omitted'],
  ['--prefix c/ --template pw:hunter2:{{key.a}}', 'invalid --template: expected'],
])('rejects %s and changes nothing', async (line, message) => {
  await expectRefusal(line, 2, message);
  expect([readdirSync(at('.')), read('in')]).toEqual([['in'], '{{ key.a }}']);
});

describe('variables', () => {
  it('come from the last prefix that has them, unless they are inherited', async () => {
    cluster.setKeys({ 'c/db/host': 'old', 'd/DB_HOST': '$(new)', 'c/path': '/none', 'c/db/': '' });
    const line = `--prefix c/ --prefix d/ -- sh -c 'echo "$A $DB_HOST $PATH" > ~/log; exit 7'`;
    await expectRefusal(line, 7, 'take precedence over keys: PATH');
    expect(read('log')).toBe(`1 $(new) ${process.env.PATH}\n`);
  });

  it('come from a single revision despite concurrent writes', async () => {
    let round = 0;
    cluster.beforeEachCall(() => {
      round += 1;
      cluster.setKeys({ 'c/a': `${round}`, 'd/b': `${round}` });
    });
    expect((await run("--prefix c/ --prefix d/ -- sh -c 'test $A = $B'")).exit).toBe(0);
  });

  it.each([
    ['hijack a process', { 'c/ld/preload': 'x' }],
    ['both map to the variable A', { 'c/A': 'x' }],
    ['cannot be stored in an environment variable', { 'c/b': 'x\0' }],
    ['too long', { 'c/b': 'x'.repeat(128 * 1024 - 2) }],
    [
      'exceeding the limit',
      Object.fromEntries([...'bcdefg'].map((name) => [`c/${name}`, 'x'.repeat(1e5)])),
    ],
  ])('are rejected: %s', async (message, keys) => {
    cluster.setKeys(keys);
    await expectRefusal('--prefix c/ -- true', 2, message);
  });

  it('keep their names on request, and never lose a mixed case silently', async () => {
    cluster.setKeys({ 'c/TF_VAR_region': 'north', 'c/db/host': 'h' });
    const print = `sh -c 'echo $TF_VAR_region,$TF_VAR_REGION,$db_host,$ftp_proxy,$FTP_PROXY > ~/log'`;
    await expectRefusal(
      `--prefix c/ -- ${print}`,
      0,
      'uppercase: TF_VAR_region -> TF_VAR_REGION\n',
    );
    expect(read('log')).toBe(',north,,,\n');
    cluster.setKeys({ 'c/ftp_proxy': 'lower', 'c/FTP_PROXY': 'upper' });
    await expectRefusal('--prefix c/ -- true', 2, '--keep-names');
    expect(await run(`--prefix c/ --keep-names -- ${print}`)).toMatchObject({
      exit: 0,
      stderr: '',
    });
    expect(read('log')).toBe('north,,h,lower,upper\n');
  });

  it('may have the name of a member of Object', async () => {
    cluster.setKeys({ 'c/__proto__': 'p', 'c/constructor': 'c' });
    await run(`--prefix c/ --keep-names -- sh -c 'echo $__proto__,$constructor > ~/log'`);
    expect(read('log')).toBe('p,c\n');
  });

  it('can be allowed or skipped, as the hints say', async () => {
    cluster.setKeys({ 'c/$schema': 'x', 'c/env': 'prod', 'c/LD_SDK_KEY': 'k', 'c/ld/audit': 'x' });
    await expectRefusal('--prefix c/ -- true', 2, '--skip-var KEY');
    const line = '--prefix c/ --skip-var $schema';
    await expectRefusal(`${line} -- true`, 2, '--allow-var LD_SDK_KEY --allow-var ENV');
    const flags = '--allow-var LD_SDK_* --allow-var ENV --skip-var c/ld/*';
    await run(`${line} ${flags} -- sh -c 'echo $ENV,$LD_SDK_KEY,$LD_AUDIT > ~/log'`);
    expect(read('log')).toBe('prod,k,\n');
  });

  it('cannot configure npm in lower case', async () => {
    cluster.setKeys({ 'c/npm_config_mokv_test': 'x' });
    await expectRefusal('--prefix c/ --keep-names -- true', 2, 'hijack a process');
  });

  it("include mokv's credentials unless withheld", async () => {
    vi.stubEnv('MOKV_TOKEN', 'secret');
    onTestFinished(() => void vi.unstubAllEnvs());
    for (const flag of ['', '--withhold-credentials'])
      await run(`--prefix c/ ${flag} -- sh -c 'echo "[$MOKV_TOKEN]" >> ~/log'`);
    expect(read('log')).toBe('[secret]\n[]\n');
  });

  it('may be empty only with --allow-empty', async () => {
    await expectRefusal('--prefix none/ -- true', 3, '--allow-empty');
    expect((await run('--prefix none/ --allow-empty -- true')).exit).toBe(0);
  });
});

describe('a program', () => {
  it('is restarted once for a burst of changes', async () => {
    start(`--prefix c/ --settle 700ms -- ${logging}`);
    await holds('log', '1');
    for (const value of '2345') await cluster.run(`set c/a ${value}`);
    await holds('log', '15');
  });

  it('keeps running through invalid keys, no keys, and a change back to the old values', async () => {
    const told = start(`--prefix c/ --validate 'test $A != 3' -- ${logging}`);
    await holds('log', '1');
    cluster.setKeys({ 'c/ld/preload': 'x', 'c/a': '2' });
    await told('not applied: the key "c/ld/preload"');
    for (const key of ['c/a', 'c/ld/preload']) cluster.store.delete(key);
    await told('"c/" is empty; keeping the last values');
    cluster.setKeys({ 'c/a': '3' });
    await told('not applied: --validate');
    cluster.setKeys({ 'c/a': '1' });
    await told('up to date again');
    cluster.setKeys({ 'c/a': '4' });
    await holds('log', '14');
  });

  it('keeps its values when a whole prefix disappears, but may start without it', async () => {
    const told = start(`--prefix c/ --prefix live/ -- ${logging}`);
    await told('no keys found under "live/" [empty-prefix]');
    await holds('log', '1');
    cluster.setKeys({ 'live/a': '2' });
    await holds('log', '12');
    cluster.store.delete('live/a');
    await told('"live/" is empty; keeping the last values [empty-prefix]');
    cluster.setKeys({ 'live/a': '3' });
    await holds('log', '123');
  });

  it.each([
    ['with --allow-empty', '--prefix live/ --allow-empty', 'live/a', '21'],
    ['if it used none of its keys', '--prefix live/', 'c/a', '23'],
  ])('may lose a prefix %s', async (_name, flags, key, log) => {
    cluster.setKeys({ 'live/a': '2' });
    start(`--prefix c/ ${flags} -- ${logging}`);
    await holds('log', '2');
    cluster.store.delete(key);
    if (key === 'c/a') cluster.setKeys({ 'live/a': '3' });
    await holds('log', log);
  });

  it('is killed for a restart if it ignores SIGTERM', async () => {
    start(
      `--prefix c/ --grace 50ms -- sh -c 'test $A = 1 && trap "" TERM; printf $A >> ~/log; exec sleep 100'`,
    );
    await holds('log', '1');
    cluster.setKeys({ 'c/a': '2' });
    await holds('log', '12');
  });

  it('is signaled once the new files are written', async () => {
    const script =
      'trap "cat ~/d/a >> ~/log" USR1; printf up$A >> ~/log; while sleep 0.05; do :; done';
    start(`--prefix c/ --dir ~/d --signal usr1 -- sh -c '${script}'`);
    await holds('log', 'up');
    await skip(1000);
    cluster.setKeys({ 'c/a': '2' });
    await holds('log', 'up2');
  });
});

describe('files', () => {
  it('are replaced after they were validated, and reloaded only if they differ', async () => {
    const line = `--prefix c/ --once --template ~/in:~/out --dir ~/d --reload 'cat ~/out >> ~/log'
      --validate 'test $(cat $1 $2/a) != badbad'`;
    for (const [value, exit] of [
      ['1', 0],
      ['1', 0],
      ['2', 0],
      ['bad', 8],
    ] as const) {
      cluster.setKeys({ 'c/a': value });
      expect((await run(line)).exit).toBe(exit);
    }
    expect(['log', 'out', 'd/a'].map(read)).toEqual(['12', '2', '2']);
    expect(['out', 'd/a', 'd'].map(modeOf)).toEqual([0o600, 0o600, 0o700]);
    expect(readdirSync(at('.'))).toEqual(['d', 'in', 'log', 'out']);
  });

  it('are reloaded again after a failure', async () => {
    const told = start(
      "--prefix c/ --template ~/in:~/out --reload 'test -e ~/up && cp ~/out ~/log'",
    );
    await told('failed to reload');
    save('up', '');
    await skip(2000);
    await holds('log', '1');
  });

  it.each(['--template ~/in:~/out', '--dir ~/d'])(
    'are reloaded by the next run after a failure, and only once: %s',
    async (files) => {
      const line = `--prefix c/ --once ${files} --reload 'test -e ~/up && printf x >> ~/log'`;
      expect([(await run(line)).exit, (await run(line)).exit]).toEqual([8, 8]);
      save('up', '');
      expect([(await run(line)).exit, (await run(line)).exit]).toEqual([0, 0]);
      expect(read('log')).toBe('x');
    },
  );

  it("keep their mode and their link, and the template's line endings", async () => {
    save('in', '\uFEFF{% if key.a -%}\r\n{{ key.a }}\r\n{% endif %}\r');
    save('real', '');
    chmodSync(at('real'), 0o664);
    symlinkSync('real', at('out'));
    const { stdout } = await run('--prefix c/ --once --template ~/in:~/out --template ~/in');
    const output = '1\r\n\r';
    expect([`${Buffer.from(stdout, 'latin1')}`, read('real'), modeOf('real')]).toEqual([
      output,
      output,
      0o664,
    ]);
  });

  it.each([
    ['Latin-1', Buffer.from('a\n# für\n', 'latin1'), 2],
    ['UTF-16', Buffer.from('\uFEFFa', 'utf16le'), 1],
    ['UTF-16 without a BOM', Buffer.from('{{ key.a }}', 'utf16le'), 1],
  ])('are not written from a template in %s', async (_, bytes, line) => {
    save('in', bytes);
    await expectRefusal(
      '--prefix c/ --once --template ~/in:~/out',
      2,
      `in:${line}: the line is not UTF-8`,
    );
  });

  it('follow links to OUT and the cache after they are retargeted', async () => {
    symlinkSync('out-1', at('out'));
    symlinkSync('cache-1', at('cache'));
    start('--prefix c/ --template ~/in:~/out --cache ~/cache');
    await expect.poll(() => read('cache-1')).toContain('mokv_run_cache');
    for (const name of ['out', 'cache']) {
      rmSync(at(name));
      symlinkSync(`${name}-2`, at(name));
    }
    cluster.setKeys({ 'c/a': '2' });
    await expect.poll(() => read('cache-2')).toContain('mokv_run_cache');
    expect(['out-1', 'out-2'].map(read)).toEqual(['1', '2']);
  });

  it('are rejected for a dangling link from OUT to the cache', async () => {
    symlinkSync('cache', at('out'));
    const line = '--prefix c/ --template ~/in:~/out --once --cache ~/cache';
    await expectRefusal(line, 2, 'specified more than once');
  });

  it('are printed if OUT is /dev/stdout', async () => {
    expect(await run('--prefix c/ --once --template ~/in:/dev/stdout')).toMatchObject({
      exit: 0,
      stdout: '1',
    });
  });

  it('in a directory are added and removed with their keys, leaving unrelated files alone', async () => {
    const line = '--prefix c/ --once --dir ~/d --mode 640';
    for (const [old, next] of [
      ['a', 'b'],
      ['b', 'c'],
      ['c', 'c/d'],
    ]) {
      cluster.store.delete(`c/${old}`);
      cluster.setKeys({ [`c/${next}`]: '\0' });
      await run(line);
      save('d/own', 'mine');
    }
    const version = expect.stringMatching(/^\.\.mokv-/);
    expect(readdirSync(at('d'))).toEqual(['..data', version, version, 'c', 'own']);
    expect([read('d/c/d'), modeOf('d/c/d'), modeOf('d/c')]).toEqual(['\0', 0o640, 0o750]);
    cluster.setKeys({ 'c/own': 'x' });
    await expectRefusal(line, 2, 'mokv did not create');
  });

  it.each(['../x', 'b/../../x', '/x', '..data', 'b//x', './x', 'b/', 'a/x', 'x\n'])(
    'are rejected for the name %j',
    async (name) => {
      cluster.setKeys({ [`c/${name}`]: 'x' });
      await expectRefusal('--prefix c/ --once --dir ~/d', 2, 'the key "c/');
      expect(readdirSync(at('.'))).toEqual(['in']);
    },
  );
});

it('starts from its own private cache, and only if the cluster is unreachable', async () => {
  const line = '--prefix c/ --cache ~/copy --once --template ~/in';
  await run(line);
  expect(modeOf('copy')).toBe(0o600);
  cluster.setKeys({ 'c/a': 'bad' });
  await expectRefusal(`${line} --env --validate false -- true`, 8, '--validate');
  cluster.server.behavior = () => new MokvError('PERMISSION_DENIED', 'denied');
  await expectRefusal(line, 5, 'denied');
  cluster.server.stop();
  expect(await run(line)).toMatchObject({ exit: 0, stdout: '1' });
  await expectRefusal(`${line} --prefix d/`, 6, 'different prefixes');
  save('copy', read('copy').slice(0, -9));
  await expectRefusal(line, 6, 'corrupt');
  chmodSync(at('copy'), 0o666);
  await expectRefusal(line, 6, 'another user');
});

it('keeps a key registered while the check passes, even if the key or lease is lost', async () => {
  const told = start(
    "--register s/a --ttl 12s --check 'test -e ~/up || { echo ill; false; }' -- sleep 100",
  );
  await told('exit code 1: ill');
  expect(cluster.store.items.has('s/a')).toBe(false);
  save('up', '');
  await skip(checkIntervalMs);
  await isRegistered(true);
  cluster.store.delete('s/a');
  await skip(checkIntervalMs);
  await isRegistered(true);
  cluster.store.revokeLease(cluster.store.items.get('s/a')?.leaseId ?? 0);
  expect(cluster.store.items.has('s/a')).toBe(false);
  await skip(checkIntervalMs);
  await isRegistered(true);
  rmSync(at('up'));
  await skip(checkIntervalMs);
  await isRegistered(false);
});

it('tolerates failed checks below the threshold', async () => {
  const check = 'printf x >> ~/log; case $(cat ~/log) in x | xxxx) ;; *) false ;; esac';
  const told = start(`--register s/a --ttl 12s --check-failures 3 --check '${check}' -- sleep 100`);
  const failed = (count: number): string =>
    `health check failed (${count} of 3 failures before "s/a" is deregistered): --check failed with exit code 1`;
  const round = ['"s/a" is registered', failed(1), failed(2)];
  let notes = '';
  for (const note of [...round, ...round]) {
    notes += `mokv: ${note}
`;
    await told(notes);
    await skip(checkIntervalMs);
  }
  await told('is not registered');
  expect(read('log').length).toBeGreaterThanOrEqual(7);
  await isRegistered(false);
  expect(cluster.calls.filter((call) => call === 'grantLease')).toHaveLength(1);
});

it('does not register over a permanent key', async () => {
  await cluster.run('set s/a precious');
  expect(await cluster.run('run --register s/a -- true')).toMatchObject({
    exit: 2,
    stderr: expect.stringContaining('would be deleted when the program exits'),
  });
});
