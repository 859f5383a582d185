import { MokvError } from '../../../shared/errors.ts';
import { quoted } from '../../../shared/quoted.ts';

/**
 * The environment variable for a key without its prefix: `db/host`, `db.host` and `db-host` are `DB_HOST`. Undefined if
 * no shell could name it.
 */
export function variableName(relativeKey: string): string | undefined {
  if (!/^[A-Za-z_/.-][\w/.-]*$/.test(relativeKey)) return undefined;
  return relativeKey.replaceAll(/[/.-]/g, '_').toUpperCase();
}

/**
 * Returns the items, whose keys begin with `prefix`, by the names of their variables. Throws INVALID_ARGUMENT for a key
 * that gives no name, and for two that give the same.
 */
export function byVariableName<Item extends { readonly key: string }>(
  items: Iterable<Item>,
  prefix: string,
): Map<string, Item> {
  const named = new Map<string, Item>();
  for (const item of items) {
    const name = variableName(item.key.slice(prefix.length));
    if (name === undefined) {
      throw new MokvError('INVALID_ARGUMENT', `the key ${quoted(item.key)} cannot be a variable`, {
        hint: 'after the prefix it may have A-Z, a-z, 0-9 and _ / . -, but no digit first',
      });
    }
    const other = named.get(name);
    if (other !== undefined) {
      const message = `the keys ${quoted(other.key)} and ${quoted(item.key)} are both the variable ${name}`;
      throw new MokvError('INVALID_ARGUMENT', message, { hint: 'rename or delete one of them' });
    }
    named.set(name, item);
  }
  return named;
}
