import type { ChalkInstance, ColorSupportLevel } from 'chalk';
import type { OutputOptions, OutputStream } from '../command-context.ts';
import type { Environment } from '../environment.ts';

type ColorVariables = Pick<
  Environment,
  'noColor' | 'mokvNoColor' | 'forceColor' | 'term' | 'colorTerm'
>;

/** Picks the color level. Precedence: --color, MOKV_NO_COLOR and NO_COLOR, CLICOLOR_FORCE, then the terminal. */
export function colorLevel(
  { color = 'auto' }: OutputOptions,
  environment: ColorVariables,
  { isTTY }: OutputStream,
): ColorSupportLevel {
  const { noColor, mokvNoColor, forceColor, term } = environment;
  if (color === 'never') return 0;
  if (color === 'always') return depthOf(environment);
  if (noColor !== undefined || mokvNoColor !== undefined) return 0;
  if (forceColor !== undefined && forceColor !== '0') return depthOf(environment);
  return isTTY && term !== 'dumb' ? depthOf(environment) : 0;
}

/** Returns a chalk instance with a fixed level, because chalk's own detection ignores NO_COLOR. */
export async function loadChalk(level: ColorSupportLevel): Promise<ChalkInstance> {
  const { Chalk } = await import('chalk');
  return new Chalk({ level });
}

function depthOf({ term, colorTerm }: ColorVariables): ColorSupportLevel {
  if (colorTerm === 'truecolor' || colorTerm === '24bit') return 3;
  return term?.endsWith('256color') ? 2 : 1;
}
