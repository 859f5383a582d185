import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { canRun } from '../../support/prerequisites.ts';
import { KeyCluster } from '../../support/processes/key-cluster.ts';
import { type CommandResult, mokv } from '../../support/processes/mokv-process.ts';

const hasAcls = canRun('setfacl', 'the tests of ACLs', ['setfacl', '--version']);
const hasMounts = canRun('namespaces', 'the tests of mounted output files', [
  ...['unshare', '-rm', 'mount', '-t', 'tmpfs', 'none', '/mnt'],
]);

let cluster: KeyCluster;
let cwd: string;

beforeAll(async () => {
  cluster = await KeyCluster.start();
  await cluster.client().set('c/a', 'new');
});

afterAll(() => cluster?.end());

beforeEach(() => {
  cwd = mkdtempSync(join(tmpdir(), 'mokv-output-'));
  shell('printf "{{ key.a }}" > in; mkdir etc; printf previous | tee host first > etc/out');
});

afterEach(() => rmSync(cwd, { recursive: true }));

function shell(script: string): string {
  return execFileSync('sh', ['-ec', script], { cwd, encoding: 'utf8' });
}

function run(flags: readonly string[], prefix: readonly string[] = []): Promise<CommandResult> {
  const env = {
    HOME: cluster.home,
    MOKV_ENDPOINTS: cluster.nodes.map(({ endpoint }) => endpoint).join(),
  };
  return mokv(['run', '--prefix=c/', '--once', ...flags], { env, cwd, prefix });
}

/** Runs `script` before mokv, in a mount namespace of its own. */
function after(script: string): string[] {
  return ['unshare', '-rm', 'sh', '-ec', `${script}; exec "$@"`, 'sh'];
}

describe.runIf(hasMounts)('a bind-mounted file', () => {
  const bind = 'mount --bind host etc/out';
  const readOnlyDirectory = 'mount --bind etc etc; mount -o remount,bind,ro etc';

  it.each([
    ['a writable directory', bind],
    ['a read-only directory', `${readOnlyDirectory}; ${bind}`],
    [
      'a container without a temporary directory',
      `${readOnlyDirectory}; ${bind}; export TMPDIR=$PWD/etc`,
    ],
  ])('is validated and then written in %s', async (_, mounts) => {
    const flags = ['--template=in:etc/out', '--validate'];
    expect(await run([...flags, 'false'], after(mounts))).toMatchObject({ code: 8 });
    const check = 'test "$(cat "$1" etc/out)" = newprevious';
    expect(await run([...flags, check], after(mounts))).toMatchObject({ code: 0, stderr: '' });
    expect(shell('cat host etc/out; ls -A etc')).toBe('newpreviousout\n');
  });

  it('that is read-only fails before any file changes', async () => {
    shell('touch "a b" second');
    const result = await run(
      ['--template=in:first', '--template=in:etc/out', '--template=in:a b'],
      after(`${bind}; mount --bind second "a b"; mount -o remount,bind,ro "a b"`),
    );
    expect(result).toMatchObject({
      code: 2,
      stderr: expect.stringMatching(/a b: it is on a read-only mount\n.*read-write/),
    });
    expect(shell('cat first host; find . -name ".mokv*"')).toBe('previousprevious');
  });

  it('gets its old content back if its disk is full', async () => {
    shell('head -c 100000 /dev/zero | tr "\\0" x > big; mkdir small');
    const script = `mount -t tmpfs -o size=8k none small; cp host small; mount --bind small/host etc/out
      "$@" || cat first etc/out`;
    const flags = ['--template=in:first', '--template=big:etc/out'];
    expect(await run(flags, ['unshare', '-rm', 'sh', '-ec', script, 'sh'])).toMatchObject({
      stdout: 'previousprevious',
      stderr: expect.stringContaining('no space left'),
    });
  });

  it('is rejected if it is the template itself', async () => {
    expect(await run(['--template=in:etc/out'], after('mount --bind in etc/out'))).toMatchObject({
      code: 2,
      stderr: expect.stringContaining('specified more than once'),
    });
  });

  it('can be the cache, and becomes private', async () => {
    shell(': > host; chmod 666 host');
    expect(await run(['--template=in', '--cache=etc/out'], after(bind))).toMatchObject({ code: 0 });
    expect(shell('stat -c %a host; cat host')).toMatch(/^600\n\{"mokv_run_cache":/);
  });
});

describe.runIf(hasAcls)('access to an output', () => {
  const ownAcl = 'chmod 600 etc/out; setfacl -m u:1234:r etc/out';
  const defaultAcl = 'chmod 640 etc/out; setfacl -d -m u:4321:r etc';
  const withTools = ['sh', '-c', 'PATH=$PWD/bin:$PATH exec "$@"', 'sh'];

  describe.each([
    ['the system cp', undefined],
    ['a cp that rejects the options', 'exit 1'],
    ['a cp that copies only the mode', 'chmod --reference="$3" "$4"'],
  ])('with %s', (_, cp) => {
    it.each([
      ['its own ACL', ownAcl],
      ['a default ACL on its directory', defaultAcl],
    ])('is unchanged under %s', async (_, setup) => {
      shell(setup);
      if (cp) shell(`mkdir bin; printf '#!/bin/sh\n%s' '${cp}' > bin/cp; chmod +x bin/cp`);
      const before = shell('getfacl -cn etc/out');
      const flags = ['--template=in:etc/out', '--validate=getfacl -cn "$1" > seen'];
      expect(await run(flags, withTools)).toMatchObject({ code: 0 });
      expect(shell('getfacl -cn etc/out; cat etc/out')).toBe(`${before}new`);
      const seen = shell('cat seen');
      expect(seen === before || /(mask|group)::---\nother::---/.test(seen)).toBe(true);
    });
  });

  it('survives an atomic replacement, and --mode sets the mask', async () => {
    shell(ownAcl);
    const inode = shell('stat -c %i etc/out');
    expect(await run(['--template=in:etc/out', '--mode=660'])).toMatchObject({ code: 0 });
    expect(shell('getfacl -cn etc/out')).toContain('user:1234:r--\ngroup::---\nmask::rw-');
    expect(shell('stat -c %i etc/out')).not.toBe(inode);
  });
});
