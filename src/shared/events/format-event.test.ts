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

it.each([
  ['/mokv.v1.Cluster/Status', 'may not observe the cluster'],
  ['/api.KV/Get', 'may not read keys'],
  ['/etcdserverpb.KV/Put', 'may not write keys'],
  ['/etcdserverpb.Watch/Watch', 'may not watch keys'],
  ['/mokv.v1.KV/SetGuard', 'was denied a request (set guard)'],
])('describes a denied %s without its RPC name', (method, shown) => {
  const wire = encodeEvent({ code: 'call-denied', user: 'ann', method, peer: 'h:1' });
  expect(wire.text).toBe(`user "ann" was denied ${method}`);
  expect(formatEvent(wire)).toBe(`user "ann" ${shown}`);
});

it.each([
  [{ quota_bytes: '1024' }, 'changed the guard pay/ (quota bytes: 1024, from h:1)'],
  [{ quota_bytes: '0' }, 'changed the guard pay/ (quota bytes: 0, from h:1)'],
  [{ secret: 'true' }, 'changed the guard pay/ (secret, from h:1)'],
  [{ secret: 'false' }, 'changed the guard pay/ (secret: false, from h:1)'],
])('describes the change %j to a guard', (rules, shown) => {
  const action = { method: '/mokv.v1.KV/SetGuard', outcome: 'OK', actor: 'ann', origin: 'h:1' };
  const wire = encodeEvent({ code: 'admin', ...action, object: { guard: 'pay/', ...rules } });
  expect(formatEvent(wire)).toBe(`ann ${shown}`);
});
