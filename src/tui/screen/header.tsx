import { Box, Spacer, Text } from 'ink';
import type { ReactNode } from 'react';
import { count, formatCount } from '../../shared/quantity.ts';
import { plain } from '../../terminal/styled-text.ts';
import { fitSegments, segment, stateSegments } from '../header.ts';
import { joinCells } from '../lists/table.ts';
import { loadSummary } from '../state/load-summary.ts';
import { refusalOfCommands, shownCluster } from '../state/selectors.ts';
import { type DashboardState, views, viewTitle } from '../state/state.ts';
import { sparkline } from './charts.ts';
import { Row } from './row.tsx';
import { useStyle } from './theme.ts';

const limits = { loadSeconds: 6 } as const;

/** The first line: the cluster, its leader and quorum, its load, and what may be changed. */
export function Header({ state }: { readonly state: DashboardState }): ReactNode {
  const styleOf = useStyle();
  const { setup, ui } = state;
  const mode = ui.writes === 'on' ? ' WRITES ON ' : refusalOfCommands(state) ? ' READ-ONLY ' : '';
  const width = ui.size.columns - mode.length - 2;
  const load = loadSummary(state, undefined, limits.loadSeconds);
  const segments = [
    ...(ui.size.columns >= 100 ? [segment('mokv', 'leader', 0)] : []),
    segment(setup.clusterName, setup.isProduction ? 'bad' : 'strong', 0),
    // Nobody knows the quorum while no node answers.
    ...stateSegments(state).filter(
      ({ text }) => state.connection.type === 'live' || !text.startsWith('quorum'),
    ),
    ...(load === undefined
      ? []
      : [
          segment(`${formatCount(load.all.perSecond)} ops/s`, 'normal', 3.5),
          segment(sparkline(load.counts, setup.charset), 'normal', 3.2),
        ]),
    segment(`every ${ui.intervalMs / 1000}s`, 'dim', 2),
  ];
  const alarms = shownCluster(state)?.alarms.length ?? 0;
  // An alarm whose words have no room must still be seen.
  if (
    alarms > 0 &&
    !fitSegments(segments, width, setup.charset).some(({ text }) => text.startsWith('!'))
  )
    segments.push(segment(`! ${count(alarms, 'alarm')}`, 'bad', 5));
  return (
    <Box paddingLeft={1}>
      <Row line={joinCells(fitSegments(segments, width, setup.charset))} width={width} />
      <Spacer />
      <Text inverse {...styleOf(ui.writes === 'on' ? 'warning' : 'normal')}>
        {mode}
      </Text>
    </Box>
  );
}

/** The views with their keys. Where they do not fit, the last ones have only their number. */
export function Tabs({ state: { ui } }: { readonly state: DashboardState }): ReactNode {
  const width = ui.size.columns - 3;
  const gap = width >= 90 ? '  ' : ' ';
  const line = views.flatMap((view, at) => {
    const isNamed = view === ui.view || width >= 77 || at < (width - 28) / 6.5;
    return plain(
      `${at === 0 ? ' ' : gap}${isNamed ? viewTitle(view).replace(/[[\]]/g, '') : at + 1}`,
      view === ui.view ? 'leader' : 'dim',
    );
  });
  return <Row line={[...line, ...plain(' ')]} width={width} />;
}
