import type { IBufferCell, Terminal } from '@xterm/headless';

/** Sizes in pixels. */
const cell = { width: 8, height: 17, font: 13.3, baseline: 13 } as const;
const margin = 12;

const background = '#16181d';
const foreground = '#d7dae0';
/** The eight basic ANSI colors, which also stand in for their bright variants. */
const palette = [
  '#3b4048',
  '#ef6b73',
  '#8fd18b',
  '#e5c07b',
  '#61afef',
  '#d292f0',
  '#56c8d8',
  foreground,
];

/** The directions in which each box-drawing character extends: left, right, up, down. */
const arms: Readonly<Record<string, string>> = {
  '─': 'lr',
  '│': 'ud',
  '╭': 'rd',
  '╮': 'ld',
  '╰': 'ru',
  '╯': 'lu',
  '━': 'lr',
  '┃': 'ud',
  '┏': 'rd',
  '┓': 'ld',
  '┗': 'ru',
  '┛': 'lu',
};
const bars = '▁▂▃▄▅▆▇█';

interface Run {
  readonly column: number;
  readonly first: IBufferCell;
  text: string;
}

/** Renders a terminal screen as SVG. Borders and bars are drawn as shapes, because font glyphs leave gaps. */
export function renderSvg(screen: Terminal): string {
  const { rows } = screen;
  const shapes = Array.from({ length: rows }, (_, row) =>
    splitIntoRuns(screen, row)
      .map((run) => renderRun(run, row))
      .join(''),
  );
  const [width, height] = [screen.cols * cell.width + 2 * margin, rows * cell.height + 2 * margin];
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${width} ${height}" width="${width}" role="img">`,
    '<title>mokv top</title>',
    `<rect width="${width}" height="${height}" rx="6" fill="${background}"/>`,
    `<g transform="translate(${margin} ${margin})" font-size="${cell.font}" font-family="Menlo, Consolas, 'DejaVu Sans Mono', monospace">`,
    ...shapes,
    '</g></svg>\n',
  ].join('\n');
}

/** Groups adjacent cells of the same style and kind into runs. */
function splitIntoRuns(screen: Terminal, row: number): readonly Run[] {
  const runs: Run[] = [];
  const styleOf = (one: IBufferCell): string => {
    const text = one.getChars() || ' ';
    const kind = text in arms || text === ' ' ? text : bars.includes(text) ? 'bar' : 'text';
    return [colorOf(one), one.isBold(), one.isDim(), one.isInverse(), kind].join();
  };
  for (let column = 0; column < screen.cols; column += 1) {
    const next = screen.buffer.active.getLine(row)?.getCell(column);
    const last = runs.at(-1);
    if (next === undefined) break;
    if (last !== undefined && styleOf(last.first) === styleOf(next) && arms[last.text] !== 'ud')
      last.text += next.getChars() || ' ';
    else runs.push({ column, first: next, text: next.getChars() || ' ' });
  }
  return runs;
}

function colorOf(one: IBufferCell): string {
  return (one.isFgPalette() && palette[one.getFgColor() % 8]) || foreground;
}

function renderRun({ column, first, text }: Run, row: number): string {
  const [x, y, width] = [column * cell.width, row * cell.height, text.length * cell.width];
  const color = colorOf(first);
  const faint = first.isDim() ? ' opacity=".55"' : '';
  const sides = arms[first.getChars()];
  if (sides !== undefined) {
    const ends = { l: `H${x}`, r: `H${x + width}`, u: `V${y}`, d: `V${y + cell.height}` };
    const lines = Object.entries(ends).filter(([side]) => sides.includes(side));
    const path = lines.map(([, end]) => `M${x + width / 2} ${y + cell.height / 2}${end}`).join('');
    const thick = /[━┃┏┓┗┛]/.test(text) ? ' stroke-width="2" stroke-linecap="square"' : '';
    return `<path d="${path}" stroke="${color}"${thick}${faint}/>`;
  }
  if (bars.includes(text.charAt(0))) {
    const steps = [...text].map(
      (bar) => `V${y + (cell.height * (7 - bars.indexOf(bar))) / 8}h${cell.width}`,
    );
    return `<path d="M${x} ${y + cell.height}${steps.join('')}V${y + cell.height}z" fill="${color}"${faint} shape-rendering="crispEdges"/>`;
  }
  const backdrop = first.isInverse()
    ? `<rect x="${x}" y="${y}" width="${width}" height="${cell.height}" fill="${color}" shape-rendering="crispEdges"/>`
    : '';
  if (text.trim() === '') return backdrop;
  const escaped = text.replaceAll('&', '&amp;').replaceAll('<', '&lt;');
  const style = `fill="${first.isInverse() ? background : color}"${first.isBold() ? ' font-weight="bold"' : ''}${faint}`;
  return `${backdrop}<text x="${x}" y="${y + cell.baseline}" textLength="${width}" ${style}>${escaped}</text>`;
}
