import { expect, it } from 'vitest';
import { modelText } from '../../../pki/default-acl.ts';
import { compilePolicy } from '../access/policy.ts';
import { hideKeysInEvent } from './hide-key-names.ts';

it('hides keys in events that 0.3.0 saved, which have them only in the text', async () => {
  const policy = compilePolicy({
    policy: 'p, ops, cluster, observe',
    model: modelText,
    policyFile: '',
    modelFile: '',
  });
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
