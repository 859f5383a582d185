import { expect, it } from 'vitest';
import { checkPrunedSiblings } from './sibling-trees.ts';

it.each([
  // Columns: prefix, keys in the file, then deleted keys that are the prefix's own, unclear, and of a sibling tree.
  ['c/shop', 'c/shop/x', 'c/shop c/shop/a c/shop/b:c', '', 'c/shop-eu/a c/shopping c/shop:eu/a'],
  [
    'shop',
    'shoppool shopdb/host',
    'shopdb/port',
    'shopold shopweb/port shop_comment',
    'shop/a shop-eu/a shop.a shop-eu.a shop_eu/db',
  ],
  ['shop', '', '', 'shopweb/port', 'shop/a shop-eu/a'],
  ['shop', 'shop-eu/a', 'shop-eu/b', 'shop-us/a', 'shop/a'],
  ['app', 'app:x', 'app:a app:b/c', '', 'apple:a app2'],
  ['app', 'app.x', 'app.a', '', 'apple.a'],
  ['app:', '', 'app:a/b app:c:d', '', ''],
  ['flag_', '', 'flag_a/b', '', ''],
])('the prefix %s with "%s" owns "%s", may own "%s", but not "%s"', (prefix, ...lists) => {
  const [written = [], ...groups] = lists.map((list) => list.split(' ').filter(Boolean));
  for (const [at, check] of [undefined, 'ambiguous-prefix', 'sibling-tree'].entries()) {
    for (const key of groups[at] ?? [])
      expect(checkPrunedSiblings({}, prefix, written, [key])[0]?.check, key).toBe(check);
  }
});
