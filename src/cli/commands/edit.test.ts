import { readFile, rm, stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { commandsForEachTest } from '../../../test/support/cli/command-cluster.ts';
import type { CommandRun } from '../../../test/support/cli/command-run.ts';
import { MokvError } from '../../shared/errors.ts';
import { stripAddedNewline } from './edit.ts';

it.each([
  ['5', '5\n', '5'],
  ['a\nb', 'a\nc\n', 'a\nc'],
  ['5', '6\n\n', '6\n'],
  ['5', '6', '6'],
  ['5\n', '6\n', '6\n'],
  ['', '6\n', '6'],
  ['', 'a\nb\n', 'a\nb\n'],
])('%j, saved as %j, becomes %j', (before, saved, value) => {
  expect(stripAddedNewline(Buffer.from(before), Buffer.from(saved))).toEqual(Buffer.from(value));
});

const cluster = commandsForEachTest();
const stored = async () => (await cluster.run('get k')).stdout;

/** Returns the contents of the private file that the output names. */
async function keptIn(stderr: string): Promise<string> {
  const [, path = 'no path'] = /your changes are saved in (\S+)/.exec(stderr) ?? [];
  expect((await stat(dirname(path))).mode & 0o777).toBe(0o700);
  onTestFinished(() => rm(dirname(path), { recursive: true }));
  return readFile(path, 'utf8');
}

describe('an edit that breaks JSON', () => {
  /** Turns [1] into [2, and that into [2] the second time. */
  const editor = `f() { read -r v <"$1"; case $v in *1*) printf '[2' >"$1";; *) printf ']' >>"$1";; esac; }; f`;

  function edit(line: string, options: CommandRun = {}, value = '[1]') {
    cluster.setKeys({ k: value });
    const environment = { editor, ...options.environment };
    return cluster.run(line, { isStderrTty: true, ...options, environment });
  }

  it.each(['edit k', 'edit k -q', 'edit k --strict'])('can be continued by %s', async (line) => {
    const { exit, stderr } = await edit(line, { typed: '\n' });
    expect(stderr).toMatch(/^"k" is no longer valid JSON: .*column 3\)\nEdit again\? \[Y\/n\] $/);
    expect([exit, await stored()]).toEqual([0, '[2]']);
  });

  it.each<[string, CommandRun]>([
    ['edit k', {}],
    ['edit k -q --allow-empty', {}],
    ['edit k', { typed: '\n', isStderrTty: false }],
    ['edit k --strict', { typed: 'n\n' }],
  ])('is refused by %s with %j, and kept', async (line, options) => {
    const { exit, stderr } = await edit(line, options);
    expect(stderr).toMatch(/\[broken-json\]\nhint: .*--no-validate/);
    expect([exit, await stored(), await keptIn(stderr)]).toEqual([2, '[1]', '[2']);
  });

  it.each([
    ['edit k --no-validate', '[1]'],
    ['edit k', '1'],
  ])('is saved without a question by %s if the value was %s', async (line, value) => {
    expect(await edit(line, { stdin: 'terminal' }, value)).toMatchObject({ exit: 0, stderr: '' });
    expect(await stored()).toBe('[2');
  });

  it('is kept if the input ends at the question', async () => {
    const { exit, stderr } = await edit('edit k', { typed: '', endsInput: true });
    expect([exit, await stored(), await keptIn(stderr)]).toEqual([9, '[1]', '[2']);
  });

  it('is kept if the question is interrupted', async () => {
    const ending = new AbortController();
    let output = { text: '' };
    const started = ({ stderr }: { readonly stderr: typeof output }) => {
      output = stderr;
    };
    const running = edit('edit k', { stdin: 'terminal', signal: ending.signal, started });
    await expect.poll(() => output.text).toContain('Edit again?');
    ending.abort('SIGHUP');
    const { exit, stderr } = await running;
    expect([exit, await stored(), await keptIn(stderr)]).toEqual([129, '[1]', '[2']);
  });
});

/** Replaces the value of `key` with `after`. */
async function replace(key: string, before: string, after: string, ...flags: string[]) {
  cluster.setKeys({ [key]: before });
  const environment = { editor: `printf %s '${after}' >` };
  const result = await cluster.run(['edit', key, ...flags], { environment });
  return { ...result, value: (await cluster.run(['get', key])).stdout };
}

it('refuses to break JSON that has a byte-order mark', async () => {
  expect(await replace('a', '\ufeff{"a":1}', '\ufeff{"a":1')).toMatchObject({ exit: 2 });
  expect(await replace('a', '\ufeff{"a":1}', '\ufeff{"a":2}')).toMatchObject({ exit: 0 });
});

