import { MokvError } from '../../shared/errors.ts';
import { isMissingFile, missingPathOf, shownSecretPath } from '../../shared/files/file-error.ts';
import { type ConfigKeyName, configKeys } from './config-keys.ts';
import { formatLinePrefix } from './config-source.ts';
import type { LoadedConfig } from './load-config.ts';

/**
 * Returns an error handler that prefixes the message with the config file line of the offending setting, and rethrows.
 * If `keys` lists several settings, it picks the one whose value appears first in the message. Errors about default
 * files under cert-dir are attributed to cert-dir.
 */
export function withConfigSource(
  { values, sources }: Pick<LoadedConfig, 'values' | 'sources'>,
  keys: readonly ConfigKeyName[],
): (error: unknown) => never {
  return (error) => {
    if (!(error instanceof MokvError)) throw error;
    const { code, message, hint, cause } = error;
    const shown = isMissingFile(error) ? shownSecretPath : String;
    const positionInMessage = (key: ConfigKeyName): number => {
      const at = message.indexOf(shown(String(values[key])));
      return at === -1 ? message.length : at;
    };
    const [named] = keys.toSorted((a, b) => positionInMessage(a) - positionInMessage(b));
    if (named === undefined) throw error;
    const isInCertDir =
      sources[named].type === 'default' && typeof configKeys[named].default === 'object';
    const key = isInCertDir ? 'cert-dir' : named;
    const line = formatLinePrefix(sources, [key]);
    // If the file's name is omitted, only the setting tells which file is meant.
    const given = String(values[named]);
    const isOmitted = shown(given) !== given && missingPathOf(error) === shown(given);
    if (line === '' && !isOmitted) throw error;
    const text = message.startsWith(`${key}: `) ? message : `${key}: ${message}`;
    throw new MokvError(code, `${line}${text}`, { hint, cause });
  };
}
