import { expect, it } from 'vitest';
import { siblingKeys } from './sibling-trees.ts';

it.each([
  // Columns: prefix, intended keys, the prefix's own keys, sibling keys.
  [
    'c/shop',
    'c/shop/',
    'c/shop c/shop/a c/shop/b:c',
    'c/shop-eu/a c/shopping c/shop.bak/a c/shop:eu/a',
  ],
  [
    'c/shop',
    'c/shoppool c/shopdb/host',
    'c/shopold c/shopdb/port',
    'c/shop/a c/shop-eu/a c/shop.a c/shop-eu.a c/shop_eu_db',
  ],
  ['app', 'app:', 'app:a app:b/c', 'apple:a app2'],
  ['app', 'app.', 'app.a', 'apple.a'],
  ['größe', '', '', 'größer/a'],
  ['flag', '', 'flag_a flagB flag1.json', ''],
  ['app:', '', 'app:a/b app:c:d', ''],
  ['flag_', '', 'flag_a/b', ''],
])('the prefix %s with "%s" owns "%s" but not "%s"', (prefix, ...lists) => {
  const [intended = [], own = [], siblings = []] = lists.map((list) =>
    list.split(' ').filter(Boolean),
  );
  expect(siblingKeys({ prefix, intended, affected: [...own, ...siblings] })).toEqual(siblings);
});

it("owns a key in one of the file's folders, even if no key of the file is stored", () => {
  const reach = { prefix: 'shop', intended: ['shopdb/port'], isFirstUse: true };
  expect(siblingKeys({ ...reach, affected: ['shopdb/host', 'shopping'] })).toEqual(['shopping']);
});
