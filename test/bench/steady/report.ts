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
    'While one client runs the operation, a probe sends sequential sets and gets to the leader. ' +
      'Latency is recorded until the nodes are idle again. ' +
      'Backups include an fsync and SHA-256 verification. Restores include verifying the file. ' +
      `"Without disk" is the maximum latency excluding disk stalls of ${longMs} ms or more. ` +
      '"Longest turn" is the max event loop delay on any node, including time spent waiting for a core. ' +
      'CPU is per node, and memory is the maximum across nodes after the operation.',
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
  const memory = (after: string) => cells(`resident bytes per key after the ${after}`, perKey, 0);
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
