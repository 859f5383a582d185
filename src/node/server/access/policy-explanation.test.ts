import { expect, it } from 'vitest';
import { modelText } from '../../../pki/default-acl.ts';
import { compilePolicy } from './policy.ts';
import { whoCanPartly } from './policy-explanation.ts';

it('takes deny rules into account when it reports partial access', async () => {
  const model = modelText
    .replace(/^p = .*/m, '$&, eft')
    .replace(/^e = .*/m, '$& && !some(where (p.eft == deny))');
  const text = `p, all, *, read, allow
p, most, *, read, allow
p, most, hr/pay, read, deny
p, most, it/*, read, deny
p, none, hr/pay, read, allow
p, none, hr/*, read, deny
p, writer, hr/pay, write, allow
`;
  const policy = compilePolicy({ policy: text, model, policyFile: '', modelFile: '' });
  expect(whoCanPartly(policy, { action: 'consume', object: 'hr/' })).toEqual([
    { user: 'most', origin: 'file', allowed: ['*'], denied: ['hr/pay'] },
  ]);
});
