import { X509Certificate } from 'node:crypto';
import { expect, it } from 'vitest';
import { createNextAuthority } from '../../../pki/rotation.ts';
import { clusterVersions } from '../../../shared/cluster/cluster-identity.ts';
import { noTrust, readTrust, type Trust, toTrustMessage, withTrustChange } from '../../kv/trust.ts';
import { decideRotationStep } from './rotation-decision.ts';

const create = async () =>
  new X509Certificate((await createNextAuthority('', new Date())).certificatePem);
const [signer, a, b] = await Promise.all([create(), create(), create()]);

function decide(
  trust: Trust,
  step: string,
  next = a,
  clusterVersion: number = clusterVersions.current,
) {
  return decideRotationStep(trust, { step, next, signer, clusterVersion, timeMs: 5 });
}

function after(steps: readonly string[], next = a, from = noTrust): Trust {
  return steps.reduce(
    (trust, step) => withTrustChange(trust, decide(trust, step, next).trust),
    from,
  );
}

it('remembers canceled CAs through later rotations and snapshots', () => {
  const trust = after(['distribute', 'trust'], b, after(['distribute', 'trust', 'cancel']));
  expect(readTrust(toTrustMessage(trust)).rotation).toMatchObject({
    step: 'trust',
    abandoned: [a.fingerprint256],
  });
});

it('lists a replaced attempt only once every member supports the list', () => {
  const listed = (version: number) =>
    decide(after(['distribute']), 'distribute', b, version).trust?.rotation?.abandoned;
  expect([listed(13), listed(14)]).toEqual([undefined, [a.fingerprint256]]);
});

it('never revives a canceled CA, and cannot cancel after issue', () => {
  const trust = after(['distribute', 'cancel', 'cancel']);
  for (const step of ['distribute', 'trust'])
    expect(() => decide(trust, step)).toThrow('concurrently');
  expect(() => decide(after(['distribute'], b, trust), 'distribute')).toThrow('concurrently');
  expect(() => after(['distribute', 'trust', 'issue', 'cancel'])).toThrow('cannot be canceled');
});

it.each([
  ['trust', 0],
  ['issue', 1],
  ['cancel', 1],
])('after trust, %s cancels %i invitations', (step, count) => {
  const invitation = { serial: '1', creator: '', createdMs: 0, expiresMs: 9, replaces: '' };
  const invitations = [{ ...invitation, usedBy: '', usedMs: 0, attemptHash: '' }];
  const trust = withTrustChange(after(['distribute', 'trust']), { invitations });
  const decision = decide(trust, step);
  expect(decision.canceledInvitations).toBe(count);
  expect(withTrustChange(trust, decision.trust).invitations.size).toBe(1 - count);
});
