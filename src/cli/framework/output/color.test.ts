import { expect, it } from 'vitest';
import { commandContext } from '../../../../test/support/cli/command-run.ts';
import type { OutputOptions } from '../command-context.ts';
import type { Environment } from '../environment.ts';
import { colorLevel, loadChalk } from './color.ts';

interface Place extends Partial<Environment> {
  readonly isTerminal: boolean;
}

it.each<[string, OutputOptions, Place, number]>([
  ['a terminal', {}, { isTerminal: true }, 1],
  ['a 256-color terminal', {}, { isTerminal: true, term: 'xterm-256color' }, 2],
  ['a truecolor terminal', {}, { isTerminal: true, colorTerm: 'truecolor' }, 3],
  ['a pipe', {}, { isTerminal: false, colorTerm: 'truecolor' }, 0],
  ['a dumb terminal', {}, { isTerminal: true, term: 'dumb' }, 0],
  ['NO_COLOR', {}, { isTerminal: true, noColor: '1' }, 0],
  ['MOKV_NO_COLOR', {}, { isTerminal: true, mokvNoColor: '1' }, 0],
  ['NO_COLOR with CLICOLOR_FORCE', {}, { isTerminal: true, noColor: '1', forceColor: '1' }, 0],
  ['CLICOLOR_FORCE on a pipe', {}, { isTerminal: false, forceColor: '1' }, 1],
  ['CLICOLOR_FORCE=0 on a pipe', {}, { isTerminal: false, forceColor: '0' }, 0],
  ['--color always with NO_COLOR', { color: 'always' }, { isTerminal: false, noColor: '1' }, 1],
  [
    '--color never with CLICOLOR_FORCE',
    { color: 'never' },
    { isTerminal: true, forceColor: '1' },
    0,
  ],
  ['--color auto', { color: 'auto' }, { isTerminal: true }, 1],
])('%s', async (_what, options, { isTerminal, ...environment }, level) => {
  const context = commandContext([], { environment, isTerminal });
  const found = colorLevel(options, context.environment, context.stdout);
  expect(found).toBe(level);
  expect((await loadChalk(found)).bold('x')).toBe(level === 0 ? 'x' : '\x1b[1mx\x1b[22m');
});
