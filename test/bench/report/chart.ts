import type { SystemName } from '../load/plan.ts';
import type { CellResult, Results } from '../measure/results.ts';
import { countText, titleOf } from './words.ts';

const colours = new Map<SystemName, string>([
  ['mokv', '#1f6feb'],
  ['etcd', '#d97706'],
  ['NATS', '#1a7f37'],
  ['Redis', '#8c959f'],
]);
const panel = { width: 420, height: 200, gap: 30, left: 60, top: 30, bottom: 20 };
const columns = 2;
const legendHeight = 40;

/** Renders throughput as an SVG bar chart, with one panel per Set or Get row. */
export function chartOf({ cells }: Results): string {
  const shown = cells.filter(({ scenario }) => scenario === 'set' || scenario === 'get');
  const panels = [...Map.groupBy(shown, titleOf)];
  const width = columns * (panel.width + panel.gap) + panel.gap;
  const rows = Math.ceil(panels.length / columns);
  const height = legendHeight + rows * (panel.height + panel.gap);
  const body = panels.map(([title, group], at) => {
    const x = panel.gap + (at % columns) * (panel.width + panel.gap);
    const y = legendHeight + Math.floor(at / columns) * (panel.height + panel.gap);
    return `<g transform="translate(${x} ${y})">${panelOf(title, group)}</g>`;
  });
  const style = 'font-family="sans-serif" font-size="11" fill="#57606a"';
  const size = `width="${width}" height="${height}" viewBox="0 0 ${width} ${height}"`;
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" ${size} ${style}>`,
    '<title>Operations per second: mokv compared with other systems</title>',
    '<rect width="100%" height="100%" fill="#ffffff"/>',
    legendOf(shown),
    ...body,
    '</svg>\n',
  ].join('\n');
}

function legendOf(cells: readonly CellResult[]): string {
  const systems = [...new Set(cells.flatMap(ratesOf).map(({ system }) => system))];
  const entries = systems.map((system, at) => {
    const x = panel.gap + panel.left + at * 110;
    return `${bar({ x, y: 14, width: 12, height: 12, system })}<text x="${x + 18}" y="24">${system}</text>`;
  });
  return entries.join('');
}

function panelOf(title: string, cells: readonly CellResult[]): string {
  const top = niceCeiling(Math.max(1, ...cells.flatMap(ratesOf).map(({ rate }) => rate)));
  const plotHeight = panel.height - panel.top - panel.bottom;
  const plotWidth = panel.width - panel.left;
  const clusterWidth = plotWidth / cells.length;
  const yOf = (rate: number): number => panel.top + plotHeight * (1 - rate / top);
  const lines = [0, top / 2, top].map((rate) => {
    const y = yOf(rate);
    const label = `<text x="${panel.left - 6}" y="${y + 4}" text-anchor="end">${countText(rate)}</text>`;
    return `<path d="M${panel.left} ${y}H${panel.width}" stroke="#d0d7de"/>${label}`;
  });
  const bars = cells.map((cell, at) => {
    const cluster = ratesOf(cell);
    const left = panel.left + at * clusterWidth;
    const width = (clusterWidth * 0.8) / cluster.length;
    const drawn = cluster.map(({ system, rate }, position) => {
      const x = left + clusterWidth * 0.1 + position * width;
      return bar({ x, y: yOf(rate), width: width - 1, height: (plotHeight * rate) / top, system });
    });
    const label = `<text x="${left + clusterWidth / 2}" y="${panel.height - 4}" text-anchor="middle">${cell.inFlight} in flight</text>`;
    return drawn.join('') + label;
  });
  const heading = `<text x="${panel.left}" y="16" font-weight="bold" fill="#1f2328">${title}: operations/s</text>`;
  return [heading, ...lines, ...bars].join('');
}

function ratesOf({ systems }: CellResult): { system: SystemName; rate: number }[] {
  return [...colours.keys()].flatMap((system) => {
    const rate = systems[system]?.operationsPerSecond;
    return rate === undefined ? [] : [{ system, rate }];
  });
}

interface Bar {
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
  readonly system: SystemName;
}

function bar({ x, y, width, height, system }: Bar): string {
  const [left, top, w, h] = [x, y, width, height].map((value) => value.toFixed(1));
  return `<rect x="${left}" y="${top}" width="${w}" height="${h}" fill="${colours.get(system)}"/>`;
}

/** Rounds up to 1, 2 or 5 times a power of ten. */
function niceCeiling(value: number): number {
  const power = 10 ** Math.floor(Math.log10(value));
  return ([1, 2, 5, 10].find((factor) => factor * power >= value) ?? 10) * power;
}
