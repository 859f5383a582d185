import { Box, Spacer } from 'ink';
import type { ReactNode } from 'react';
import { type Line, plain, textOf } from '../../terminal/styled-text.ts';
import { widthOf } from '../../terminal/terminal-text.ts';
import { consolePrompt, consoleTop } from '../state/reduce-console.ts';
import { hasConsoleFocus } from '../state/selectors.ts';
import { InputLine } from './input-line.tsx';
import { inside } from './layout.ts';
import { Pane, type PaneProps } from './pane.tsx';
import { Row } from './row.tsx';

const placeholder = 'get, set, delete, list, help';

/** What was typed and answered, and the prompt. */
export function Console({
  state,
  area,
  foot,
}: PaneProps & { readonly foot: ReactNode }): ReactNode {
  const { console, prompt } = state.ui;
  const { width, height } = inside(area);
  const from = consoleTop(console, height - 1);
  const shown = console.rows.slice(from, from + height - 1);
  const below = console.rows.length - from - shown.length;
  const hasFocus = hasConsoleFocus(state);
  const isAsking = console.activity === 'asking';
  const label = consolePrompt(console.folder);
  const remarks = [
    console.activity === 'running' && 'running',
    below > 0 && height > 1 && `${below} more below`,
  ];
  return (
    <Pane area={area} title="Console" remarks={remarks} foot={foot} hasFocus={hasFocus}>
      {shown.map(({ line, route }, at) =>
        route ? (
          <Command key={at} line={line} route={route} width={width} />
        ) : (
          <Row key={at} line={line} width={width} />
        ),
      )}
      {hasFocus && prompt ? (
        <InputLine
          label={isAsking ? 'answer: ' : label}
          prompt={prompt}
          placeholder={isAsking ? '' : placeholder}
          width={width}
        />
      ) : (
        <Row
          line={plain(
            isAsking ? '> press : to answer' : `${label}press : to type ${placeholder}`,
            'dim',
          )}
          width={width}
        />
      )}
    </Pane>
  );
}

/** A command, and at the right the node that answered it. */
function Command({
  line,
  route,
  width,
}: {
  readonly line: Line;
  readonly route: Line;
  readonly width: number;
}): ReactNode {
  const routeWidth = Math.min(widthOf(textOf(route)), width - 12);
  return (
    <Box>
      <Row line={line} width={width - routeWidth - 2} />
      <Spacer />
      <Row line={route} width={routeWidth} />
    </Box>
  );
}
