import { expect, it } from 'vitest';
import { deletionType } from './changes.ts';

it.each([
  ['a released lock', 'ops', 'deleted'],
  ['a lease that ran out', '', 'expired'],
])('lists the key of %s', (_, user, type) => {
  const event = { type: 'delete', key: 'job/1', revision: 9, previous: undefined } as const;
  expect(deletionType({ ...event, expired: true, author: { user, timeMs: 1, note: '' } })).toBe(
    type,
  );
});
