// Runs documentation samples in a single shell, as a reader would, and compares their output with the docs.
import type { CommandResult } from '../processes/mokv-process.ts';
import type { Sample } from './samples.ts';

interface Step {
  readonly place: string;
  readonly command: string;
  /** The documented output, or undefined if the page shows none. */
  readonly shown?: string;
  readonly mayFail?: boolean;
  /** Whether numbers, times and IDs vary between runs. */
  readonly varies?: boolean;
}

/** Marks the end of a step's output. The exit code follows it. */
const separator = '\x1e';

/** Runs the samples and returns any mismatches with the docs. `bash` executes a script. */
export async function runSamples(
  samples: readonly Sample[],
  bash: (script: string) => Promise<CommandResult>,
): Promise<string[]> {
  const steps = samples.flatMap(stepsOf);
  const { stdout } = await bash(scriptOf(steps));
  const parts = stdout.split(new RegExp(`${separator}(\\d+)\n`));
  const mismatches: string[] = [];
  for (const [index, step] of steps.entries()) {
    const [output = '', code] = parts.slice(2 * index);
    const formatMismatch = (what: string): string =>
      `${step.place}: ${what}\n$ ${step.command}\n${output}`;
    if (code === undefined) return [...mismatches, formatMismatch('it failed')];
    if (code !== '0' && step.mayFail !== true) mismatches.push(formatMismatch(`exit code ${code}`));
    else if (!matchesDocs(output, step))
      mismatches.push(formatMismatch('the page shows another output'));
  }
  return mismatches;
}

/** Steps without documented output abort the script on their first failure. `$?` is preserved between steps. */
function scriptOf(steps: readonly Step[]): string {
  const lines = steps.map(({ command, shown }) =>
    shown === undefined ? `set -e\n${command}\nended` : `${command}\nended`,
  );
  const ended = `ended() { local code=$?; set +e; echo "${separator}$code"; return $code; }`;
  return ['exec 2>&1 < /dev/null', 'set +e -o pipefail', ended, ...lines].join('\n');
}

function stepsOf(sample: Sample): Step[] {
  const { place, language, marks, code } = sample;
  if (marks.file !== undefined) return [{ place, command: `cat > ${marks.file} ${input(code)}` }];
  if (marks.background !== undefined) return [{ place, command: inBackground(code) }];
  if (language === 'sh') return [{ place, command: code.replace(/^(.*)# q quits$/m, inTerminal) }];
  if (language === 'console') return transcriptSteps(sample);
  if (language === 'ts') return [programStep(sample)];
  if (marks.repl !== undefined) return [replStep(sample)];
  throw new Error(`${place}: nothing runs this sample`);
}

function input(text: string): string {
  return `<< 'END-OF-SAMPLE'\n${text}END-OF-SAMPLE`;
}

/** Runs `code` in the background, as if in a second terminal, and waits for it to report that it is ready. */
export function inBackground(code: string): string {
  return `log=$(mktemp -p ~)
( ${code.trim()}
) > "$log" 2>&1 &
until grep -qE '^ready|^CoreDNS-|"msg":"ready' "$log"; do kill -0 $! || { cat "$log"; exit 1; }; sleep 0.1; done`;
}

/** Runs the dashboard in a terminal, and presses q when it shows a leader. */
function inTerminal(_line: string, command: string): string {
  return `log=$(mktemp -p ~)
{ until grep -q leader "$log"; do sleep 0.1; done; printf q; } |
  TERM=xterm script -qfec 'stty cols 80 rows 24; ${command}' "$log" > /dev/null`;
}

/** Splits a transcript into steps. Commands start with `$ ` and may have backslash continuations or a heredoc. */
function transcriptSteps({ place, marks, code }: Sample): Step[] {
  const entries = code.split(/^\$ /m).slice(1);
  return entries.map((entry, index) => {
    const [command = ''] = entry.match(/^[^\n]*<< END\n.*?\nEND\n|^(?:[^\n]*\\\n)*[^\n]*\n/s) ?? [];
    const shown = entry.slice(command.length);
    const mayFail = entries[index + 1]?.startsWith('echo $?') === true || /^hint: /m.test(shown);
    const step = { place, command: command.trimEnd(), shown, mayFail, varies: 'varies' in marks };
    return shown.endsWith('^C\n') ? untilShown(step, shown.slice(0, -3)) : step;
  });
}

/** Kills the command once it has printed as many lines as the docs show. */
function untilShown(step: Step, shown: string): Step {
  const script = `log=$(mktemp -p ~)
${step.command} > "$log" 2>&1 &
until [ $(wc -l < "$log") -ge ${shown.split('\n').length - 1} ]; do kill -0 $! || break; sleep 0.1; done
cat "$log"; kill $!`;
  return { ...step, command: script, shown };
}

/** Builds a step that feeds `mokv repl` the input shown after each prompt. */
function replStep({ place, code }: Sample): Step {
  const prompted = /^n1\*(?: \S+)?> (.*\n)/gm;
  const typed = [...code.matchAll(prompted)].map(([, line]) => line).join('');
  const shown = code.replaceAll(prompted, '');
  // Piped lines count as a script, for which the REPL prints no translations.
  const command = `mokv repl --continue -c "$(cat ${input(typed)}\n)"`;
  return { place, command, shown, mayFail: /^hint: /m.test(shown) };
}

/** Builds a step for a TypeScript sample. The comment after each `console.log` is its expected output. */
function programStep(sample: Sample): Step {
  const printed = [...sample.code.matchAll(/console\.log\(.*; \/\/ (.*)$/gm)];
  return {
    place: sample.place,
    command: `cat > sample.ts ${input(programOf(sample))}\nnode sample.ts`,
    shown: printed.map(([, line]) => line).join('\n'),
  };
}

/** Returns a sample as a runnable program, adding a client if it uses `kv` without declaring it. */
export function programOf({ code }: Sample): string {
  if (!/\bkv\b/.test(code) || /\bkv = /.test(code)) return code;
  return `await using kv = await (await import('mokv')).connect();\n${code}\nexport {};\n`;
}

/** Compares output with the docs. `…` matches any text, and runs of spaces and tabs are collapsed. */
function matchesDocs(output: string, { shown, varies }: Step): boolean {
  if (shown === undefined) return true;
  const plain = (text: string): string => {
    const lines = text
      .trim()
      .replaceAll(/[ \t]+/g, ' ')
      .replaceAll(/ ?\n ?/g, '\n');
    return varies === true ? lines.replaceAll(/[^\s"]*\d[^\s"]*/g, '0') : lines;
  };
  const parts = plain(shown).split('…');
  const escaped = parts.map((part) => part.replaceAll(/[\\^$.*+?()[\]{}|]/g, '\\$&'));
  return new RegExp(`^${escaped.join('.*')}$`, 's').test(plain(output));
}