describe('an edit of YAML', () => {
  it.each([
    ['app.yaml', 'hosts: [a, b]\npool: 10', 'hosts: [a, b\npool: 10'],
    ['app.yml', 'pool: 10', 'pool: 10\npool: 11'],
    ['app.yaml', 'a: 1\n---\nb: !Ref c', 'a: 1\n---\nb: *hunter2'],
    ['app', 'hosts: [a, b]\npool: 10', 'hosts: [a, b\npool: 10'],
    ['app', 'db:\n  password: a', 'db:\n  password: "hunter2'],
    ['app', 'users:\n- name: a', 'users:\n- name: a\n age: 1'],
  ])('in %s is refused if %j becomes %j', async (key, before, after) => {
    const { exit, stderr, value } = await replace(key, before, after);
    expect(stderr).toMatch(/no longer valid YAML: line \d+, column \d+: .*\[broken-json\]/);
    expect(stderr).not.toContain('hunter2');
    expect([exit, value, await keptIn(stderr)]).toEqual([2, before, after]);
    expect(await replace(key, before, after, '--no-validate')).toMatchObject({ value: after });
  });

  it.each([
    ['app.yaml', '{"a": 1}', '# ours\na: &x 1\nb: *x'],
    ['app.yaml', 'a: [1', 'a: [2'],
    ['motd', 'Note: back soon', 'Note: back at: noon'],
    ['mail', 'From: ann\nTo: bob', 'From: ann\nTo: bob\n\nHello'],
    ['todo', 'Buy:\n- eggs\n- milk', 'Buy:\n- eggs\nand call Bob'],
    ['env', 'GREETING=Note: hello', 'GREETING=Note: hello\nPORT=80'],
    ['app.properties', 'hosts: [a]\nport: 80', 'hosts: [a]\nport=80'],
  ])('in %s is saved if %j becomes %j', async (key, before, after) => {
    expect(await replace(key, before, after)).toMatchObject({ exit: 0, stderr: '', value: after });
  });
});

describe('an emptied buffer', () => {
  it.each(['', '\n'])('%j erases a value only with --allow-empty', async (after) => {
    const { exit, stderr, value } = await replace('k', '[1]', after, '--no-validate');
    expect(stderr).toMatch(/\[empty-input\]\nhint: .*--allow-empty/);
    expect([exit, value, await keptIn(stderr)]).toEqual([2, '[1]', after]);
    expect(await replace('k', '[1]', after, '--allow-empty')).toMatchObject({ value: after });
  });

  it('is edited again from the stored value', async () => {
    cluster.setKeys({ k: 'old' });
    const editor = `f() { if [ -e "$1.seen" ]; then printf er >>"$1"; else : >"$1" >"$1.seen"; fi; }; f`;
    const terminal = { typed: '\n', isStderrTty: true };
    const { exit } = await cluster.run('edit k', { ...terminal, environment: { editor } });
    expect([exit, await stored()]).toEqual([0, 'older']);
  });
});

it('creates a key named like a folder only if there is no such folder, or after --', async () => {
  cluster.setKeys({ 'a/b': '1', '/c/d': '1' });
  const edit = (line: string) =>
    cluster.run(line, { isStderrTty: true, environment: { editor: 'printf v >' } });
  const refused = await edit('edit a/');
  expect([refused.exit, refused.stderr]).toEqual([2, expect.stringContaining('[folder-as-key]')]);
  for (const line of ['edit c/', 'edit -- a/', 'edit a/']) expect((await edit(line)).exit).toBe(0);
});

describe('an edit is kept', () => {
  const edit = (editor: string) => cluster.run('edit k --timeout 1s', { environment: { editor } });

  it('if the editor fails after saving', async () => {
    const { exit, stderr } = await edit('f() { printf mine >"$1"; exit 3; }; f');
    expect([exit, await keptIn(stderr)]).toEqual([1, 'mine']);
    expect((await edit('false')).stderr).not.toContain('saved in');
  });

  it("if it is only in the editor's recovery file", async () => {
    const { stderr } = await edit('f() { printf mine >"$1.save"; exit 1; }; f');
    const [, directory = 'no path'] = /recovery files are in (\S+)/.exec(stderr) ?? [];
    expect(await readFile(`${directory}/k.save`, 'utf8')).toBe('mine');
    await rm(directory, { recursive: true });
  });

  it.each(['PERMISSION_DENIED', 'NO_LEADER', 'OUTCOME_UNKNOWN'] as const)(
    'if the write fails with %s',
    async (code) => {
      cluster.server.behavior = () =>
        cluster.calls.includes('set') ? new MokvError(code, 'it failed') : 'respond';
      expect(await keptIn((await edit('printf mine >')).stderr)).toBe('mine');
    },
  );
});
