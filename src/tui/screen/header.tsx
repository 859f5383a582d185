import { Box, Spacer, Text } from 'ink';
import type { ReactNode } from 'react';
import { count, formatRate } from '../../shared/text/quantity.ts';
import { type Line, plain, type Tone, textOf } from '../../terminal/styled-text.ts';
import { joinCells } from '../lists/table.ts';
import { type LoadSummary, loadSummary } from '../state/load-summary.ts';
import { isViewDenied } from '../state/permissions.ts';
import { readOnlyReason, shownCluster } from '../state/selectors.ts';
import { type DashboardState, type View, viewName, views } from '../state/state.ts';
import { clusterLabel, fitSegments, segment, stateSegments } from '../state/status-text.ts';
import { computeBands } from './layout.ts';
import { Row } from './row.tsx';
import { useStyle } from './theme.ts';

const limits = { loadSeconds: 6 } as const;

interface HeaderProps {
  readonly line: Line;
  readonly width: number;
  /** The REVEALED, WRITES ON and READ-ONLY badges. Empty in the default mode. */
  readonly mode: string;
  readonly modeTone: Tone;
}

/** The top line: cluster name, leader, quorum, load and write mode. */
export function Header({ line, width, mode, modeTone }: HeaderProps): ReactNode {
  const styleOf = useStyle();
  return (
    <Box paddingLeft={1}>
      <Row line={line} width={width} />
      <Spacer />
      <Text {...styleOf(modeTone)} inverse>
        {mode}
      </Text>
    </Box>
  );
}

export function headerProps(state: DashboardState): HeaderProps {
  const { setup, ui } = state;
  const mode = modeText(state);
  const width = ui.size.columns - mode.length - 2;
  const isLive = state.connection.type === 'live';
  const load = loadSummary(state, undefined, limits.loadSeconds);
  const hasFindings = computeBands(state).findings > 0;
  const segments = [
    ...(ui.size.columns >= 100 ? [segment('mokv', 'strong', 0)] : []),
    segment(clusterLabel(state), setup.isProduction ? 'bad' : 'strong', 0),
    ...stateSegments(state, 'brief').filter(({ text }) => !(hasFindings && text.startsWith('!'))),
    ...(load === undefined || !isLive || isViewDenied(state, 'load')
      ? []
      : [
          segment(loadText(load), 'normal', 3.5),
          ...(load.failures.perSecond > 0
            ? [segment(`${formatRate(load.failures.perSecond)} failed/s`, 'bad', 6.5)]
            : []),
        ]),
    segment(`every ${ui.intervalMs / 1000}s`, 'dim', 2),
  ];
  const alarms = hasFindings ? 0 : (shownCluster(state)?.alarms.length ?? 0);
  // If the alarm text does not fit, show an alarm count instead.
  if (
    isLive &&
    alarms > 0 &&
    !fitSegments(segments, width, setup.charset).some(({ text }) => text.startsWith('!'))
  )
    segments.push(segment(`! ${count(alarms, 'alarm')}`, 'bad', 5));
  const line = joinCells(fitSegments(segments, width, setup.charset));
  return {
    line,
    width,
    mode,
    modeTone: ui.writes === 'on' || ui.revealsSecrets ? 'warning' : 'normal',
  };
}

function modeText(state: DashboardState): string {
  const { writes, revealsSecrets } = state.ui;
  const access = writes === 'on' ? ' WRITES ON ' : readOnlyReason(state) ? ' READ-ONLY ' : '';
  return revealsSecrets ? ` REVEALED ${access}` : access;
}

/**
 * Formats the operation rate. Also shows keys written per second if that is more than twice the operation rate. The two
 * can differ because ops/s counts a whole transaction once and excludes imports that run on the leader.
 */
function loadText({ all, keysWritten }: LoadSummary): string {
  const operations = `${formatRate(all.perSecond)} ops/s`;
  return keysWritten.perSecond > 2 * all.perSecond
    ? `${operations}, ${formatRate(keysWritten.perSecond)} keys/s`
    : operations;
}

/** The tab bar, listing each view with its shortcut. */
export function Tabs({ state }: { readonly state: DashboardState }): ReactNode {
  return <Row line={[...tabSpans(state), ...plain(' ')]} width={state.ui.size.columns - 3} />;
}

/** Returns the view whose tab is at `column`, relative to the start of the tab bar. */
export function tabAt(state: DashboardState, column: number): View | undefined {
  const spans = tabSpans(state);
  return views.find((_, at) => column < textOf(spans.slice(0, at + 1)).length);
}

/**
 * Returns one span per view. If space is short, the last tabs show only their number. A view that the user may not open
 * has no number.
 */
function tabSpans(state: DashboardState): Line {
  const { view: chosen, size } = state.ui;
  const width = size.columns - 3;
  const gap = width >= 90 ? '  ' : ' ';
  return views.flatMap((view, at) => {
    const isNamed = view === chosen || width >= 77 || at < (width - 28) / 6.5;
    const [named, short, tone] = isViewDenied(state, view)
      ? ([`(${viewName(view)})`, '-', 'dim'] as const)
      : ([`${at + 1} ${viewName(view)}`, at + 1, 'normal'] as const);
    const text = `${at === 0 ? ' ' : gap}${isNamed ? named : short}`;
    return plain(text, view === chosen ? 'focus' : tone);
  });
}
