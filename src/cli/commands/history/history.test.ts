import { expect, it } from 'vitest';
import { nodeForEachTest } from '../../../../test/support/cli/command-node.ts';

const node = nodeForEachTest({ sharesClient: true });

async function atTerminal(line: string): Promise<string> {
  const { stdout } = await node.run(line, { isTerminal: true });
  return stdout.replaceAll(/\d{4}-\d\d-\d\d \d\d:\d\d:\d\d/g, 'TIME');
}

async function records(line: string): Promise<Record<string, unknown>[]> {
  const { stdout } = await node.run(`${line} -j`);
  return stdout
    .trimEnd()
    .split('\n')
    .map((record) => JSON.parse(record));
}

it('shows authors on a terminal and in JSON, but not in piped output', async () => {
  await node.run(['set', 'a', '1\n2', '-m', 'why\n\x1b[2J']);
  const author = 'TIME  root  "why\\n\\u001b[2J"';
  const shown = `rev 1  ${author}\n  set  a\t1\n\t2\n`;
  expect(await atTerminal('history a')).toBe(shown);
  expect(await atTerminal('watch a --initial --count 1')).toBe(shown);
  expect((await node.run('history a')).stdout).toBe('1\tset\ta\t1\n2\n');
  for (const line of ['history a', 'get a --meta', 'get --prefix a --meta']) {
    const isTable = line.includes('--prefix');
    expect(await atTerminal(line)).toContain(isTable ? 'root  why\\x0a\\x1b[2J' : author);
    expect((await node.run(line)).stdout).not.toContain('root');
    expect(await records(line)).toMatchObject([
      { user: 'root', time_ms: expect.any(Number), note: 'why\n\x1b[2J' },
    ]);
  }
});

it('distinguishes an expiry from a revoked lease', async () => {
  const { id } = await node.kv.grantLease(60_000);
  await node.kv.set('a', '', { leaseId: id });
  await node.kv.revokeLease(id);
  await node.kv.set('a', '', { ttlMs: 1 });
  await node.run('watch a --from-rev 1 --count 4');
  expect(await atTerminal('history a')).toMatch(
    /root\n {2}delete {2}a\tits lease was revoked\n.*\(expiry\)\n {2}delete {2}a\texpired\n$/s,
  );
});

it('records the note for every write command', async () => {
  await node.kv.set('a', '1');
  const lines = {
    'import -': (await node.run('get a --meta -j')).stdout,
    batch: 'set a 2\n',
    txn: '{"then":[{"op":"set","key":"a","value":"3"}]}',
    'apply -': 'a: 4\n',
    'copy a b': '',
    'rename b c': '',
    'ttl a --set 1h': '',
    'delete a': '',
    'delete --prefix c -y': '',
  };
  for (const [line, stdin] of Object.entries(lines)) {
    const { stderr } = await node.run([...line.split(' '), '-m', line], { stdin });
    expect((await records('history --match *')).at(-1)?.note, stderr).toBe(line);
  }
});

it('merges retained versions with the history, and warns about truncation', async () => {
  await node.kv.retention.set('c/', { versions: 3 });
  await node.kv.set('d/a', '');
  for (const value of '123') await node.kv.set('c/a', value);
  await node.kv.set('c/b', 'b');
  await node.forgetHistory();
  await node.kv.set('c/a', '4');
  expect(await records('history --prefix c/ --diff')).toMatchObject([
    { value: '2' },
    { value: '3', previous: { value: '2' } },
    { value: 'b' },
    { value: '4', previous: { value: '3' } },
  ]);
  expect(await atTerminal('history c/a --diff')).toMatch(
    /set {2}c\/a\t2\n.*\n~ c\/a\t"2" -> "3"\n/,
  );
  expect((await node.run('history c/a')).stderr).toBe(
    'mokv: the oldest versions of "c/a" were not retained\nhint: to retain more history: mokv retention set c/ --versions 50\n',
  );
  expect((await node.run('history c/b')).stderr).toBe('');
  expect((await node.run('history d/a')).stderr).toMatch(
    /have been compacted\n.*retention set d\/ /,
  );
});

