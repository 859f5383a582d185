import { describe, expect, it } from 'vitest';
import { nodeForEachTest } from '../../../test/support/cli/command-node.ts';

const node = nodeForEachTest({ sharesClient: true });
const stdin = 'type: integer\nmaximum: 10\n';

async function listed(name: string): Promise<unknown> {
  const { guards } = JSON.parse((await node.run('guard list -j')).stdout);
  return guards.find((guard: { name: string }) => guard.name === name);
}

it('changes and removes only the given rules', async () => {
  await node.kv.set('pay/a', '1');
  await node.run('guard set pay/ --quota 1KiB');
  await node.run('guard set pay/ --schema - --format yaml', { stdin });
  expect((await node.run('guard set pay/ --secret')).stdout).toBe(
    'OK "pay/": quota 1.0 KiB (6 B used), schema (yaml), secret\n',
  );
  const schema = { type: 'integer', maximum: 10 };
  const rest = { name: 'pay/', schema, format: 'yaml', secret: true, built_in: false };
  const quota = { quota_bytes: 1024, used_bytes: 6, retained_bytes: 0 };
  expect(await listed('pay/')).toEqual({ ...rest, ...quota });
  expect((await node.run('guard list')).stdout).toMatch(
    /^pay\/\t1.0 KiB\t6 B\t0%\t0 B\tyaml\tyes\t-\n/,
  );

  expect((await node.run('guard remove pay/ --quota')).exit).toBe(2);
  await node.run('guard remove pay/ --quota -y');
  expect(await listed('pay/')).toEqual(rest);
  expect((await node.run('guard remove pay/ --quota -y')).exit).toBe(3);
  await node.run('guard remove pay/ -y');
  expect(await listed('pay/')).toBeUndefined();
  expect((await node.run('guard remove pay/ -y')).exit).toBe(3);
});

describe('with existing keys that fail', () => {
  it.each([
    ['', 4, false],
    [' --dry-run', 4, false],
    [' --dry-run --force', 0, false],
    [' --force', 0, true],
  ])('set%s lists them, and exits with %d', async (flags, exit, isSet) => {
    for (const key of ['a/1', 'a/2']) await node.kv.set(key, 'banana');
    const result = await node.run(`guard set a/ --schema -${flags}`, { stdin });
    expect(result.stderr).toMatch(/"a\/1": .*"type".*\n.*"a\/2": .*\n.*rejects 2 existing keys/);
    expect([result.exit, (await listed('a/')) !== undefined]).toEqual([exit, isSet]);
  });

  it.each(['', ' --dry-run'])('set%s refuses a quota below the usage', async (flags) => {
    await node.kv.set('a/1', 'banana');
    const { exit, stderr } = await node.run(`guard set a/ --quota 8${flags}`);
    expect([exit, stderr]).toEqual([4, expect.stringContaining('already holds 9 B')]);
  });
});

it('refuses mistakes without changing anything', async () => {
  await node.kv.set('pay/a', '1');
  for (const [line, message, input = ''] of [
    ['pay/', 'at least one'],
    ['pay/ --quota 0', 'positive size'],
    ['pay/* --quota 1MiB', 'needs a prefix'],
    ['pay/ --format json', 'requires --schema'],
    ['pay --secret', '[folder-as-key]'],
    ['pay/ --schema -', 'must be an object'],
    ['pay/ --schema -', 'did you mean "maximum"', 'maximun: 1'],
    ['pay/ --schema -', 'duplicated', '{"maximum": 1, "maximum": 2}'],
    ['pay/ --schema -', 'not finite', 'const: .inf'],
    ['pay/ --schema -', 'nesting', '&a {not: *a}'],
  ]) {
    const { exit, stderr } = await node.run(`guard set ${line}`, { stdin: input });
    expect([exit, stderr]).toEqual([2, expect.stringContaining(`${message}`)]);
  }
  expect((await node.kv.guards.list()).every(({ builtIn }) => builtIn)).toBe(true);
  expect((await node.run('guard set --secret -- pay')).exit).toBe(0);
});

it('reads a schema in UTF-16 with CRLF', async () => {
  const text = Buffer.from('\uFEFF{\r\n\t"const": "é"\r\n}\r\n', 'utf16le');
  await node.run('guard set a --schema -', { stdin: text });
  expect((await node.kv.guards.list())[0]?.schema).toBe('{"const":"é"}');
});

it('resolves names in a folder of the REPL, and points to the root for a built-in guard', async () => {
  await node.kv.set('pay/a', '1');
  const script = 'cd pay\nguard set *.dsn --secret\nguard rm *token* -y\nguard rm ~/*token* -y\n';
  const { stderr } = await node.run('repl --continue', { stdin: script });
  expect(stderr).toContain("use '~/*token*'");
  expect(await listed('pay/*.dsn')).toMatchObject({ secret: true });
  expect(await listed('*token*')).toBeUndefined();
});

it('prints each schema failure once, in set and in apply', async () => {
  for (const key of ['a/1', 'a/2']) await node.kv.set(key, 'banana');
  const set = await node.run('guard set a/ --schema -', { stdin });
  await node.run('guard set a/ --schema - --force', { stdin });
  const apply = await node.run('apply -', { stdin: 'a: {1: x, 2: y}' });
  for (const { stderr } of [set, apply]) expect(stderr.match(/"type"/g)).toHaveLength(2);
});
