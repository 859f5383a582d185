import { expect, it } from 'vitest';
import { formatTable } from './format-table.ts';

it('aligns wide characters and colors, without trailing spaces', () => {
  const red = '\x1b[31mred\x1b[39m';
  const rows = [
    ['日本', 'x'],
    [red, 'y'],
    ['😀', ''],
  ];
  expect(formatTable(['A', 'B'], rows)).toBe(`A     B\n日本  x\n${red}   y\n😀\n`);
});

it('formats more rows than a call can have arguments', () => {
  const rows = Array.from({ length: 200_000 }, () => ['a', 'b']);
  expect(formatTable(['A', 'B'], rows)).toBe(`A  B\n${'a  b\n'.repeat(rows.length)}`);
});
