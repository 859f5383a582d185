import { stripVTControlCharacters } from 'node:util';
import { Box, renderToString } from 'ink';
import { type ReactNode, useMemo } from 'react';
import { plain } from '../../terminal/styled-text.ts';
import { oneLine } from '../header.ts';
import type { DashboardState } from '../state/state.ts';
import { Console } from './console.tsx';
import { DetailPane } from './detail-pane.tsx';
import { Dialog } from './dialog.tsx';
import { Footer } from './footer.tsx';
import { Header, Tabs } from './header.tsx';
import { HelpPane } from './help-pane.tsx';
import { bandsOf, detailArea, isTiny, split } from './layout.ts';
import { LastHappening, ListPane, LogPane } from './list-pane.tsx';
import { LoadPane, LoadStrip } from './load-pane.tsx';
import type { PaneProps } from './pane.tsx';
import { Preview } from './preview.tsx';
import { Row } from './row.tsx';
import { ThemeContext } from './theme.ts';

/** The whole screen, as a function of the state. */
export function Dashboard({
  state,
  colors,
}: {
  readonly state: DashboardState;
  readonly colors: 'on' | 'off';
}): ReactNode {
  const { charset } = state.setup;
  const theme = useMemo(() => ({ charset, colors }), [charset, colors]);
  const { columns: width, rows: height } = state.ui.size;
  if (isTiny(state)) return <Row line={plain(oneLine(state, width))} width={width} />;
  const { tabs, nodes, strip, view, console } = bandsOf(state);
  const band = (rows: number): PaneProps => ({ state, area: { width, height: rows } });
  return (
    <ThemeContext value={theme}>
      <Box flexDirection="column" width={width} height={height}>
        <Header state={state} />
        {tabs > 0 && <Tabs state={state} />}
        <ThemeContext
          value={state.connection.type === 'stale' ? { charset, colors: 'faded' } : theme}
        >
          {nodes > 0 && (
            <ListPane
              {...band(nodes)}
              view="nodes"
              foot={(strip === 0 || width < 160) && <LastHappening state={state} />}
            />
          )}
          {strip > 0 && <Strip {...band(strip)} />}
          {view > 0 && <ChosenView {...band(view)} />}
        </ThemeContext>
        {console > 0 && <Console {...band(console)} foot={tabs === 0 && <Tabs state={state} />} />}
        <Footer state={state} />
        <Dialog state={state} />
      </Box>
    </ThemeContext>
  );
}

/** What the screen shows, without styles. */
export function screenText(state: DashboardState): string {
  const styled = renderToString(<Dashboard state={state} colors="off" />, state.ui.size);
  return stripVTControlCharacters(styled).replace(/ +$/gm, '');
}

/** The load and the events. One that is the chosen view leaves its place to the keys, and so does the load to a watch. */
function Strip({ state, area }: PaneProps): ReactNode {
  const [left, right] = split(area);
  const { view } = state.ui;
  const list = isWatching(state) ? 'changes' : view === 'load' && 'keys';
  return (
    <Box>
      {list ? (
        <ListPane state={state} area={left} view={list} />
      ) : (
        <LoadStrip state={state} area={left} />
      )}
      <ListPane state={state} area={right} view={view === 'events' ? 'keys' : 'events'} />
    </Box>
  );
}

function ChosenView({ state, area }: PaneProps): ReactNode {
  const { view, detail, dialog } = state.ui;
  const [left, right] = split(area);
  if (dialog?.type === 'help') return <HelpPane area={area} scroll={dialog.scroll} />;
  if (detail !== undefined) {
    const own = detailArea(state);
    return (
      <Box>
        {own.width < area.width && <ListPane state={state} area={left} view="keys" />}
        <DetailPane state={state} area={own} detail={detail} />
      </Box>
    );
  }
  if (view === 'load') return <LoadPane state={state} area={area} />;
  const { nodes, strip } = bandsOf(state);
  // The nodes have a band of their own, so the keys stay while they are chosen.
  const list = view === 'nodes' && nodes > 0 ? 'keys' : view;
  const hasWatch = isWatching(state) && strip === 0;
  if (!hasWatch && (area.width < 72 || (list !== 'keys' && list !== 'raft')))
    return <ListPane state={state} area={area} view={list} />;
  const [first, second] = list === 'raft' ? [right, left] : [left, right];
  const Beside = list === 'raft' ? LogPane : Preview;
  return (
    <Box>
      <ListPane state={state} area={first} view={list} />
      {hasWatch ? (
        <ListPane state={state} area={second} view="changes" />
      ) : (
        <Beside state={state} area={second} />
      )}
    </Box>
  );
}

function isWatching({ ui }: DashboardState): boolean {
  return ui.watch?.isPinned === true && ui.view !== 'changes';
}
