import * as fc from 'fast-check';
import { CORE_SCHEMA, dump, load, YAML11_SCHEMA } from 'js-yaml';
import * as toml from 'smol-toml';
import { describe, expect, it } from 'vitest';
import { runForEachTest } from '../../../../../test/support/cli/run-command.ts';

const { cluster, save, run } = runForEachTest();

async function succeed(line: string, stdin = ''): Promise<string> {
  const { exit, stdout, stderr } = await cluster.run(line, { stdin });
  expect(exit, stderr).toBe(0);
  return Buffer.from(stdout, 'latin1').toString();
}

async function renderJson(prefix: string): Promise<unknown> {
  save('in', '{{ data | json }}');
  const { exit, stdout, stderr } = await run(`--prefix ${prefix} --template ~/in --once`);
  expect(exit, stderr).toBe(0);
  return JSON.parse(Buffer.from(stdout, 'latin1').toString());
}

describe('an independent parser reads the same from the export and the json filter as from', () => {
  const words = ['482913', '0.3', '1.10', '010', 'false', 'False', 'no', 'null', '~', '2026-01-01'];
  const names = ['0', '1', '2', 'size', 'first', 'toJSON', 'length', 'on', '<<', 'a.b'];
  const text = fc.string({ unit: fc.constantFrom(...'01a \n\t\'"\\#&*|>-:{[é😀'), maxLength: 5 });
  const scalar = fc.oneof(
    fc.constantFrom(...words),
    text,
    fc.boolean(),
    fc.maxSafeInteger(),
    fc.integer().map((number) => number / 1000),
  );
  const options = { noNullPrototype: true, maxKeys: 4 };
  // An unquoted YAML name that ends in a quote is rejected as a typo.
  const name = fc.oneof(
    fc.constantFrom(...names),
    text.filter((one) => /[^"]$/.test(one)),
  );
  const { map } = fc.letrec((tie) => ({
    node: fc.oneof({ maxDepth: 3 }, scalar, fc.array(tie('node'), { maxLength: 3 }), tie('map')),
    map: fc.dictionary(name, tie('node'), options),
  }));
  const documents = fc.record({ name: scalar, a: map, b: map }, options);
  const readYaml = (file: string) => load(file, { schema: CORE_SCHEMA });

  it.each([
    ['yaml', (value: object) => dump(value), readYaml],
    ['json', (value: object) => JSON.stringify(value), JSON.parse],
    ['toml', (value: object) => toml.stringify(value), (file: string) => toml.parse(file)],
  ])('a generated %s file', async (format, write, read) => {
    const property = fc.asyncProperty(documents, async (document) => {
      const file = write(document);
      // Each document replaces the previous one.
      await succeed(`apply - --format ${format} --prefix p/ --prune -y --allow-empty`, file);
      const exported = await succeed('export p/ -o yaml');
      expect(readYaml(exported)).toEqual(read(file));
      expect(load(exported, { schema: YAML11_SCHEMA })).toEqual(read(file));
      expect(await renderJson('p/')).toEqual(read(file));
    });
    await fc.assert(property, { numRuns: 40 });
  });
});

it.each([
  ['0.3', 0.3],
  ['1.0', 1],
  ['False', false],
  ['', null],
  ['"482913"', '482913'],
  ['"0.3"', '0.3'],
  ['1.10', '1.10'],
  ['010', '010'],
  ['1e3', '1e3'],
  ['9007199254740993', '9007199254740993'],
  ['-.inf', '-.inf'],
  ['no', 'no'],
  ['2026-01-01 10:00:00 +01:00', '2026-01-01 10:00:00 +01:00'],
  ['!!binary aGk=', 'hi'],
  ['[]', []],
  ['{}', {}],
  ['\n  - null\n  -\n  - - {}', [null, null, [{}]]],
  ['\n  "": ""', { '': '' }],
])('exports a: %j as it was written', async (source, json) => {
  const file = `${`a: ${source}`.replace(/: (?=\n|$)/, ':')}\nz: 1\n`;
  await succeed('apply - --prefix p/', file);
  expect(await succeed('export p/ -o yaml')).toBe(file);
  expect(await renderJson('p/')).toEqual({ a: json, z: 1 });
});

it('exports the TOML values that YAML spells differently', async () => {
  await succeed('apply - --format toml --prefix p/', 'a = [-inf, nan, 17:30:00, 2026-01-01]\n[b]');
  expect(load(await succeed('export p/ -o yaml'), { schema: YAML11_SCHEMA })).toEqual({
    a: [-Infinity, NaN, '17:30:00', new Date('2026-01-01')],
    b: {},
  });
});

it('records a type only where the guess would be wrong', async () => {
  await succeed('apply - --prefix p/', 'a: 1\nb: x\nc: true\nd: [x]\ne: {404: x}\nf: "1.10"');
  expect(await succeed('export p/')).not.toMatch(/value_type|\/"/);
});

describe('a typed tree', () => {
  const file = 'allow: []\npin: "482913"\nratio: 0.3\n';
  const apply = () => succeed('apply - --prefix p/', file);

  it.each([
    [['copy -r p/ q/']],
    [['rename -r p/ q/ -y']],
    [['copy p/pin q/pin', 'rename p/ratio q/ratio', 'copy p/allow/ q/allow/']],
    [['copy -r p/ q/', 'set q/pin 482913', 'revert q/pin -y']],
    [['copy -r p/ q/', 'delete -r q/ -y', 'revert --prefix q/ -y']],
  ])('survives %j', async (lines) => {
    await apply();
    for (const line of lines) await succeed(line);
    expect(await succeed('export q/ -o yaml')).toBe(file);
  });

  it('loses a type to a plain write, but not to an unchanged .env file', async () => {
    await apply();
    await succeed('set p/pin 482913');
    await succeed('apply - --prefix p/', 'RATIO=0.3');
    expect(await succeed('export p/ -o yaml')).toBe('allow: []\npin: 482913\nratio: 0.3\n');
  });

  it('differs from untyped keys only by a note, until apply records the types', async () => {
    await succeed('set p/pin 482913 --ttl 1h');
    await succeed('set p/ratio 0.3');
    expect(await cluster.run('diff - --prefix p/ --prune --strict', { stdin: file })).toEqual({
      exit: 0,
      stdout: '0 to create, 0 to update, 0 to delete, 2 unchanged\n',
      stderr: expect.stringMatching(/3 keys .* with a different type only/),
    });
    const { stdout } = await cluster.run('apply - --prefix p/', { stdin: file, isTerminal: true });
    expect(stdout).toContain('~ p/pin\t(type only: string)');
    expect(await succeed('export p/ -o yaml')).toBe(file);
    expect(await succeed('export --prefix p/pin')).toContain('ttl_ms');
    expect((await cluster.run('diff - --prefix p/', { stdin: file })).stderr).toBe('');
  });

  it('is replaced by an untyped copy only with --overwrite', async () => {
    await apply();
    await succeed('set q/pin 482913');
    expect((await cluster.run('copy -r q/ p/')).stderr).toContain('--overwrite');
    await succeed('copy -r p/ q/');
    expect(await succeed('export q/ -o yaml')).toBe(file);
  });

  it('is stored as in 0.6.0, with a note, while the cluster is held at version 14', async () => {
    cluster.store.holdVersion(14);
    const note = expect.stringMatching(/cannot record the type of \d key/);
    const applied = await cluster.run('apply - --prefix p/', { stdin: file });
    expect(applied).toMatchObject({ exit: 0, stderr: note });
    const stdin = '{"key":"p/deny/","value":"","value_type":"list"}';
    expect(await cluster.run('import -', { stdin })).toMatchObject({ exit: 0, stderr: note });
    expect(await succeed('export p/ -o yaml')).toBe('pin: 482913\nratio: "0.3"\n');
    expect((await cluster.run('diff - --prefix p/ --prune', { stdin: file })).exit).toBe(0);
  });

  it('is not pruned by a file with only an empty map', async () => {
    await apply();
    const { stderr } = await cluster.run('apply - --prefix p/ --prune -y', { stdin: 'a: {}' });
    expect(stderr).toContain('[empty-input]');
  });
});

it('accepts a comment in place of a value only with --format yaml', async () => {
  const stdin = 'a: 1\nhost: #0.0.0.0\n';
  expect(await cluster.run('apply - --prefix p/', { stdin })).toMatchObject({
    exit: 2,
    stderr: expect.stringMatching(/line 2: a value that begins with # .*\n.*--format yaml/),
  });
  await succeed('apply - --prefix p/ --format yaml', stdin);
  expect(await succeed('export p/ -o yaml')).toBe('a: 1\nhost:\n');
});
