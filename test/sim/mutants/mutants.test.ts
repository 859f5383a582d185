import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { mutants } from './mutants.ts';

const root = new URL('../../../', import.meta.url);

it('matches each mutant to exactly one place in the source', () => {
  const misplaced = mutants.flatMap(({ name, patches }) =>
    patches
      .filter(({ file, find }) => countIn(readFileSync(new URL(file, root), 'utf8'), find) !== 1)
      .map(({ file, find }) => ({ name, file, find })),
  );
  expect(misplaced).toEqual([]);
});

function countIn(text: string, part: string): number {
  return text.split(part).length - 1;
}
