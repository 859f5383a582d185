import { expect, it } from 'vitest';
import type { Entry } from './key-entries.ts';
import { type ListMode, mergeLayers } from './merge-layers.ts';

/** A layer is a list of names. `a/=list` is a marker. The result has the number of each name's layer. */
function merge(mode: ListMode, ...layers: string[]): string {
  const entries = layers.map((names, layer) =>
    names.split(' ').map((word): Entry => {
      const [name = '', type] = word.split('=');
      const valueType = type as Entry['valueType'];
      return { key: `${layer}:${name}`, name, value: Buffer.alloc(0), valueType };
    }),
  );
  return mergeLayers(entries, mode)
    .map(({ key }) => key)
    .join(' ');
}

it.each([
  ['a/0 a/1 ab b/0', 'a/0', '1:a/0 0:ab 0:b/0'],
  ['0 1', '0', '1:0'],
  ['a[0] a[1] a.b', 'a[0]', '0:a.b 1:a[0]'],
  ['a/0 a/1', 'a[0]', '1:a[0]'],
  ['a/0 a/1', 'a/=list', '1:a/'],
  ['a/0 a/1', 'a', '1:a'],
  ['a', 'a/0', '1:a/0'],
  ['a/=list', 'a', '1:a'],
  ['a/=map', 'a/0', '1:a/0'],
  ['a/=list a/0 a/2', 'a/0', '1:a/0'],
  ['a/0/0 a/1/0', 'a/0/0', '1:a/0/0'],
  ['a/0/name a/0/tags/0 a/0/tags/1', 'a/0/name a/0/tags/0', '1:a/0/name 1:a/0/tags/0'],
  ['a/0 a/1 a/2', 'a/1', '0:a/0 1:a/1 0:a/2'],
  ['a/0 a/1', 'a/=map a/0', '1:a/ 1:a/0 0:a/1'],
  ['a/=map a/0 a/1', 'a/0', '0:a/ 1:a/0 0:a/1'],
  ['0 1', 'a', '0:0 0:1 1:a'],
  ['a/0/x', 'a/0/x a/0/y', '1:a/0/x 1:a/0/y'],
  ['a/b', 'a', '1:a 0:a/b'],
])('merges %j and %j', (earlier, later, result) => {
  expect(merge('auto', earlier, later)).toBe(result);
});

it.each([
  ['a/0/admin a/0/name', 'a/0/name', 'a/0/admin'],
  ['a/0/name a/1/name', 'a/0/name', 'a/1/name'],
  ['a[0].admin a[0].name', 'a[0].name', 'a[0].admin'],
  ['a/0/name', 'a/=list', 'a/0/name'],
  ['a/0/name', 'a', 'a/0/name'],
  ['a/0 a/404', 'a/0', 'a/404'],
  ['a/0', 'a/k', 'a/0'],
  ['a/0', 'a/=map', 'a/0'],
  ['a/0/name a/0/tags/0', 'a/0/name', 'a/0/tags/0'],
])('needs a flag for %j and %j', (earlier, later, field) => {
  expect(() => merge('auto', earlier, later)).toThrow(`"0:${field}"`);
  expect(merge('replace', earlier, later)).toBe(`1:${later.replace(/=.*/, '')}`);
  expect(merge('merge', earlier, later)).toContain(`0:${field}`);
});

it('overrides an item of the list that has replaced another', () => {
  expect(merge('auto', 'a/0 a/1 a/2', 'a/0 a/1', 'a/1')).toBe('1:a/0 2:a/1');
});
