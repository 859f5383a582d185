import { MokvError } from '../../shared/errors.ts';
import { type ConfigKeyName, configKeys } from './config-keys.ts';
import { lineOf } from './config-source.ts';
import type { LoadedConfig } from './load-config.ts';

/**
 * Returns a function that throws a refusal again, with the line of the configuration file in front. Of several keys it
 * blames the one whose value the message names first. For a file in cert-dir that no key names, it blames cert-dir.
 */
export function blame(
  { values, sources }: Pick<LoadedConfig, 'values' | 'sources'>,
  keys: readonly ConfigKeyName[],
): (error: unknown) => never {
  return (error) => {
    if (!(error instanceof MokvError)) throw error;
    const { code, message, hint, cause } = error;
    const placeOf = (key: ConfigKeyName): number => {
      const at = message.indexOf(String(values[key]));
      return at === -1 ? message.length : at;
    };
    const [named] = keys.toSorted((a, b) => placeOf(a) - placeOf(b));
    if (named === undefined) throw error;
    const isInCertDir =
      sources[named].type === 'default' && typeof configKeys[named].default === 'object';
    const key = isInCertDir ? 'cert-dir' : named;
    const line = lineOf(sources, [key]);
    if (line === '') throw error;
    const text = message.startsWith(`${key}: `) ? message : `${key}: ${message}`;
    throw new MokvError(code, `${line}${text}`, { hint, cause });
  };
}
