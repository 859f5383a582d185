import { expect, it } from 'vitest';
import { encodeEvent } from './event-codec.ts';
import { formatEvent } from './format-event.ts';

it.each([
  ['it would win', 'won the pre-vote'],
  ['n2 hands leadership over', 'leadership transfer from n2'],
  ['a cause from a later release', 'a cause from a later release'],
])('displays the cause "%s" as "%s", and keeps it on the wire', (cause, shown) => {
  const wire = encodeEvent({ code: 'campaigning', node: 'n1', term: 3, cause });
  expect(wire).toMatchObject({ text: 'n1 stands for election in term 3', cause });
  expect(formatEvent(wire)).toBe(`n1 started an election in term 3 (${shown})`);
});

it('describes a gossip key operation that a client made up', () => {
  const wire = encodeEvent({
    code: 'admin',
    method: '/mokv.v1.Gossip/Keys',
    object: { operation: 'constructor' },
    outcome: 'INVALID_ARGUMENT',
    actor: 'ann',
    origin: 'here',
  });
  expect(formatEvent(wire)).toBe(
    'ann failed to change the gossip keys: INVALID_ARGUMENT (from here)',
  );
});
