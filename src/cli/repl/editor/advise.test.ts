import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { commandContext } from '../../../../test/support/cli/command-run.ts';
import { adviseLine } from './advise.ts';

/** Returns each highlighted part as `tone:text`. */
async function highlighted(line: string): Promise<string> {
  const { marks } = await adviseLine(commandContext([]), line);
  const last = marks.filter(
    ({ start }, at) => marks.findLastIndex((one) => one.start === start) === at,
  );
  return last
    .filter(({ tone }) => tone !== 'normal')
    .toSorted((a, b) => a.start - b.start)
    .map(({ start, end, tone }) => `${tone}:${line.slice(start, end)}`)
    .join(' ');
}

it.each([
  ['set a "b c" --ttl 5s', 'strong:set name:a quoted:"b c" flag:--ttl'],
  ['SET --ttl 5s a -5', 'strong:SET flag:--ttl name:a'],
  ['set -- -q -q', 'strong:set name:-q'],
  ['delete a b --prefix c/', 'strong:delete name:a name:b flag:--prefix name:c/'],
  ['member remove n1', 'strong:member strong:remove'],
  ['3 mokv -j get a', 'flag:-j strong:get name:a'],
  ['get a # why\nget b', 'strong:get name:a dim:# why\n strong:get name:b'],
  ['get a | grep #', 'strong:get name:a'],
  ['SETEX k 1 v; .mode json; multi', 'strong:SETEX strong:.mode strong:multi'],
  ['ge', ''],
  ['ge ', 'bad:ge'],
  ['frob; get a', 'bad:frob strong:get name:a'],
  ["set k '{", "strong:set name:k warning:'{"],
])('highlights %j', async (line, expected) => {
  expect(await highlighted(line)).toBe(expected);
});

it.each([
  ['set k ', '[value]'],
  ['frob x', '  (unknown command "frob")'],
  ['set k "a', '  (no closing ")'],
])('shows the hint for %j', async (line, hint) => {
  expect(await adviseLine(commandContext([]), line)).toMatchObject({ hint });
});

it('highlights only the text, whatever is typed', async () => {
  const words = [
    'get',
    'set',
    'member',
    'list',
    'help',
    '-j',
    '--prefix',
    '-o',
    '--',
    '3',
    'SETEX',
  ];
  const piece = fc.constantFrom(
    ...words.map((word) => `${word} `),
    ...'"\'\\;|#\n. -値',
    '__proto__',
  );
  await fc.assert(
    fc.property(fc.array(piece, { maxLength: 12 }), async (pieces) => {
      const line = pieces.join('');
      const { marks } = await adviseLine(commandContext([]), line);
      expect(marks.filter(({ start, end }) => start >= end || end > line.length)).toEqual([]);
    }),
  );
});
