import type { SystemName } from '../load/plan.ts';
import {
  bareCallTitle,
  type CellResult,
  type CommandResult,
  type IdleResult,
  type Results,
  type Summary,
} from '../measure/results.ts';
import { countText, table, titleOf } from './words.ts';

const compared = ['mokv', 'etcd', 'NATS', 'Redis'] as const;

export function markdownOf(results: Results): string {
  const { machine, rounds, measuredMs, systems, cells, commands, idle } = results;
  const remarks = [...results.remarks, ...cells.flatMap(failuresOf)];
  const sections = [
    '# Results',
    `${machine}. All nodes and the client share these cores and one disk. Keys are 23 B and values are 128 B unless ` +
      `noted. Results are medians of ${rounds} rounds of ${measuredMs / 1000} s, alternating between the systems.`,
    systems.map(({ name, description }) => `- **${name}**: ${description}`).join('\n'),
    ...ratioSection(cells),
    ...floorSection(cells),
    ...pipelineSection(cells),
    ...commandSection(commands),
    ...idleSection(idle),
    ...loadSection(cells),
    ...(remarks.length === 0
      ? []
      : ['## Remarks', remarks.map((remark) => `- ${remark}`).join('\n')]),
  ];
  return `${sections.join('\n\n')}\n`;
}

function ratioSection(cells: readonly CellResult[]): string[] {
  if (cells.length === 0) return [];
  const columns = [...new Set(cells.map(({ inFlight }) => inFlight))].sort((a, b) => a - b);
  const tableOf = (figure: 'operationsPerSecond' | 'p99Ms'): string => {
    const rows = [...Map.groupBy(cells, titleOf)].map(([title, row]) => [
      title,
      ...columns.map((column) => {
        const cell = row.find(({ inFlight }) => inFlight === column);
        if (cell === undefined) return '';
        const { mokv, etcd } = cell.systems;
        if (mokv === undefined || etcd === undefined) return 'not measured';
        const ratio = (mokv[figure] / etcd[figure]).toFixed(2);
        return mokv.failures + etcd.failures === 0 ? ratio : `${ratio}, with failures`;
      }),
    ]);
    return table(['in flight', ...columns.map(String)], rows);
  };
  return [
    '## Comparison with etcd',
    "mokv's throughput relative to etcd's (higher is better). Gets are linearizable.",
    tableOf('operationsPerSecond'),
    "mokv's p99 latency relative to etcd's (lower is better).",
    tableOf('p99Ms'),
  ];
}

function floorSection(cells: readonly CellResult[]): string[] {
  const systems = cells.find((cell) => 'floor' in cell.systems)?.systems ?? {};
  const { floor } = systems;
  if (floor === undefined) return [];
  const rows = Object.entries(systems).map(([name, { p50Ms, p99Ms }]) => [
    name,
    ...[p50Ms, p99Ms].map((ms) => countText(ms * 1000)),
    (p50Ms / floor.p50Ms).toFixed(2),
  ]);
  return [
    '## One Set at a time on one node',
    table(['system', 'p50 µs', 'p99 µs', "p50 to the floor's"], rows),
  ];
}

function pipelineSection(cells: readonly CellResult[]): string[] {
  const rows = cells
    .filter(({ scenario }) => scenario === 'pipeline')
    .flatMap((cell) =>
      Object.entries(cell.systems).map(([name, summary]) => {
        const leader = summary.leaderCpuMicrosPerOperation;
        const follower = (summary.serverCpuMicrosPerOperation - leader) / (cell.nodes - 1);
        return [titleOf(cell), name, shortText(leader), shortText(follower)];
      }),
    );
  if (rows.length === 0) return [];
  return [
    '## CPU per pipelined set',
    table(['load', 'system', 'µs on the leader', 'µs on a follower'], rows, 2),
  ];
}

function idleSection(idle: readonly IdleResult[]): string[] {
  if (idle.length === 0) return [];
  const rows = idle.map(({ title, coreShare, residentBytes, anonymousBytes }) => [
    title,
    (coreShare * 100).toFixed(1),
    ...[residentBytes, anonymousBytes].map((bytes) => countText(bytes / 2 ** 20)),
  ]);
  return [
    '## An idle node',
    'Averages per node in an empty cluster. Private memory is resident memory excluding file-backed pages, ' +
      'such as the executable, which are shared and reclaimable.',
    table(['system', '% of a core', 'resident MiB', 'private MiB'], rows),
  ];
}

function commandSection(commands: readonly CommandResult[]): string[] {
  const bare = commands.find(({ command }) => command === bareCallTitle) ?? commands[0];
  if (bare === undefined) return [];
  const rows = commands.map(({ command, medianMs, cpuMs }) => [
    `\`${command}\``,
    countText(medianMs),
    countText(cpuMs),
    (medianMs / bare.medianMs).toFixed(2),
  ]);
  const header = ['command', 'ms', 'CPU ms', `to \`${bare.command}\``];
  return [
    '## CLI run time with TLS',
    '`CALL` is one bare call to mokv with `node:http2`.',
    table(header, rows),
  ];
}

function loadSection(cells: readonly CellResult[]): string[] {
  if (cells.length === 0) return [];
  const names = compared.filter((name) => cells.some(({ systems }) => name in systems));
  const rows = cells.map((cell) => [
    titleOf(cell),
    `${cell.inFlight}`,
    ...names.map((name) => rateText(cell.systems[name])),
    ratioRange(cell),
    cpuText(cell, names, 'server'),
    cpuText(cell, names, 'client'),
  ]);
  return [
    '## All loads',
    'Operations per second, with p99 latency in ms in parentheses. The ratio is mokv / etcd in the worst and best rounds. ' +
      `CPU is in µs per operation, for all nodes combined and for the client, in the order ${names.join(' / ')}.`,
    table(['load', 'in flight', ...names, 'ratio', 'CPU of nodes', 'CPU of client'], rows),
  ];
}

function rateText(summary: Summary | undefined): string {
  return summary ? `${countText(summary.operationsPerSecond)} (${shortText(summary.p99Ms)})` : '';
}

function ratioRange({ systems: { mokv, etcd } }: CellResult): string {
  if (mokv === undefined || etcd === undefined) return '';
  const ratios = mokv.rates.map((rate, round) => rate / (etcd.rates[round] ?? Number.NaN));
  return `${Math.min(...ratios).toFixed(1)}–${Math.max(...ratios).toFixed(1)}`;
}

function cpuText(
  { systems }: CellResult,
  names: readonly SystemName[],
  side: 'server' | 'client',
): string {
  const micros = names.map((name) => systems[name]?.[`${side}CpuMicrosPerOperation`]);
  const shown = micros.slice(0, micros.findLastIndex((value) => value !== undefined) + 1);
  return shown.map((value) => (value === undefined ? '-' : shortText(value))).join(' / ');
}

function shortText(value: number): string {
  if (!Number.isFinite(value)) return '-';
  return value < 9.95 ? value.toFixed(1) : countText(value);
}

function failuresOf(cell: CellResult): string[] {
  return Object.entries(cell.systems)
    .filter(([, { failures }]) => failures > 0)
    .map(
      ([name, { failures }]) =>
        `${countText(failures)} operations of ${name} failed (${titleOf(cell)}, ${cell.inFlight} in flight)`,
    );
}
