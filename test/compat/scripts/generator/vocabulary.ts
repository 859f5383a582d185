import type { Dice } from './dice.ts';

/** Several prefixes start with another one, and some lack a separator. */
export const prefixFamilies = [
  ['shop/', 'shop', 'shop-eu/'],
  ['shop', 'shop_', 'blog'],
  ['tenant1/', 'tenant2/', 'tenant'],
  ['app/', 'app/prod/', 'app', ''],
  ['config/api/', 'config/api', 'config/api2/'],
  ['/svc/web/', 'svc:web:', 'café/'],
];

export const sectionNames = ['db', 'web', 'cache', 'banner', 'checkout', 'tenant1', 'tenant2'];

export const listNames = ['backends', 'users', 'routes'];

/** The first field of a list item is one of these, and has a unique value. */
export const identityFields = ['name', 'id', 'addr', 'path', 'queue'];

/** Fields that are in no file, because another client stores them. */
export const secretFields = ['password', 'token'];

export const unusualNames = [
  ...['job&', 'a:b', 'user|7', 'größe', '名前', 'my key', 'a.b', 'x=1', "it's", '50%', '#1', 'a>b'],
  ...['q?x&y', 'v[0]', '$HOME', 'dir/'],
];

const usualValues: Readonly<Record<string, readonly string[]>> = {
  enabled: ['true', 'true', 'false'],
  version: ['3.10', '3.7', '1.2.3', '2.0'],
  port: ['80', '5432', '8080'],
  weight: ['1', '5', '0.25'],
  level: ['debug', 'info', 'off'],
  label: ['Main shop', 'eu-west', 'v2'],
};

const unusualValues = [
  ...['pa$$word', '$$', 'cost: $5', '#fff', 'a #b', '"quoted"', "it's", 'C:\\temp', 'grüße ✓'],
  ...['007', '1e3', 'no', 'null', '', ' padded ', 'two\nlines', 'line\n', 'a=b', '{"a":1}', 'a,b'],
  ...['https://example.com/?a=1&b=2', 'dGVzdA==', '2024-01-31', '*.example.com', 'a && b'],
];

export function randomField(dice: Dice): string {
  return dice.pick(['enabled', ...Object.keys(usualValues)]);
}

export function randomValue(dice: Dice, field = randomField(dice)): string {
  return dice.pick(dice.chance(0.15) ? unusualValues : (usualValues[field] ?? unusualValues));
}
