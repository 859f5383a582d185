import { expect, it } from 'vitest';
import { byteStringOfText as text } from '../../shared/keys/byte-string.ts';
import { addValueType, decodeAuthor, encodeStamp, valueTypeOf } from './stamp.ts';

it('keeps the longest note and changeset within the size that 0.3.0 restores', () => {
  const [note, changeset] = ['n'.repeat(256), `${'9'.repeat(16)}-abcdefgh`];
  const stamp = encodeStamp(1, {
    user: text('u'.repeat(300)),
    note: text(note),
    changeset: text(changeset),
  });
  expect(stamp).toHaveLength(519);
  expect(decodeAuthor(stamp)).toEqual({ timeMs: 1, user: 'u'.repeat(230), note, changeset });
  const typed = addValueType(stamp, 5);
  expect([typed.length, valueTypeOf(typed)]).toEqual([519, 5]);
  expect(decodeAuthor(typed)).toEqual({ timeMs: 1, user: 'u'.repeat(229), note, changeset });
});

it('does not mistake the end of a timestamp or of a truncated character for a value type', () => {
  const stamp = encodeStamp(0xf5, {});
  expect([valueTypeOf(stamp), valueTypeOf(addValueType(stamp, 2))]).toEqual([0, 2]);
  expect(valueTypeOf(encodeStamp(1, { user: text(`${'u'.repeat(255)}\u{10ffff}`) }))).toBe(0);
});