it('reads keys as of a time, even after compaction', async () => {
  await node.kv.retention.set('c/', { versions: 3 });
  for (const key of ['c/a', 'c/b']) await node.kv.set(key, 'old');
  const timeMs = (await node.kv.get('c/b')).author?.timeMs ?? 0;
  await expect.poll(Date.now).toBeGreaterThan(timeMs + 20);
  await node.kv.deleteRange({ prefix: 'c/' });
  for (const _ of ['history', 'kept versions']) {
    for (const keys of ['c/a c/b', '--prefix c/', '--match c/*']) {
      const { stdout, stderr } = await node.run(
        `get ${keys} --at ${new Date(timeMs).toISOString()}`,
      );
      expect(stdout, stderr).toBe('c/a\told\nc/b\told\n');
    }
    await node.forgetHistory();
  }
});

it('prints the changes since a revision or a time, and the latest ones', async () => {
  await node.kv.set('a', '1');
  await node.run('txn', {
    stdin: 'then: [{op: set, key: a, value: 2}, {op: set, key: b, value: 3}]',
  });
  await node.kv.set('a', '4');
  const values = async (flags: string) =>
    (await records(`history --match * ${flags}`)).map(({ value }) => value).join('');
  expect(await values('--since 2')).toBe('234');
  expect(await values('--since 1h')).toBe('1234');
  expect(await values('--limit 2')).toBe('34');
  expect(await values('--limit 9 --since 3')).toBe('4');
  expect(await node.run('history a --since 2')).toMatchObject({ stderr: '' });
  expect(await node.run('history a --since 99')).toEqual({
    exit: 0,
    stdout: '',
    stderr: 'mokv: no changes found for "a" in that period\n',
  });
  const [last] = await records('history a --limit 1');
  expect(await values(`--since ${new Date(Number(last?.time_ms)).toISOString()}`)).toMatch(/4$/);
});

it('exports a past state of the keys', async () => {
  await node.kv.set('app/a', '1');
  await node.kv.set('app/a', '2');
  await node.kv.set('app/b', '3');
  expect(await records('export app/ --rev 1')).toMatchObject([{ key: 'app/a', value: '1' }]);
  expect(await node.run('export app/ --at 1h')).toMatchObject({
    exit: 3,
    stdout: expect.stringMatching(/^.*export is incomplete.*\n$/),
  });
});

it('formats a diff on a terminal, but not in piped output', async () => {
  await node.kv.set('a', '{"pool":20}');
  await node.kv.set('a', '{"pool":80}');
  expect(await atTerminal('history a --diff')).toContain(
    '~ a\n    {\n  -   "pool": 20\n  +   "pool": 80\n    }\n',
  );
  expect((await node.run('history a --diff')).stdout).toContain(
    '~ a\t"{\\"pool\\":20}" -> "{\\"pool\\":80}"\n',
  );
});

it("shows one user's changes, to all keys by default", async () => {
  await node.kv.set('a', '1');
  await node.kv.set('b', '2', { ttlMs: 1 });
  await node.run('watch b --from-rev 1 --count 2');
  await node.kv.set('a', '3');
  const revisions = async (line: string) => (await records(line)).map(({ rev }) => rev);
  expect(await revisions('history --prefix=')).toEqual([1, 2, 3, 4]);
  expect(await revisions('history --by root')).toEqual([1, 2, 4]);
  expect(await revisions('history --by root --limit 2')).toEqual([2, 4]);
  expect(await revisions('history b --by root')).toEqual([2]);
  expect(await revisions('history --by root --match a*')).toEqual([1, 4]);
  expect(await node.run('history --by Root')).toEqual({
    exit: 0,
    stdout: '',
    stderr: expect.stringMatching(/no changes by "Root" found .*\n.*did you mean "root"/),
  });
  expect((await node.run('history a --by somebody')).stderr).toContain('the authors are "root"');
  expect(await node.run(['history', '--by', ''])).toMatchObject({ exit: 2 });
});
