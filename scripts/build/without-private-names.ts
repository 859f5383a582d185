import type { Plugin } from 'rolldown';
import { parseAst } from 'rolldown/parseAst';
import { Visitor } from 'rolldown/utils';

/**
 * Renames `#name` to `$name` in the code that a node runs for every request and log entry. The fields become
 * enumerable, so this must not cover classes whose instances are serialized or reach users, as those of the library and
 * the embedded node do.
 *
 * V8's mid-tier compiler inlines a store to an ordinary property, but not to a private field. The renaming saves about
 * 5% of a lone set's CPU time and 2% of a Get's.
 */
export const withoutPrivateNames: Plugin = {
  name: 'without-private-names',
  transform: {
    filter: {
      id: /\/src\/(node\/(kv|observability|raft|replica|runtime|server|storage)|shared\/msgpack)\/.*\.ts$/,
    },
    handler: renamePrivateNames,
  },
};

/** Skips subclasses, whose private names may be the same as those of their base class. */
export function renamePrivateNames(source: string): string {
  const characters = source.split('');
  const isSubclass: boolean[] = [];
  const enter = ({ superClass }: { readonly superClass: unknown }): void => {
    if (isSubclass.push(superClass !== null) > 1)
      throw new Error('nested classes are not supported');
  };
  const exit = (): void => void isSubclass.pop();
  new Visitor({
    ClassDeclaration: enter,
    ClassExpression: enter,
    'ClassDeclaration:exit': exit,
    'ClassExpression:exit': exit,
    BinaryExpression({ left }: { readonly left: { readonly type: string } }) {
      if (left.type === 'PrivateIdentifier') throw new Error('"#name in" is not supported');
    },
    PrivateIdentifier({ start }) {
      if (!isSubclass[0]) characters[start] = '$';
    },
  }).visit(parseAst(source, { lang: 'ts' }));
  return characters.join('');
}
