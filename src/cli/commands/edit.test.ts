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

  it('can be continued in strict mode', async () => {
    const { exit, stderr } = await edit('edit k --strict', { typed: '\n' });
    expect(stderr).toMatch(/^Invalid JSON: .*position 2.*\nEdit again\? \[Y\/n\] $/);
    expect([exit, await stored()]).toEqual([0, '[2]']);
  });

  it('is described by its position', async () => {
    expect((await edit('edit k -q --strict', { typed: '\n' })).stderr).toMatch(
      /^Invalid JSON: .* \(line 1 column 3\)\nEdit again\? \[Y\/n\] $/,
    );
  });

  it('is refused in strict mode, and kept', async () => {
    const { exit, stderr } = await edit('edit k --strict', { typed: 'n\n' });
    expect([exit, await stored(), await keptIn(stderr)]).toEqual([2, '[1]', '[2']);
  });

  it.each<CommandRun>([{}, { stdin: 'terminal' }])(
    'is saved with a warning from a shell: %j',
    async (options) => {
      const { exit, stderr } = await edit('edit k', options);
      expect(stderr).toContain('"k" is no longer valid JSON [broken-json]');
      expect([exit, await stored()]).toEqual([0, '[2']);
    },
  );

  it.each([
    ['edit k --no-validate', '[1]'],
    ['edit k', '1'],
  ])('is saved without a question by %s if the value was %s', async (line, value) => {
    expect(await edit(line, { stdin: 'terminal' }, value)).toMatchObject({ exit: 0, stderr: '' });
    expect(await stored()).toBe('[2');
  });

  it('is kept if the question is interrupted', async () => {
    const ending = new AbortController();
    let output = { text: '' };
    const started = ({ stderr }: { readonly stderr: typeof output }) => {
      output = stderr;
    };
    const running = edit('edit k --strict', { stdin: 'terminal', signal: ending.signal, started });
    await expect.poll(() => output.text).toContain('Edit again?');
    ending.abort('SIGHUP');
    const { exit, stderr } = await running;
    expect([exit, await stored(), await keptIn(stderr)]).toEqual([129, '[1]', '[2']);
  });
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
