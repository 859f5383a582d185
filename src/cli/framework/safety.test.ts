import { describe, expect, it } from 'vitest';
import { nodeForEachTest } from '../../../test/support/cli/command-node.ts';

const node = nodeForEachTest();
const terminal = (typed: string) => ({ typed, isStderrTty: true });
const keys = async () => (await node.run('list')).stdout;

describe('a call that may have been meant', () => {
  const line = 'set a=1 b=2';
  const warning = /^mokv: this sets a single key named "a=1" \[assignment\]\nhint: .*\n/;

  it('runs in a script, with a warning', async () => {
    const { exit, stdout, stderr } = await node.run(line);
    expect([exit, await keys()]).toEqual([0, 'a=1\n']);
    expect(stdout).toMatch(/^OK rev \d+\n$/);
    expect(stderr).toMatch(warning);
  });

  it('runs at a terminal without a question, because a script may have inherited it', async () => {
    const { exit, stderr } = await node.run(line, terminal('n\n'));
    expect([exit, await keys()]).toEqual([0, 'a=1\n']);
    expect(stderr).toMatch(new RegExp(`${warning.source}$`));
  });

  it.each([
    ['set a @/dev/null', 'empty-input'],
    ['set a {user:42}', 'lost-quotes'],
    ['set a 2 -m --json', 'flag-as-value'],
    ['delete a -m --json', 'flag-as-value'],
    ['copy a b/', 'folder-as-key'],
    ['rename a b/', 'folder-as-key'],
    ['retention set a*/ --versions 2', 'literal-wildcard'],
    [['repl', '-c', 'set a=1 b=2'], 'assignment'],
    [['repl', '-c', 'cd; set job& 1'], 'shell-syntax'],
  ])('adds no question to "%s" at a terminal', async (words, check) => {
    await node.kv.set('a', '1');
    const { exit, stderr } = await node.run(words, terminal('n\n'));
    expect([exit, stderr]).toEqual([0, expect.stringContaining(`[${check}]`)]);
    expect(stderr).not.toContain('[y/N]');
  });

  it('is confirmed by `edit`, which needs a person anyway', async () => {
    await node.kv.set('a/b', '1');
    const { exit, stderr } = await node.run('edit a/', terminal('n\n'));
    expect([exit, stderr]).toEqual([
      9,
      expect.stringContaining(`, cluster ${node.kv.clusterId}\nContinue? [y/N] `),
    ]);
  });

  it.each(['', ' -q'])("is reported before the command's own question%s", async (flag) => {
    const { exit, stderr } = await node.run(`retention purge a/${flag}`, terminal('n\n'));
    expect(exit).toBe(9);
    expect(stderr).toMatch(
      /\[folder-as-key\]\nhint: .*\nTarget: .*\nErase [^?]*\? \[y\/N\] [^?]*$/,
    );
  });

  it.each([
    [`${line} --strict`, undefined],
    [`--strict ${line}`, undefined],
    [`${line} --strict`, 'false'],
    [line, 'true'],
    [line, '1'],
  ])('is refused by "%s" with MOKV_STRICT=%s, even at a terminal', async (words, strict) => {
    const { exit, stderr } = await node.run(words, { ...terminal('y\n'), environment: { strict } });
    expect([exit, await keys()]).toEqual([2, '']);
    expect(stderr).toMatch(warning);
  });

  it('has its code in a JSON error', async () => {
    const { stderr } = await node.run(`${line} --strict -j`);
    expect(JSON.parse(stderr).error).toMatchObject({ code: 'USAGE', check: 'assignment' });
  });

  it('is hidden by -q, and silenced by stating the intent', async () => {
    for (const place of [{}, terminal('n\n')])
      expect(await node.run(`${line} -q`, place)).toEqual({ exit: 0, stdout: '', stderr: '' });
    expect(await node.run('set --strict -- a=1 b=2')).toMatchObject({ exit: 0, stderr: '' });
  });
});

describe.each(['set -q config', 'set -q config -', 'set -q config @/dev/null'])(
  'an empty value in "%s"',
  (line) => {
    const erase = async (flags: string) => {
      await node.run('set config 1');
      const { exit, stderr } = await node.run(`${line}${flags}`);
      return [exit, stderr.includes('[empty-input]'), (await node.run('get config')).stdout];
    };

    it('is stored with a warning despite -q', async () => {
      expect(await erase('')).toEqual([0, true, '']);
    });

    it('is refused in strict mode, unless it is allowed', async () => {
      expect(await erase(' --strict')).toEqual([2, true, '1']);
      expect(await erase(' --strict --allow-empty')).toEqual([0, false, '']);
    });
  },
);

it('refuses a wrong result in a script and at a terminal', async () => {
  await node.run('set a 1');
  for (const place of [{}, terminal('y\n')]) {
    const { exit, stderr } = await node.run('delete a -y -m --dry-run', place);
    expect([exit, await keys()]).toEqual([2, 'a\n']);
    expect(stderr).toContain('[ignored-condition]');
  }
});

it.each([
  ['delete tmp/', 'folder-as-key'],
  ['delete tmp/*', 'literal-wildcard'],
  ['delete -y --prefix tmp/*', 'literal-wildcard'],
])('"%s" deletes nothing, which fails only in strict mode', async (line, check) => {
  await node.run('set tmp/a 1');
  const stderr = expect.stringContaining(`[${check}]`);
  expect(await node.run(line)).toMatchObject({ exit: 0, stderr });
  expect(await node.run(`${line} -q --strict`)).toEqual({ exit: 2, stdout: '', stderr });
  expect((await node.run(`${line} --strict --if-exists`)).exit).toBe(0);
  expect(await keys()).toBe('tmp/a\n');
});

it('rejects an invalid MOKV_STRICT even if no check fails', async () => {
  const { exit, stderr } = await node.run('set a 1', { environment: { strict: 'on' } });
  expect([exit, stderr]).toEqual([2, 'mokv: MOKV_STRICT: expected true or false, got "on"\n']);
});
