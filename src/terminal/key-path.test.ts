import { expect, it } from 'vitest';
import { looksLikeFullKey, pathTo, resolvePath } from './key-path.ts';

it.each([
  ['a/b/', 'c', 'a/b/c'],
  ['a/b/', '.', 'a/b/'],
  ['a/b/', '..', 'a/'],
  ['a/b/', '../../../c', 'c'],
  ['a/b/', '~', ''],
  ['a/b/', '~/c', 'c'],
  ['a/b/', '/registry/c', '/registry/c'],
  ['a/b/', '.env', 'a/b/.env'],
  ['a/b/', '~c', 'a/b/~c'],
  ['a/b/', 'http://x/../y', 'a/b/http://x/../y'],
  ['a/b/', './../c', 'a/b/../c'],
  ['/registry/', '..', '/'],
  ['/', '..', ''],
  ['a//', '..', 'a/'],
  ['a\nb/c/', '..', 'a\nb/'],
])('in %j, %j names %j', (folder, path, key) => {
  expect(resolvePath(folder, path)).toBe(key);
});

it('finds a path for every key from every folder', () => {
  const names = ['', 'a', 'a/', 'a/a/b', '/x', '..', '../x', './x', '~', '~/x', '-x'];
  for (const folder of ['', 'a/', '/', 'b/']) {
    for (const key of [...names, ...names.map((name) => folder + name)]) {
      const path = pathTo(folder, key);
      expect(resolvePath(folder, path)).toBe(key);
      expect(path.startsWith('-') || looksLikeFullKey(folder, path), path).toBe(false);
    }
  }
});
