import type { Finding } from '../../client/health/finding.ts';
import { formatAge } from '../../shared/text/quantity.ts';
import { devQuorumHint } from '../../terminal/dashboard-host.ts';
import { asReplSteps } from '../../terminal/shell-words.ts';
import { type Line, plain } from '../../terminal/styled-text.ts';
import { printable, wrapLine } from '../../terminal/terminal-text.ts';
import { isViewDenied } from '../state/permissions.ts';
import { refusalOf, shownAtMs, shownCluster } from '../state/selectors.ts';
import type { DashboardState } from '../state/state.ts';

type Problem = Pick<Finding, 'severity' | 'what' | 'fix'> & {
  readonly evidence?: Finding['evidence'];
};

/** In `mokv dev`, the dashboard itself can fix these. */
const fixedByRestart: readonly Finding['code'][] = ['no-leader', 'no-quorum', 'unreachable'];

/**
 * Returns the problems, worst first. While no node serves the dashboard, the last findings may no longer be true, so
 * there is at most the reason that a node gave.
 */
function problemsOf(state: DashboardState): readonly Problem[] {
  const refusal = refusalOf(state);
  if (refusal) return [{ severity: 'critical', what: refusal.remark, fix: refusal.fix }];
  const { connection } = state;
  // Other users see this reason below the nodes.
  if (connection.type === 'stale' && isViewDenied(state, 'nodes'))
    return [{ severity: 'critical', what: connection.reason, fix: 'ask an administrator' }];
  const cluster = connection.type === 'live' ? shownCluster(state) : undefined;
  const hasStoppedNode =
    state.setup.host === 'dev' && cluster?.nodes.some(({ condition }) => condition.type === 'lost');
  return (cluster?.findings.filter(({ severity }) => severity !== 'notice') ?? []).map((finding) =>
    hasStoppedNode && fixedByRestart.includes(finding.code)
      ? { ...finding, fix: devQuorumHint }
      : finding,
  );
}

/** Formats problems and their fixes. A fix that several problems share is shown once, below them. */
export function findingLines(
  state: DashboardState,
  width: number,
  problems: readonly Problem[] = problemsOf(state),
): readonly Line[] {
  const wrap = (text: string, indent: number) =>
    wrapLine(printable(text, state.setup.charset), width - indent);
  const linesOf = ({ severity, what, evidence }: Problem): readonly Line[] =>
    wrap(`${severity}: ${what}`, 0).map((text, at, { length }) => [
      ...plain(text, severity === 'critical' ? 'bad' : 'warning'),
      ...plain(at === length - 1 && evidence ? ` (${evidence})` : '', 'dim'),
    ]);
  return [...Map.groupBy(problems, ({ fix }) => fix)].flatMap(([fix, alike]) => [
    ...alike.flatMap(linesOf),
    ...wrap(asReplSteps(fix), 6).map((text, at) => [
      ...plain(at === 0 ? '  do: ' : '      ', 'strong'),
      ...plain(text),
    ]),
  ]);
}

/** Returns the findings that fit in the pane together with their fixes. The worst one is shown in any case. */
export function findingsPaneText(
  state: DashboardState,
  { width, height }: { readonly width: number; readonly height: number },
): { title: string; remarks: string[]; lines: Line[]; tag: string | undefined } {
  const problems = problemsOf(state);
  const linesOf = (count: number) => findingLines(state, width, problems.slice(0, count));
  const fitting = problems.filter((_, at) => linesOf(at + 1).length <= height).length;
  const shown = Math.max(fitting, 1);
  const more = shown < problems.length ? `${problems.length - shown} more` : 'more';
  return {
    title: 'Findings',
    remarks: state.connection.type === 'stale' ? [] : [durationText(state)],
    lines: linesOf(shown).slice(0, height),
    tag: fitting < problems.length ? `${more}: run doctor in the console` : undefined,
  };
}

/** Formats how long the worst problem has lasted, which is a lower bound unless the dashboard saw it begin. */
function durationText(state: DashboardState): string {
  const atMs = shownAtMs(state);
  const { code, severity, subjects } = shownCluster(state)?.findings[0] ?? {};
  const past = state.recordings.filter((one) => one.atMs <= atMs);
  const before = past.findLastIndex(
    ({ findings }) =>
      !findings.some((one) => one.code === code && `${one.subjects}` === `${subjects}`),
  );
  const first = past[before + 1];
  // A node or leader fails some time before that is detected.
  const { condition } = first?.nodes.find(({ id }) => subjects?.includes(id)) ?? {};
  const nodeAtMs = condition?.type === 'lost' ? condition.heardAtMs : undefined;
  const sinceMs =
    (code === 'no-leader' ? first?.leaderContactAtMs : nodeAtMs) ?? first?.atMs ?? atMs;
  return `${severity} for ${before < 0 ? 'at least ' : ''}${formatAge(atMs - sinceMs)}`;
}
