import type { Secrets } from '../../shared/guards/secrets.ts';
import { count } from '../../shared/text/quantity.ts';
import type { CommandReport, PlannedValues } from '../../terminal/command-shell.ts';
import { type Line, plain } from '../../terminal/styled-text.ts';
import { valueDiff } from '../../terminal/value-diff.ts';
import { type Sealed, sealLines } from '../lists/sealed.ts';

/** Larger plans are listed without values, and only in part. */
const limits = { diffKeysMax: 50, keysMax: 1000, linesMax: 2000 } as const;

/** Formats what a dry run reported: its problems, and then its plan or result. */
export function previewLines(
  reports: readonly CommandReport[],
  showsValues: boolean,
): Sealed<readonly Line[]> {
  const problems = reports.flatMap((report) => {
    if (report.type === 'error') return [plain(report.message, 'bad')];
    if (report.type === 'remainder')
      return [plain('The same command also changed other keys.', 'warning')];
    return report.type === 'warning' ? [plain(report.message, 'warning')] : [];
  });
  const changes = reports.flatMap((report) => (report.type === 'plan' ? report.changes : []));
  const hasDiffs = showsValues && changes.length <= limits.diffKeysMax;
  return sealLines(hasDiffs ? changes.map(({ key }) => key) : [], (secrets) => {
    const details = reports.flatMap((report) => {
      if (report.type === 'plan') return planLines(report.changes, hasDiffs ? secrets : undefined);
      return report.type === 'result' ? report.lines.map((text) => plain(text)) : [];
    });
    return [...problems, ...details];
  });
}

/** Without `secrets`, lists no values. */
function planLines(
  changes: readonly PlannedValues[],
  secrets: Secrets | undefined,
): readonly Line[] {
  const lines: Line[] = [];
  for (const [at, { key, before, after }] of changes.entries()) {
    if (at >= limits.keysMax)
      return [...lines, plain(`and ${count(changes.length - at, 'more key')}`, 'dim')];
    const action = after === undefined ? 'delete' : before === undefined ? 'create' : 'update';
    lines.push([...plain(key, 'name'), ...plain(`  ${action}`, 'dim')]);
    if (secrets && lines.length < limits.linesMax)
      lines.push(...valueDiff(...secrets.maskChange(key, before, after)));
  }
  return lines;
}
