import { expect, it } from 'vitest';
import { byteStringOfText as text } from '../../shared/keys/byte-string.ts';
import { decodeAuthor, encodeStamp } from './stamp.ts';

it('keeps the longest note and changeset within the size that 0.3.0 restores', () => {
  const [note, changeset] = ['n'.repeat(256), `${'9'.repeat(16)}-abcdefgh`];
  const stamp = encodeStamp(1, {
    user: text('u'.repeat(300)),
    note: text(note),
    changeset: text(changeset),
  });
  expect(stamp).toHaveLength(519);
  expect(decodeAuthor(stamp)).toEqual({ timeMs: 1, user: 'u'.repeat(230), note, changeset });
});
