import { longMs } from '../load/meter.ts';
import type { Results } from '../measure/results.ts';
import { countText, table } from '../report/words.ts';
import type { Row } from './measure-steadiness.ts';
import { type Store, titles, valueBytes } from './operation.ts';

export interface Steadiness extends Pick<Store, 'keys'> {
  readonly machine: string;
  readonly systems: Results['systems'];
  readonly remarks: readonly string[];
  readonly nodes: number;
  readonly rows: readonly Row[];
}

export function markdownOf(results: Steadiness): string {
  const { machine, systems, nodes, keys, rows } = results;
  const byOperation = [...Map.groupBy(rows, ({ operation }) => operation).values()].flat();
  const waits = byOperation.filter(({ operation }) => operation !== 'restart');
  const remarks = rows.flatMap(({ system, operation, many, remarks: said }) =>
    said.map((remark) => `${system}, ${titles[operation]({ keys, many })}: ${remark}`),
  );
  const sections = [
    `# ${nodes === 1 ? 'One node' : `${nodes} nodes`} with ${countText(keys)} keys`,
    `${machine}. Keys of 23 B, values of ${valueBytes} B, TLS.`,
    systems.map(({ name, description }) => `- **${name}**: ${description}`).join('\n'),
    'While one client does the operation, another one sets and gets a key at the leader, one call at a time. ' +
      'Its waits count until the nodes are quiet again. ' +
      'A backup ends with a synced file whose SHA-256 the client has checked. A restore begins with a check of the whole file. ' +
      `"Without disk" is the longest wait without the time in which the disk held a bare writer beside the nodes for ${longMs} ms or more. ` +
      'The longest turn is that of the event loop of any node. While the cores are busy, it includes waiting for one. ' +
      'CPU is that of one node, memory that of the largest one afterwards.',
    table(
      [
        'operation',
        'system',
        'p99 ms',
        'longest ms',
        'without disk ms',
        'longest turn ms',
        'cores busy %',
        'took s',
        'CPU s',
        'resident MB',
      ],
      waits.map((row) => waitCells(row, results)),
      2,
    ),
    table(
      ['figure', 'system', 'measured'],
      byOperation.flatMap((row) => figureCells(row, results)),
      2,
    ),
    [...results.remarks, ...remarks].map((remark) => `- ${remark}`).join('\n'),
  ];
  return `${sections.filter((section) => section !== '').join('\n\n')}\n`;
}

export function waitCells(row: Row, { keys }: Pick<Store, 'keys'>): string[] {
  const { operation, system, waits, longestTurnMs, busy, seconds, cpuSeconds, residentBytes } = row;
  return [
    titles[operation]({ ...row, keys }),
    system,
    waits?.p99.toFixed(1) ?? '',
    waits === undefined ? '' : countText(waits.longest),
    row.longestWithoutDiskMs === undefined ? '' : countText(row.longestWithoutDiskMs),
    ...[longestTurnMs, busy && 100 * busy].map((figure) => figure?.toFixed(0) ?? ''),
    ...[seconds, cpuSeconds].map((time) => time?.toFixed(1) ?? ''),
    residentBytes === undefined ? '' : countText(residentBytes / 1e6),
  ];
}

function figureCells(row: Row, { keys, nodes }: Steadiness): string[][] {
  const { operation, system, seconds, cpuSeconds, residentBytes } = row;
  const cells = (figure: string, measured: number | undefined, digits: number) =>
    measured === undefined ? [] : [[figure, system, measured.toFixed(digits)]];
  const perKey = residentBytes && residentBytes / keys;
  const memory = (after: string) =>
    cells(`bytes of the whole process for a key, after the ${after}`, perKey, 0);
  if (operation === 'idle') return memory('import');
  if (operation !== 'restart') return [];
  const restart = nodes === 1 ? 'restart' : `restart of ${nodes} nodes at once`;
  const alone = 'restart of a follower, seconds until it answers a linearizable read';
  return [
    ...cells(alone, row.followerSeconds, 1),
    ...cells(`${restart}, seconds until a linearizable read`, seconds, 1),
    ...cells('restart, CPU seconds of a node', cpuSeconds, 1),
    ...memory('restart'),
  ];
}
