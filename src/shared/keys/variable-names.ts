import { MokvError } from '../errors.ts';
import { listSome } from '../text/quantity.ts';
import { quoted } from '../text/quoted.ts';

const limits = { namesShown: 5 } as const;

export const keepNamesHint = 'use --keep-names to preserve the original names';

/**
 * Converts a relative key to an environment variable name: `db/host`, `db.host` and `db-host` all become `DB_HOST`.
 * Returns undefined if the result isn't a valid shell variable name.
 */
export function variableName(relativeKey: string): string | undefined {
  if (!/^[A-Za-z_/.-][\w/.-]*$/.test(relativeKey)) return undefined;
  return relativeKey.replaceAll(/[/.-]/g, '_').toUpperCase();
}

/**
 * Converts a relative key to a variable name, replacing only `/` with `_`. Accepts any name that is valid in .env and
 * Compose files.
 */
export function verbatimName(relativeKey: string): string | undefined {
  return /^[\p{L}\w./[\]-]+$/u.test(relativeKey) ? relativeKey.replaceAll('/', '_') : undefined;
}

/**
 * Returns a notice listing variables that uppercasing is likely to break, if any: mixed-case names, and proxy settings,
 * which curl reads only in lowercase.
 */
export function describeRenamed(
  named: ReadonlyMap<string, { readonly key: string }>,
): string | undefined {
  const renamed = [...named].flatMap(([name, { key }]) => {
    const spelled = key.slice(-name.length);
    const isMixed = /[a-z]/.test(spelled) && /[A-Z]/.test(spelled);
    const isProxy = /^(https?|all|no|ftp)_proxy$/.test(spelled);
    return spelled !== name && (isMixed || isProxy) ? [`${spelled} -> ${name}`] : [];
  });
  if (renamed.length === 0) return undefined;
  return `names converted to uppercase: ${listSome(renamed, limits.namesShown)}`;
}

/**
 * Indexes the items under `prefix` by variable name. Throws INVALID_ARGUMENT if a key has no valid name or two keys map
 * to the same name.
 */
export function byVariableName<Item extends { readonly key: string }>(
  items: Iterable<Item>,
  prefix: string,
  nameOf: (relativeKey: string) => string | undefined = variableName,
): Map<string, Item> {
  const named = new Map<string, Item>();
  for (const item of items) {
    const name = nameOf(item.key.slice(prefix.length));
    if (name === undefined) {
      throw new MokvError(
        'INVALID_ARGUMENT',
        `cannot convert key ${quoted(item.key)} to a variable name`,
        {
          hint: 'the part after the prefix may contain only A-Z, a-z, 0-9 and _ / . -, and cannot start with a digit',
        },
      );
    }
    const other = named.get(name);
    if (other !== undefined) {
      const message = `keys ${quoted(other.key)} and ${quoted(item.key)} both map to the variable ${name}`;
      const differ = verbatimName(other.key) !== verbatimName(item.key);
      const hint = differ ? keepNamesHint : 'rename or delete one of the keys';
      throw new MokvError('INVALID_ARGUMENT', message, { hint });
    }
    named.set(name, item);
  }
  return named;
}
