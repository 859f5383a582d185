import { describe, expect, it } from 'vitest';
import { diceOf } from '../dice.ts';
import { Directory, File } from './files.ts';

/** What a hundred power failures leave of the file `f`, after this has happened to it. */
function survivors(work: (root: Directory, file: File) => void): Set<string | undefined> {
  const dice = diceOf(1, 'power');
  const outcomes = Array.from({ length: 100 }, () => {
    const root = new Directory();
    const file = File.of(Buffer.from('old'));
    work(root, file);
    root.losePower(dice, () => {});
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

  it('keeps a synced write, and may lose the name of its file', () => {
    const found = survivors((root, file) => {
      root.change(['f', file]);
      file.sync([file.change(append)]);
    });
    expect(found).toEqual(new Set(['oldnew', undefined]));
  });

  it('loses a write whose sync failed, although reads found it and a later sync succeeded', () => {
    const found = survivors((root, file) => {
      root.replace('f', file);
      file.failSync([file.change(append)]);
      file.sync(file.unsynced);
      expect(file.bytes.toString()).toBe('oldnew');
    });
    expect(found).toEqual(new Set(['old']));
  });
});
