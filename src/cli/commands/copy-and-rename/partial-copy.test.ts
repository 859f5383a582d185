import * as fc from 'fast-check';
import { beforeEach, describe, expect, it } from 'vitest';
import { nodeForFile } from '../../../../test/support/cli/command-node.ts';
import { testSeed } from '../../../../test/support/seeded-random.ts';

const node = nodeForFile();

/** Replaces the trees s/ and t/. */
async function store(s: object, t: object): Promise<void> {
  for (const [name, tree] of Object.entries({ s, t })) {
    const line = `apply - --format json --prefix env/${name}/ --prune -y --allow-empty`;
    expect(await node.run(line, { stdin: JSON.stringify(tree) })).toMatchObject({ exit: 0 });
  }
}

const run = (command: string, flags: string) => node.run(`${command} -r env/s env/t ${flags}`);
const target = async () => (await node.run('export env/t/ -o yaml')).stdout;

describe('with a staging and a production tree', () => {
  beforeEach(() =>
    store(
      { db: { host: 's', password: 's', pool: 20 }, log: 'debug' },
      { db: { host: 't', password: 't', pool: 10, old: 1 }, legacy: 1 },
    ),
  );

  it('leaves the excluded keys alone, and counts them', async () => {
    const flags = '--exclude db/host --exclude */password';
    expect(await run('copy', `${flags} --overwrite --prune -y`)).toMatchObject({
      exit: 0,
      stdout: expect.stringContaining('1 created, 1 updated, 2 deleted, 0 unchanged, 2 left out'),
    });
    expect(await target()).toBe('db:\n  host: t\n  password: t\n  pool: 20\nlog: debug\n');
    expect(JSON.parse((await run('diff', `${flags} -j`)).stdout)).toMatchObject({ left_out: 2 });
  });

  it('needs no --overwrite for a key that is left out', async () => {
    expect((await run('copy', '--exclude db')).stdout).toMatch(/^\+ env\/t\/log\n1 created/);
  });

  it.each([
    ['pass', "did you mean '*pass*'?"],
    ['/password', "did you mean '*/password'?"],
    ['env/s/db/host', 'did you mean db/host?'],
    ['t/db/host', 'did you mean db/host?'],
    ['./db/host', 'did you mean db/host?'],
    ['db/pasword', 'did you mean db/password?'],
    ['package.json', 'need quotes in a shell'],
  ])('refuses the unused --exclude %s', async (pattern, hint) => {
    const before = await target();
    const flags = `--exclude log --exclude ${pattern}`;
    const { exit, stderr } = await run('copy', `${flags} --overwrite -y`);
    expect([exit, await target()]).toEqual([2, before]);
    expect(stderr).toContain('[unused-exclude]');
    expect(stderr).toContain(hint);
    expect((await run('diff', flags)).stderr).toContain('copy -r would refuse');
    expect((await run('copy', `${flags} --overwrite -y --allow-empty`)).exit).toBe(0);
  });

  it('accepts an exclusion that matches only in the target, or only a leased key', async () => {
    await node.kv.set('env/s/lock', '', { leaseId: (await node.kv.grantLease(60_000)).id });
    const { exit } = await run('copy', '--exclude legacy --exclude lock --overwrite --prune -y');
    await node.kv.delete('env/s/lock');
    expect(exit).toBe(0);
  });

  it.each([
    ['copy -r env/s env/t --match pool', 3, "did you mean '*/pool'?"],
    ['diff -r env/s env/t --match pool', 3, 'select no keys under "env/s/"'],
    ['copy -r env/s env/t --match legacy', 3, 'select no keys'],
    ['copy -r env/s env/t --match db --match log', 2, 'cannot be repeated'],
    ['copy -r env/s env/t --exclude=', 2, 'the pattern is empty'],
    ['diff -r env/s env/t --exclude [!a]', 2, 'negation'],
    ['copy -r env/s env/t --exclude a.json b.json', 2, 'quote patterns'],
    ['copy env/s/log env/t/log --exclude db', 2, '--exclude requires -r'],
    ['diff env/s/ env/t/ --match db', 2, '--match requires -r'],
    ['rename -r env/s env/t -y --exclude db', 2, "unknown option '--exclude'"],
  ])('%s fails', async (line, exit, message) => {
    expect(await node.run(line)).toMatchObject({ exit, stderr: expect.stringContaining(message) });
  });

  it("does not resolve patterns against the REPL's folder", async () => {
    const stdin = 'cd env\ncopy -r s t --match db --exclude db/host --overwrite -y\n';
    expect((await node.run('repl', { stdin })).stdout).toContain('2 updated');
  });
});

it.each([
  ['password', 'a:\n  password: t\npassword: t\n'],
  ['*/password', 'a:\n  password: t\npassword: t\n'],
  ['/password', 'a:\n  password: s\npassword: t\n'],
  ['a/password', 'a:\n  password: t\npassword: s\n'],
])('reads --exclude %s as rsync users expect', async (pattern, yaml) => {
  const tree = (password: string) => ({ a: { password }, password, z: 1 });
  await store(tree('s'), tree('t'));
  await run('copy', `--exclude ${pattern} --overwrite -y`);
  expect(await target()).toBe(`${yaml}z: 1\n`);
});

it('says which permanent keys would expire', async () => {
  await store({ a: 1, b: 1 }, { a: 2, b: 2 });
  await node.kv.set('env/s/a', '1', { ttlMs: 600_000 });
  expect((await run('copy', '--overwrite --dry-run')).stderr).toMatch(
    /1 key \("env\/t\/a"\) .*expire/,
  );
  expect((await run('copy', '--overwrite --dry-run --no-ttl')).stderr).not.toContain('expire');
});

