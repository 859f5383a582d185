import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { commandContext, runCommand } from '../../../test/support/cli/command-run.ts';
import { seededRandom } from '../../../test/support/seeded-random.ts';
import { MokvError } from '../../shared/errors.ts';
import { wrapError } from '../../shared/failures.ts';
import { advice, type Hint, mokvCommand, sh } from '../../shared/text/hint.ts';
import { asReplSteps, splitTyped, wordsOf } from '../../terminal/shell-words.ts';
import { valuesOf } from './arguments/split-words.ts';
import { formatStderrMessage } from './output/output.ts';
import { parseCommand } from './parse-command.ts';
import { errorReport } from './report-error.ts';

const random = seededRandom(1);
const pieces = [
  ...`-@'"\\$\`|;#&<>*?~!={}[]()%,. aé😀`,
  ...[
    '--',
    '-h',
    '-j',
    '--dry-run',
    '$HOME',
    '$&',
    'mokv',
    'mokv is',
    ': mokv get',
    ' && mokv get',
  ],
];

function hostileWord(): string {
  const pick = () => pieces[Math.floor(random() * pieces.length)];
  return Array.from({ length: Math.floor(random() * 5) }, pick).join('');
}

/** Each form takes two words, and names what the command must receive. */
const forms = [
  (a: string, b: string) => ({ hint: sh`mokv set ${a} ${b} --ttl=5s`, operands: [a, b] }),
  (a: string, b: string) => ({ hint: sh`mokv get ${[a, b]} --raw`, operands: [a, b] }),
  (a: string, b: string) => ({
    hint: sh`mokv user grant ${a} --read=${b}`,
    operands: [a],
    values: [b],
  }),
  (a: string, b: string) => ({
    hint: sh`mokv token create ${a} -m=${b}`,
    operands: [a],
    values: [b],
  }),
  (a: string, b: string) => ({
    hint: sh`mokv -e=h:1 snapshot save ${a}${b}.snap`,
    operands: [`${a}${b}.snap`],
  }),
  (a: string, b: string) => ({ hint: mokvCommand(['set', '--', a, b]), operands: [a, b] }),
];

const cases = Array.from({ length: 100 }).flatMap(() =>
  forms.map((form) => ({ values: [] as string[], ...form(hostileWord(), hostileWord()) })),
);

// After a space, this value would be refused as a forgotten one.
cases.push({
  hint: sh`mokv set k v --note=${'--if-absent'}`,
  operands: ['k', 'v'],
  values: ['--if-absent'],
});

function printed(hint: Hint, program?: string): string {
  return formatStderrMessage('', hint, program).split('\nhint: ')[1]?.slice(0, -1) ?? '';
}

/** Has sh print each line's words instead of running them. */
function splitInShell(lines: readonly string[]): string[][] {
  const input = lines.map((line) => `printf '%s\\0' ${line}; echo\n`).join('');
  const output = execFileSync('sh', { input, encoding: 'utf8' });
  return output.split('\0\n', lines.length).map((line) => line.split('\0'));
}

function splitInRepl(lines: readonly string[]): string[][] {
  return lines.flatMap((line) => wordsOf(splitTyped(line).commands));
}

it.each([
  ['a shell', "/opt/it's here/mokv", splitInShell],
  ['the REPL', undefined, splitInRepl],
])('a suggested command that is pasted into %s receives its words', async (_, program, split) => {
  const lines = cases.map(({ hint }) => printed(hint, program));
  const commands = split(lines);
  for (const [at, { operands, values }] of cases.entries()) {
    const [name, ...argv] = commands[at] ?? [];
    const parsed = await parseCommand(commandContext(argv));
    expect([name, parsed.operands, valuesOf(parsed, '--read', '--note')], lines[at]).toEqual([
      program ?? 'mokv',
      operands,
      values,
    ]);
    expect([parsed.unknown, parsed.risk, parsed.isJson], lines[at]).toEqual([[], undefined, false]);
  }
});

it('the steps of a fix keep their words in the REPL', () => {
  const lines = cases.map(({ hint }) => printed(hint));
  expect(lines.map((line) => asReplSteps(`${line} && ${line}`))).toEqual(
    lines.map((line) => `${line}; ${line}`),
  );
});

it('prints a placeholder for a word that a terminal would change', () => {
  expect(printed(sh`mokv get ${'a\nb'} --prefix=${'\u202e'}`)).toBe(
    'mokv get NAME --prefix PREFIX',
  );
});

it('leaves out an undefined operand or flag value', () => {
  expect(printed(sh`mokv revert ${undefined} --to=${undefined} --undo=${7}`)).toBe(
    'mokv revert --undo 7',
  );
});

it("names the program only in a hint's commands, also after the error is wrapped", () => {
  const hint = advice`${'"a: mokv b"'} exists; run '${sh`mokv get ${'mokv b'}`}'`;
  const error = wrapError(new MokvError('USAGE', 'no', { hint }), { message: 'still no' });
  const { environment } = commandContext([], { environment: { program: './m' } });
  expect(error.hint).toBe(`"a: mokv b" exists; run 'mokv get 'mokv b''`);
  expect(errorReport(error, environment).text).toContain(
    `hint: "a: mokv b" exists; run './m get 'mokv b''\n`,
  );
});

it.each([
  [['set', 'motd', 'mokv', 'is', 'down'], "./m set motd 'mokv is down'"],
  [['set', '--', '-k', 'a', 'b'], "./m set -- -k 'a b'"],
  [['repl', 'mokv', 'get', 'a'], "./m repl -c 'mokv get a'"],
  [['etcdctl', 'set', 'k', 'mokv is down'], "./m set k 'mokv is down'"],
])('the hint for %j keeps the words that were typed', async (argv, line) => {
  const { stderr } = await runCommand(argv, { environment: { program: './m' } });
  expect(stderr).toContain(`: ${line}\n`);
});
