import { generateKeyPairSync } from 'node:crypto';
import { expect, it } from 'vitest';
import { call, TestServer } from '../../../../test/support/server/test-server.ts';
import { accessService } from '../../../api/services.ts';
import { policyText } from '../../../pki/default-acl.ts';

const keyOn = (namedCurve: string): Buffer =>
  generateKeyPairSync('ec', { namedCurve }).publicKey.export({ type: 'spki', format: 'der' });

it('creates a user with a recorded certificate, or changes nothing', async () => {
  await using server = await TestServer.start({ policy: policyText });
  const root = await server.connectAs('root');
  const valid = { change: { name: 'bob', add: true }, publicKey: keyOn('P-256') };
  for (const wrong of [
    { publicKey: Buffer.from('text') },
    { publicKey: keyOn('secp256k1') },
    { change: { name: 'mokv invitation', add: true } },
    { change: { ...valid.change, isRole: true } },
  ]) {
    const { code } = await call(root, accessService.issueCertificate, { ...valid, ...wrong });
    expect(code).toBe('INVALID_ARGUMENT');
  }
  expect(server.node.subjects.byName.size).toBe(0);
  await call(root, accessService.issueCertificate, valid);
  expect(server.node.subjects.byName.get('bob')?.certificates).toMatchObject([
    { issuedMs: expect.any(Number), issuer: expect.any(String) },
  ]);
});

it('keeps an expired certificate on record until it is replaced', async () => {
  await using server = await TestServer.start({ policy: policyText });
  const root = await server.connectAs('root');
  const certificate = { serial: '01', issuedMs: 1, expiresMs: Date.now() - 1000 };
  const serials = () =>
    server.node.subjects.byName.get('bob')?.certificates.map((one) => one.serial);
  await call(root, accessService.changeSubject, { name: 'bob', add: true, certificate });
  expect(serials()).toEqual(['01']);
  await call(root, accessService.issueCertificate, {
    change: { name: 'bob' },
    publicKey: keyOn('P-256'),
  });
  expect(serials()).not.toContain('01');
});
