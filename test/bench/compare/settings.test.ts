import { expect, it } from 'vitest';
import { parseSettings } from './settings.ts';

it('compares Set, Get, pipelined sets and lone sets by default', () => {
  expect(parseSettings(['HEAD~1'])).toMatchObject({
    revision: 'HEAD~1',
    loads: [
      { scenario: 'set', inFlight: 128 },
      { scenario: 'get', inFlight: 128 },
      { scenario: 'pipeline', inFlight: 16 },
      { scenario: 'set', inFlight: 1 },
    ],
  });
});

it('selects loads, and lets --rounds override --quick', () => {
  expect(parseSettings(['--only=range', 'main', '--quick', '--rounds=3'])).toMatchObject({
    rounds: 3,
    loads: [{ scenario: 'range' }],
  });
});

it('needs no commit for --help', () => {
  expect(parseSettings(['--help'])).toBeUndefined();
});

it.each([
  [[], 'missing argument: COMMIT'],
  [['HEAD', '5'], 'unexpected argument "5"'],
  [['HEAD', '--rounds=0'], '--rounds'],
  [['HEAD', '--clusters=0'], '--clusters'],
  [['HEAD', '--only=gets'], '"gets"'],
  [['HEAD', '--only='], '--only'],
])('rejects %j', (args, message) => {
  expect(() => parseSettings(args)).toThrow(message);
});
