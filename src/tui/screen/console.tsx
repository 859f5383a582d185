import { Box, Spacer } from 'ink';
import { type ReactNode, use } from 'react';
import { type Line, plain, textOf } from '../../terminal/styled-text.ts';
import { type Charset, clip, printableInput, widthOf } from '../../terminal/terminal-text.ts';
import { consolePrompt, consoleTop, lastCommand } from '../state/reduce-console.ts';
import type { ConsoleState, Prompt } from '../state/state.ts';
import { consoleInput, placeholder } from './console-input.ts';
import { type Area, contentArea } from './layout.ts';
import { Pane } from './pane.tsx';
import { Row, Rows } from './row.tsx';
import { ThemeContext } from './theme.ts';

interface ConsoleProps {
  readonly area: Area;
  readonly console: ConsoleState;
  /** Undefined while the console does not have the focus. */
  readonly prompt: Prompt | undefined;
  readonly foot: ReactNode;
}

/** The console pane: previous commands, their output, and the prompt. */
export function Console({ area, console, prompt, foot }: ConsoleProps): ReactNode {
  const { width, height } = contentArea(area);
  const { charset } = use(ThemeContext);
  const input = prompt
    ? consoleInput(console, prompt, { columns: width, rows: height, charset })
    : [];
  const free = height - Math.max(input.length, 1);
  const from = consoleTop(console, free);
  const shown = console.rows.slice(from, from + free);
  const below = console.rows.length - from - shown.length;
  const isAsking = console.activity === 'asking';
  const label = consolePrompt(console.folder);
  const last = console.rows[lastCommand(console.rows)];
  const idleLine =
    free === 0 && last && !last.isNote && !isAsking
      ? outputLine(console, Math.floor(width / 2), charset)
      : plain(isAsking ? '> press : to answer' : `${label}press : to type ${placeholder}`, 'dim');
  const remarks = [
    console.activity === 'running' && 'running',
    below > 0 && free > 0 && `${below} more below`,
  ];
  return (
    <Pane area={area} title="Console" remarks={remarks} foot={foot} hasFocus={prompt !== undefined}>
      {shown.map(({ line, route }, at) =>
        route ? (
          <Command key={at} line={line} route={route} width={width} />
        ) : (
          <Row key={at} line={line} width={width} />
        ),
      )}
      {prompt ? <Rows lines={input} width={width} /> : <Row line={idleLine} width={width} />}
    </Pane>
  );
}

/** Fits the last command on one line, with the start of its output or, while it runs, the latest line. */
function outputLine(
  { rows, activity }: ConsoleState,
  commandCells: number,
  charset: Charset,
): Line {
  const at = Math.max(lastCommand(rows), 0);
  const output = activity === 'idle' ? rows.slice(at + 1, at + 20) : rows.slice(at + 1).slice(-1);
  const isFailure = output.some(({ line }) => line[0]?.tone === 'bad');
  const text = output
    .map(({ line }) => textOf(line))
    .join(' ')
    .replace(/\s+/g, ' ')
    .trim();
  const command = textOf(rows[at]?.line ?? []).replace(/\s+/g, ' ');
  // A long command must not hide its result.
  return [
    ...plain(`${text === '' ? command : clip(command, commandCells, charset)}  `, 'dim'),
    ...plain(text, isFailure ? 'bad' : 'dim'),
  ];
}

/** A command line, with the node that served it shown on the right. */
function Command({
  line,
  route,
  width,
}: {
  readonly line: Line;
  readonly route: Line;
  readonly width: number;
}): ReactNode {
  const { charset } = use(ThemeContext);
  const routeWidth = Math.min(widthOf(textOf(route)), width - 12);
  return (
    <Box>
      <Row
        line={line.map((span) => ({ ...span, text: printableInput(span.text, charset) }))}
        width={width - routeWidth - 2}
      />
      <Spacer />
      <Row line={route} width={routeWidth} />
    </Box>
  );
}
