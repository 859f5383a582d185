import { describe, expect, it } from 'vitest';
import { createRng } from '../rng.ts';
import { Directory, File } from './files.ts';

/** Returns the distinct contents of file `f` across 100 runs of `work` followed by a power failure. */
function survivors(work: (root: Directory, file: File) => void): Set<string | undefined> {
  const rng = createRng(1, 'power');
  const outcomes = Array.from({ length: 100 }, () => {
    const root = new Directory();
    const file = File.of(Buffer.from('old'));
    work(root, file);
    root.losePower(rng, () => {});
    const found = root.find('/f');
    return found instanceof File ? found.bytes.toString() : undefined;
  });
  return new Set(outcomes);
}

const append = { position: 3, bytes: Buffer.from('new') };

describe('a power failure', () => {
  it('loses, tears or keeps a write that was not synced', () => {
    const found = survivors((root, file) => {
      root.replace('f', file);
      file.change(append);
    });
    expect(found).toEqual(new Set(['old', 'oldn', 'oldne', 'oldnew']));
  });

  it('keeps a synced write but may lose the directory entry', () => {
    const found = survivors((root, file) => {
      root.change(['f', file]);
      file.sync([file.change(append)]);
    });
    expect(found).toEqual(new Set(['oldnew', undefined]));
  });

  it('loses a write whose sync failed, even if it was readable and a later sync succeeded', () => {
    const found = survivors((root, file) => {
      root.replace('f', file);
      file.failSync([file.change(append)]);
      file.sync(file.unsynced);
      expect(file.bytes.toString()).toBe('oldnew');
    });
    expect(found).toEqual(new Set(['old']));
  });
});
