import { clip, printable } from '../../terminal/terminal-text.ts';
import type { DashboardState, Output } from '../state/state.ts';
import type { Pane } from './panes.ts';
import { joinFitting, type Line, lineWidth, plain } from './styled-line.ts';

/** The exit code of a command that the user has stopped. */
const interrupted = 130;

/**
 * The line above the footer: what Tab has found, or a command with its result where both fit into
 * one line. Undefined: there is no such line.
 */
export function resultLine(
  state: DashboardState,
): { readonly line: Line; readonly isOutput: boolean } | undefined {
  const { prompt, output, size } = state.ui;
  const short = output && shortOutput(state, output);
  const isOutput = short !== undefined;
  if (prompt === undefined || prompt.candidates.length === 0)
    return short && { line: short, isOutput };
  // All of them begin with the same levels of a key.
  const names = prompt.candidates.map((word) => word.trim().replace(/^.*\/(?=.)/, ''));
  const found = plain(` ${names.length}:`, 'dim');
  const line = joinFitting(
    [found, ...names.map((name) => plain(printable(name, state.setup.charset)))],
    size.columns,
  );
  return { line, isOutput };
}

function shortOutput(state: DashboardState, output: Output): Line | undefined {
  const { title, lines, exitCode, isLarge } = output;
  // A result with a note of the command, such as that a key was deleted, is one line, too.
  const [first = statusText(output) ?? 'done', note = '', more] = lines;
  if (isLarge || more !== undefined || (lines.length > 1 && !note.startsWith('mokv: ')))
    return undefined;
  const text = `${first}  ${note.slice('mokv: '.length)}`.trimEnd();
  const line: Line = [
    { text: ` ${printable(title, state.setup.charset)}  `, tone: 'dim' },
    { text, tone: hasFailed(output) ? 'bad' : 'normal' },
    ...(exitCode === undefined && lines.length > 0 ? plain('  running', 'dim') : []),
  ];
  return lineWidth(line) <= state.ui.size.columns ? line : undefined;
}

/** The number of lines above a pane with this height. */
export function outputScroll({ lines, scroll, exitCode }: Output, height: number): number {
  const end = Math.max(lines.length - height, 0);
  return Math.min(scroll ?? (exitCode === undefined || exitCode === interrupted ? end : 0), end);
}

export function outputPane(state: DashboardState, output: Output, height: number): Pane {
  const { title, lines, dropped } = output;
  const from = outputScroll(output, height);
  const remarks = [
    ...(lines.length > height ? [`lines ${from + 1}-${from + height} of ${lines.length}`] : []),
    ...(dropped > 0 ? [`${dropped} more left out`] : []),
    statusText(output) ?? [],
  ].flat();
  const room = Math.max(state.ui.size.columns - remarks.join(', ').length - 5, 10);
  return {
    title: [
      {
        text: `${clip(printable(title, state.setup.charset), room, state.setup.charset)} `,
        bold: true,
      },
      ...(remarks.length === 0
        ? []
        : plain(`${remarks.join(', ')} `, hasFailed(output) ? 'bad' : 'dim')),
    ],
    lines: lines.slice(from, from + height).map((line) => plain(` ${line}`)),
  };
}

function statusText({ exitCode }: Output): string | undefined {
  if (exitCode === undefined) return 'running';
  if (exitCode === interrupted) return 'stopped';
  return exitCode === 0 ? undefined : `failed (${exitCode})`;
}

function hasFailed({ exitCode }: Output): boolean {
  return exitCode !== undefined && exitCode !== 0 && exitCode !== interrupted;
}
