import { expect, it } from 'vitest';
import { modelText } from '../../../pki/default-acl.ts';
import { encodeEvent } from '../../../shared/events/event-codec.ts';
import { compilePolicy } from '../access/policy.ts';
import { hideKeysInEvent, hideKeysInMetrics } from './hide-key-names.ts';

const policy = compilePolicy({
  policy: 'p, ops, cluster, observe\np, ops, own\\s/*, consume\np, root, cluster, admin',
  model: modelText,
  policyFile: '',
  modelFile: '',
});

it('hides keys in events that 0.3.0 saved, which have them only in the text', async () => {
  const event = {
    type: 'admin',
    text: 'SetRetention prefix=hr/pay roll/ versions=3',
    cause: 'root at 10.0.0.1:5000 asked for it',
    fields: { method: '/mokv.v1.KV/SetRetention', outcome: 'OK' },
  };
  expect(hideKeysInEvent(event, policy, 'ops')).toMatchObject({
    ...event,
    text: 'SetRetention prefix=(hidden) versions=3',
  });
});

it('hides the name of a guard in an event', () => {
  const event = encodeEvent({
    code: 'admin',
    method: '/mokv.v1.KV/SetGuard',
    actor: 'root',
    outcome: 'OK',
    object: { guard: 'hr/' },
  });
  expect(JSON.stringify(hideKeysInEvent(event, policy, 'root'))).toContain('hr/');
  expect(JSON.stringify(hideKeysInEvent(event, policy, 'ops'))).not.toContain('hr/');
});

it('numbers the prefixes in metrics that the user cannot read', () => {
  const page = (...labels: string[]): string =>
    ['used', 'max'].flatMap((name) => labels.map((one) => `${name}{prefix="${one}"} 1`)).join('\n');
  const text = page('hr/', 'own\\\\s/', 'a\\"b/');
  expect(hideKeysInMetrics(text, policy, 'root')).toBe(text);
  expect(hideKeysInMetrics(text, policy, 'ops')).toBe(
    page('(hidden) 1', 'own\\\\s/', '(hidden) 2'),
  );
});
