import { MokvError } from '../../shared/errors.ts';
import { type ConfigKeyName, configKeys } from './config-keys.ts';
import { lineOf } from './config-source.ts';
import type { LoadedConfig } from './load-config.ts';

/**
 * Returns an error handler that rethrows with the config file location prepended. Given several settings, it blames the
 * one whose value appears first in the message. A default file under cert-dir is blamed on cert-dir.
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
