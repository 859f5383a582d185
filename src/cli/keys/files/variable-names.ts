import { MokvError } from '../../../shared/errors.ts';
import { quoted } from '../../../shared/text/quoted.ts';

const limits = { namesShown: 5 } as const;

export const keepNamesHint = 'to leave the names as they are, add --keep-names';

/**
 * The environment variable for a key without its prefix: `db/host`, `db.host` and `db-host` are `DB_HOST`. Undefined if
 * no shell could name it.
 */
export function variableName(relativeKey: string): string | undefined {
  if (!/^[A-Za-z_/.-][\w/.-]*$/.test(relativeKey)) return undefined;
  return relativeKey.replaceAll(/[/.-]/g, '_').toUpperCase();
}

/** The name as the key spells it, except that `/` is `_`. It covers what .env and Compose files can hold. */
export function verbatimName(relativeKey: string): string | undefined {
  return /^[\p{L}\w./[\]-]+$/u.test(relativeKey) ? relativeKey.replaceAll('/', '_') : undefined;
}

/**
 * Describes the variables whose names probably lose their meaning in upper case: those in mixed case, and the proxy
 * settings, which curl reads only in lower case. Undefined if there are none.
 */
export function describeRenamed(
  named: ReadonlyMap<string, { readonly key: string }>,
): string | undefined {
  const renamed = [...named].flatMap(([name, { key }]) => {
    const spelled = key.slice(-name.length);
    const isMixed = /[a-z]/.test(spelled) && /[A-Z]/.test(spelled);
    const isProxy = /^(https?|all|no|ftp)_proxy$/.test(spelled);
    return spelled !== name && (isMixed || isProxy) ? [`${spelled} is ${name}`] : [];
  });
  if (renamed.length === 0) return undefined;
  const more = renamed.length - limits.namesShown;
  const shown = renamed.slice(0, limits.namesShown).join(', ');
  return `names are changed to upper case: ${shown}${more > 0 ? `, and ${more} more` : ''}`;
}

/**
 * Returns the items, whose keys begin with `prefix`, by the names of their variables. Throws INVALID_ARGUMENT for a key
 * that gives no name, and for two that give the same.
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
      throw new MokvError('INVALID_ARGUMENT', `the key ${quoted(item.key)} cannot be a variable`, {
        hint: 'after the prefix it may have A-Z, a-z, 0-9 and _ / . -, but no digit first',
      });
    }
    const other = named.get(name);
    if (other !== undefined) {
      const message = `the keys ${quoted(other.key)} and ${quoted(item.key)} are both the variable ${name}`;
      const differ = verbatimName(other.key) !== verbatimName(item.key);
      const hint = differ ? keepNamesHint : 'rename or delete one of them';
      throw new MokvError('INVALID_ARGUMENT', message, { hint });
    }
    named.set(name, item);
  }
  return named;
}
