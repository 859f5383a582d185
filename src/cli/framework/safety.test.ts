import { beforeEach, describe, expect, it } from 'vitest';
import { nodeForEachTest } from '../../../test/support/cli/command-node.ts';

const node = nodeForEachTest({ sharesClient: true });
const terminal = (typed: string) => ({ typed, isStderrTty: true });
const keys = async () => (await node.run('list')).stdout;

describe('a harmless call', () => {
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

describe('a harmful call', () => {
  const stored = async () => (await node.run('list --values')).stdout;
  const before = 'a\t1\ntmp/a\t1\n';
  beforeEach(() => Promise.all(['a', 'tmp/a'].map((key) => node.kv.set(key, '1'))));

  it.each([
    ['set a @/dev/null', 'empty-input', 'set a @/dev/null --allow-empty'],
    ['set a @/dev/null --if-value 1', 'empty-input', 'set a @/dev/null --if-value 1 --allow-empty'],
    ['set a 2 -m --ttl=1h', 'flag-as-value', 'set a 2 --note=--ttl=1h'],
    ['set a 2 --if-value --prev', 'flag-as-value', 'set a 2 --if-value 1 --prev'],
    ['set a 2 -m -c staging', 'flag-as-value', 'set a 2 --note=-c'],
    ['delete a -m -c staging', 'flag-as-value', 'delete a --note=-c'],
    ['delete a -ym -cstaging', 'flag-as-value', 'delete a -m -5'],
    ['delete a -m --help', 'flag-as-value', 'delete a --note=--help'],
    ['delete a -y -m --dry-run', 'ignored-condition', 'delete a --note=--dry-run'],
    ['delete tmp', 'folder-as-key', 'delete tmp --if-exists'],
    ['delete a tmp/', 'folder-as-key', 'delete a tmp/ --if-exists'],
    ['delete tmp/ --dry-run', 'folder-as-key', 'delete -r tmp/ --dry-run'],
    ['delete a tmp/*', 'literal-wildcard', 'delete a tmp/* --if-exists'],
    ['delete -yr tmp x*', 'literal-wildcard', 'delete -yr tmp x* --if-exists'],
    ['delete -y --prefix tmp/*', 'literal-wildcard', 'delete -y --prefix tmp/* --if-exists'],
    ['retention purge tmp -y', 'folder-as-key', 'retention purge -y -- tmp'],
    ['retention purge gone/ -y', 'folder-as-key', 'retention purge -y --prefix gone/'],
    ['retention purge --prefix t* -y', 'literal-wildcard', 'retention purge --prefix t* -y --'],
    ['retention set t*/a --versions 2', 'literal-wildcard', 'retention set --versions 2 -- t*/a'],
  ])('"%s" is refused, also at a terminal and with -q', async (line, check, meant) => {
    const { exit, stderr } = await node.run(`${line} -q`, terminal('y\n'));
    expect([exit, stderr]).toEqual([2, expect.stringContaining(`[${check}]`)]);
    expect(await stored()).toBe(before);
    expect(await node.run(meant)).toMatchObject({ exit: 0 });
  });

  it.each(['', '\n', '\ufeff \r\n', 'null\n'])(
    'cannot erase a value with the input %j',
    async (stdin) => {
      expect(await node.run('set a', { stdin })).toMatchObject({ exit: 2 });
      expect(await stored()).toBe(before);
      for (const _ of ['create', 'repeat'])
        expect(await node.run('set new', { stdin })).toMatchObject({ exit: 0, stderr: '' });
    },
  );

  it.each([
    [['delete', '--match', '*', '-y'], 'delete --all -y'],
    [['delete', '--match', '?*', '-y'], 'delete --match ?* --all -y'],
    [['ttl', '--match', '**', '--set', '1h', '-y'], 'ttl --all --set 1h -y'],
    [['retention', 'purge', '--prefix', '', '-y'], 'retention purge --all -y'],
  ])('%j needs --all', async (words, meant) => {
    const stderr = expect.stringContaining('use --all');
    expect(await node.run(words)).toEqual({ exit: 2, stdout: '', stderr });
    expect(await stored()).toBe(before);
    expect(await node.run(meant)).toMatchObject({ exit: 0 });
  });

  it.each([{ prefix: '' }, { start: '' }, { start: 'a', end: '' }])(
    'of the library cannot delete the range %j',
    async (range) => {
      await expect(node.kv.deleteRange(range)).rejects.toMatchObject({ code: 'USAGE' });
      expect(await stored()).toBe(before);
    },
  );

  it.each([
    ['repl', 'multi; set b 1; set a @/dev/null; exec', 'empty-input'],
    ['repl', 'multi; set b 1; delete tmp; exec', 'folder-as-key'],
    ['repl', 'multi; delete a tmp/*; exec', 'literal-wildcard'],
    ['repl --strict', 'multi; set a=1 b=2; exec', 'assignment'],
    ['import - --prefix tmp', '{"key":"a","value":"1"}', 'ambiguous-prefix'],
    [
      'apply - --prefix tmp/ --prune -y',
      '{"key":"tmp/a","value":"1","rev":1,"create_rev":1}',
      'ambiguous-prefix',
    ],
    ['batch', 'set a --if-absent', 'flag-as-value'],
    ['batch', 'delete tmp/', 'folder-as-key'],
    ['batch', '{"op":"delete","key":"tmp/*"}', 'literal-wildcard'],
    ['txn', 'then: [{op: delete, key: a}, {op: delete, key: tmp/}]', 'folder-as-key'],
    ['txn', 'then: [{op: delete_range, prefix: tmp/*}]', 'literal-wildcard'],
  ])('is refused by %s in "%s"', async (line, stdin, check) => {
    const stderr = expect.stringContaining(`[${check}]`);
    expect(await node.run(line, { stdin })).toMatchObject({ exit: 2, stderr });
    expect(await stored()).toBe(before);
  });

  it.each([
    ['repl', 'multi; set a @/dev/null --allow-empty --ttl 1h; delete tmp --if-exists; exec'],
    ['import - --prefix tmp', '{"key":"/b","value":"1"}'],
    ['import - --prefix tmp --include-siblings', '{"key":"a","value":"1"}'],
    ['batch', "set a '--if-absent'\nset b --verbose"],
    ['batch --if-exists', 'delete tmp/'],
    ['batch', 'delete new/\nset new/a 1'],
    ['txn --if-exists', 'then: [{op: delete, key: tmp/}]'],
  ])('is not seen by %s in %j', async (line, stdin) => {
    expect(await node.run(line, { stdin })).toMatchObject({ exit: 0 });
  });

  it('is not seen in a transaction that compares the key which it deletes', async () => {
    const stdin = 'compares: [{key: dns/*, exists: true}]\nthen: [{op: delete, key: dns/*}]';
    expect(await node.run('txn', { stdin })).toMatchObject({ exit: 4 });
  });

  it('is refused without repeating a value that starts like a flag', async () => {
    const { stderr } = await node.run('set a 2 --if-value -csecret');
    expect(stderr).toContain('[flag-as-value]');
    expect(stderr).not.toContain('secret');
  });

  it('is not seen in the retry of a transaction', async () => {
    await node.kv.set('dns/*', '1');
    const stdin = 'then: [{op: delete, key: dns/*}]';
    for (const _ of ['first', 'retry'])
      expect(await node.run('txn --request-id job', { stdin })).toMatchObject({ exit: 0 });
  });

  it('is not seen in a key that is named like a folder or a pattern', async () => {
    for (const key of ['tmp/', 'tmp/*']) await node.kv.set(key, '');
    expect((await node.run('delete tmp/ tmp/* -q')).exit).toBe(0);
    expect(await stored()).toBe(before);
  });
});

it('rejects an invalid MOKV_STRICT even if no check fails', async () => {
  const { exit, stderr } = await node.run('set a 1', { environment: { strict: 'on' } });
  expect([exit, stderr]).toEqual([2, 'mokv: MOKV_STRICT: expected true or false, got "on"\n']);
});
