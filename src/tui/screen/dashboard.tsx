import { stripVTControlCharacters } from 'node:util';
import { Box, renderToString } from 'ink';
import { type ReactNode, useMemo } from 'react';
import { plain } from '../../terminal/styled-text.ts';
import { isRoutine } from '../lists/events.ts';
import { hasConsoleFocus, shownTimeline } from '../state/selectors.ts';
import type { DashboardState } from '../state/state.ts';
import { oneLine } from '../state/status-text.ts';
import { formatEntry } from '../timeline/entry-text.ts';
import { clientPaneProps } from './client-props.ts';
import { Console } from './console.tsx';
import { detailPaneProps } from './detail-text.ts';
import { Dialog } from './dialog.tsx';
import { DraftPane } from './draft-pane.tsx';
import { findingsPaneText } from './findings-text.ts';
import { Footer, footerProps } from './footer.tsx';
import { Header, headerProps, Tabs } from './header.tsx';
import { HelpPane } from './help-pane.tsx';
import { computeBands, contentArea, isTiny } from './layout.ts';
import { LastEvent, ListPane } from './list-pane.tsx';
import { listPaneProps, logPaneProps } from './list-props.ts';
import { LoadPane, loadPaneProps } from './load-pane.tsx';
import { TextPane } from './pane.tsx';
import { type PlacedPane, paneBands } from './panes.ts';
import { Preview, previewProps } from './preview.tsx';
import { Row } from './row.tsx';
import { ThemeContext } from './theme.ts';

const neverStale = new Set(['console', 'findings']);

/** The root component. It alone receives the full state and passes each child only the props it renders. */
export function Dashboard({
  state,
  colors,
}: {
  readonly state: DashboardState;
  readonly colors: 'on' | 'off';
}): ReactNode {
  const { setup, ui } = state;
  const { charset } = setup;
  const isCovered = ui.dialog !== undefined && ui.dialog.type !== 'help';
  const theme = useMemo(() => ({ charset, colors, isCovered }), [charset, colors, isCovered]);
  const { columns: width, rows: height } = ui.size;
  if (isTiny(state)) {
    const text = ui.notice?.armsQuit ? ui.notice.text : oneLine(state, width);
    return <Row line={plain(text)} width={width} />;
  }
  const dataTheme =
    state.connection.type === 'stale' ? ({ ...theme, colors: 'faded' } as const) : theme;
  return (
    <ThemeContext value={theme}>
      <Box flexDirection="column" width={width} height={height}>
        <Header {...headerProps(state)} />
        {computeBands(state).tabs > 0 && <Tabs state={state} />}
        {paneBands(state).map((panes, at) => (
          <Box key={at}>
            {panes.map((pane) => (
              <ThemeContext key={pane.kind} value={neverStale.has(pane.kind) ? theme : dataTheme}>
                {drawPane(state, pane)}
              </ThemeContext>
            ))}
          </Box>
        ))}
        <Footer {...footerProps(state)} />
        <ThemeContext value={{ charset, colors }}>
          <Dialog state={state} />
        </ThemeContext>
      </Box>
    </ThemeContext>
  );
}

/** Renders the screen as plain text. */
export function screenText(state: DashboardState): string {
  const styled = renderToString(<Dashboard state={state} colors="off" />, state.ui.size);
  return stripVTControlCharacters(styled).replace(/ +$/gm, '');
}

function drawPane(state: DashboardState, { kind, area }: PlacedPane): ReactNode {
  const { console, detail, dialog, prompt } = state.ui;
  const bands = computeBands(state);
  switch (kind) {
    case 'help':
      return dialog?.type === 'help' && <HelpPane area={area} scroll={dialog.scroll} />;
    case 'draft':
      return (
        prompt?.purpose.type === 'value' && (
          <DraftPane
            area={area}
            name={prompt.purpose.key}
            notes={prompt.purpose.notes ?? []}
            prompt={prompt}
            hasFocus={dialog === undefined}
          />
        )
      );
    case 'detail':
      return detail && <TextPane {...detailPaneProps(state, detail)} />;
    case 'findings':
      return <TextPane area={area} {...findingsPaneText(state, contentArea(area))} />;
    case 'preview':
      return <Preview {...previewProps(state, area)} />;
    case 'log':
      return <ListPane {...logPaneProps(state, area)} />;
    case 'hotKeys':
    case 'costly':
      return <ListPane {...clientPaneProps(state, kind, area)} />;
    case 'load':
    case 'loadStrip':
      return <LoadPane {...loadPaneProps(state, area, kind === 'load' ? 'full' : 'strip')} />;
    case 'console':
      return (
        <Console
          area={area}
          console={console}
          prompt={hasConsoleFocus(state) ? prompt : undefined}
          foot={bands.tabs === 0 && <Tabs state={state} />}
        />
      );
    default:
      return (
        <ListPane
          {...listPaneProps(state, kind, area)}
          foot={kind === 'nodes' && nodesFooter(state, area.width - 3)}
        />
      );
  }
}

/**
 * Renders the nodes pane's footer: the connection error, or the latest event if the events pane is hidden.
 */
function nodesFooter(state: DashboardState, width: number): ReactNode {
  const { connection, cluster } = state;
  const { nodes, findings } = computeBands(state);
  if (connection.type === 'stale' && cluster.latest !== undefined)
    return findings === 0 && <Row line={plain(` ${connection.reason} `, 'bad')} width={width} />;
  const isListed = paneBands(state).some((band) => band.some(({ kind }) => kind === 'events'));
  if (isListed || nodes === 0) return undefined;
  const last = shownTimeline(state).find(({ events: [newest] }) => !(newest && isRoutine(newest)));
  // The findings already report a failure that lasts.
  if (last && findings > 0 && formatEntry(last).tone === 'bad') return undefined;
  return <LastEvent last={last} width={width} />;
}
