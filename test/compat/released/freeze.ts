// Writes the lists and the types of a release into its folder, from a checkout of it after `npm run build`.
//   node test/compat/released/freeze.ts COMMIT [CHECKOUT]    the default is this checkout
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { declaredLists } from '../../support/released/declared-lists.ts';
import { formatList } from '../../support/released/list.ts';
import { servedLists } from '../../support/released/served-lists.ts';
import { frozenTypes, typedEntries } from '../../support/released/types.ts';

const [commit = '', directory = join(import.meta.dirname, '../../..')] = process.argv.slice(2);
if (!/^[0-9a-f]{7}$/.test(commit)) {
  process.stderr.write(
    'usage: node test/compat/released/freeze.ts COMMIT [CHECKOUT], with 7 digits of the commit\n',
  );
  process.exit(2);
}
const checkout = resolve(directory);
const lists = { ...(await declaredLists(checkout)), ...(await servedLists(checkout)) };
const files = [
  ...typedEntries.map((entry) => [`types/${entry}.d.ts`, frozenTypes(checkout, entry)] as const),
  ...Object.entries(lists)
    .filter(([, facts]) => facts.length > 0)
    .map(([name, facts]) => [`lists/${name}.txt`, formatList(facts)] as const),
];
for (const [name, text] of files) {
  const path = join(import.meta.dirname, commit, name);
  mkdirSync(dirname(path), { recursive: true });
  // What is frozen is never written again.
  writeFileSync(path, text, { flag: 'wx' });
}