describe('part of a list', () => {
  it('keeps the other items', async () => {
    await store({ l: ['a'] }, { l: ['x', 'y', 'z'] });
    expect((await run('copy', '--match l/0 --overwrite --replace-lists -y')).exit).toBe(0);
    expect(await target()).toBe('l:\n  - a\n  - "y"\n  - z\n');
  });

  it('is still a list without its first item', async () => {
    await store({ l: ['a', 'b'] }, { l: ['x', 'y', 'z'] });
    const { stderr } = await run('copy', '--exclude l/0 --overwrite -y');
    expect(stderr).toContain('replacing a list would delete 1 key ("env/t/l/2")');
  });

  it.each([
    [['a'], ['x', 'y', 'z'], '--exclude l/2 --prune'],
    [['a', 'b', 'c'], ['x'], '--match l/2'],
  ])('refuses to leave a gap: %j over %j with %s', async (s, t, flags) => {
    await store({ l: s }, { l: t });
    expect(await run('copy', `${flags} --overwrite -y`)).toMatchObject({
      exit: 2,
      stderr: expect.stringContaining('only part of the list "env/t/l/"'),
    });
  });

  it.each([
    ['follows its keys', {}, '--match m/0', 'm:\n  "0": a\n'],
    ['does not retype other keys', { m: ['x', 'z'] }, '--match m/0', 'm:\n  - a\n  - z\n'],
    [
      'stays with a kept key',
      { n: { 0: 'x', 1: 'z' } },
      '--exclude m --exclude n/0',
      'n:\n  "0": x\n',
    ],
  ])('a marker %s', async (_, t, flags, yaml) => {
    await store({ m: { 0: 'a', 1: 'b' } }, t);
    expect((await run('copy', `${flags} --overwrite --prune -y`)).exit).toBe(0);
    expect((await target()).replace('"n"', 'n')).toBe(yaml);
  });
});

it('never changes a key that is left out, and does what diff shows', async () => {
  const name = fc.constantFrom('a', 'b', '0', '1');
  const { map } = fc.letrec<{ node: unknown; map: object }>((tie) => ({
    node: fc.oneof({ maxDepth: 2 }, fc.nat(2), fc.array(tie('node'), { maxLength: 3 }), tie('map')),
    map: fc.dictionary(name, tie('node'), { minKeys: 1, maxKeys: 3 }),
  }));
  const pattern = fc
    .tuple(fc.array(fc.oneof(name, fc.constant('*')), { minLength: 1, maxLength: 2 }), fc.boolean())
    .map(([names, isFolder]) => names.join('/') + (isFolder ? '/' : ''));
  const covers = (glob: string, key: string) =>
    new RegExp(`^env/t/${glob.replaceAll('*', '.*')}${glob.endsWith('/') ? '' : '(/|$)'}`).test(
      key,
    );
  const excludes = (glob: string, key: string) =>
    [glob, /\/./.test(glob) ? glob.replace(/^\*\//, '') : `*/${glob}`].some((one) =>
      covers(one, key),
    );
  const read = async () => {
    const { entries } = await node.kv.range({ prefix: 'env/t/' });
    return new Map(
      entries.flatMap((one) => (one.type === 'item' ? [[one.key, one] as const] : [])),
    );
  };
  const cases = fc.record({
    s: map,
    t: map,
    match: fc.option(pattern, { freq: 2 }),
    exclude: fc.array(pattern, { maxLength: 2 }),
    mode: fc.constantFrom('--prune', '--prune', '--replace-lists', '--merge-lists', '--no-ttl'),
  });
  let changedCases = 0;
  const property = fc.asyncProperty(cases, async ({ s, t, match, exclude, mode }) => {
    await store(s, t);
    // An empty key that stands for a folder, as in Consul.
    if (!(await node.kv.find('env/t/b/'))) await node.kv.set('env/t/b/', '');
    const patterns = exclude
      .map((one) => `--exclude=${one}`)
      .concat(match ? `--match=${match}` : []);
    const flags = [...patterns, '--allow-empty', '-j'].join(' ');
    const [before, shown] = [await read(), await run('diff', flags)];
    const copied = await run('copy', `${flags} ${mode} --overwrite -y`);
    const after = await read();
    const keys = [...new Set([...before.keys(), ...after.keys()])];
    const changed = keys.filter(
      (key) => before.get(key)?.modRevision !== after.get(key)?.modRevision,
    );
    const isMarker = (key: string) =>
      [before, after].some((tree) => tree.get(key)?.valueType?.match(/list|map/));
    const isUnmatched = (key: string) => match !== null && !covers(match, key);
    for (const key of changed) {
      expect(exclude.filter((one) => excludes(one, key))).toEqual([]);
      if (!isUnmatched(key)) continue;
      expect(isMarker(key)).toBe(true);
      const others = [...before.keys()].filter((one) => one.startsWith(key) && !isMarker(one));
      expect(others.filter(isUnmatched)).toEqual([]);
    }
    if (copied.exit !== 0) return void expect(changed).toEqual([]);
    if (changed.length > 0) changedCases += 1;
    if (mode !== '--prune') return;
    const listed = JSON.parse(shown.stdout).changes.map(({ key }: { key: string }) => key);
    expect(changed).toEqual(expect.arrayContaining(listed));
    expect(listed).toEqual(expect.arrayContaining(changed.filter((key) => !isMarker(key))));
    // The patterns select nothing if the copy has deleted all their keys.
    expect([0, 3]).toContain((await run('diff', flags)).exit);
  });
  await fc.assert(property, {
    seed: testSeed,
    numRuns: 80,
  });
  expect(changedCases).toBeGreaterThan(10);
}, 60_000);
