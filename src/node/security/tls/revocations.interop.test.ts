import { once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { connect, createServer, type Server, type TLSSocket } from 'node:tls';
import { afterAll, beforeAll, beforeEach, expect, it, onTestFinished } from 'vitest';
import { OpensslAuthority } from '../../../../test/support/openssl-authority.ts';
import { waitForClose } from '../../../../test/support/transport/test-transport.ts';
import { Revocations } from './revocations.ts';

/** A root CA and an intermediate CA, which issues the certificate of a user. */
let authority: OpensslAuthority;
let server: Server;
let revocations: Revocations;
let closed: [reason: string, connections: number][];

beforeAll(async () => {
  authority = await OpensslAuthority.create('rsa:2048');
  await authority.issue('office', 'ca', 'basicConstraints = critical, CA:true');
  await authority.issue('alice', 'office', 'basicConstraints = CA:false');
  const [ca, office, alice] = await Promise.all(['ca', 'office', 'alice'].map(read));
  const chain = `${alice}${office}`;
  const own = { cert: await read('ca'), key: await read('ca-key') };
  server = createServer({ ...own, ca, requestCert: true }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  dial = async () => {
    const accepted = once(server, 'secureConnection') as Promise<[TLSSocket]>;
    const { port } = server.address() as AddressInfo;
    const identity = { cert: chain, key: await read('alice-key') };
    const socket = connect({ port, host: '127.0.0.1', rejectUnauthorized: false, ...identity });
    socket.on('error', () => {});
    return (await accepted)[0];
  };
});

let dial: () => Promise<TLSSocket>;

afterAll(async () => {
  server.close();
  await authority.remove();
});

beforeEach(async () => {
  closed = [];
  await write('crl', await authority.crl([]));
  await write('trusted', `${await read('ca')}${await read('office')}`);
  revocations = new Revocations(path('crl'), [path('trusted')], (...one) => closed.push(one));
  await revocations.load();
});

const path = (name: string): string => join(authority.directory, `${name}.pem`);
const read = (name: string): Promise<string> => readFile(path(name), 'utf8');
const write = (name: string, text: string): Promise<void> => writeFile(path(name), text);

async function revoke(name: string): Promise<void> {
  const { serialNumber } = await authority.certificate(name);
  await write('crl', await authority.crl([{ serial: serialNumber }]));
}

it('closes and rejects connections whose CA is revoked', async () => {
  const sockets = [await dial(), await dial()];
  const shared = await authority.certificate('alice');
  for (const socket of sockets) expect(revocations.checkConnection(socket, shared)).toBeUndefined();
  await revoke('office');
  await revocations.load();
  for (const socket of sockets) await waitForClose(socket);
  const reason = 'the certificate of "office" has been revoked';
  expect(closed).toEqual([[reason, 2]]);
  const late = await dial();
  expect(revocations.checkConnection(late)).toBe(reason);
  expect(revocations.checkConnection(late, shared)).toBe(reason);
  late.destroy();
});

it('keeps the current CRL if the new one is invalid', async () => {
  const socket = await dial();
  await revoke('office');
  await revocations.load();
  await write('crl', 'broken');
  await expect(revocations.load()).rejects.toMatchObject({ code: 'CONFIG' });
  expect(revocations.checkConnection(socket)).toMatch('has been revoked');
  socket.destroy();
});

it('keeps a CRL while its CA is trusted', async () => {
  const next = await OpensslAuthority.create('ec', '-pkeyopt', 'ec_paramgen_curve:P-256');
  onTestFinished(() => next.remove());
  await write('trusted', `${await read('ca')}${await next.certificate()}`);
  await revoke('office');
  await revocations.load();
  await write('crl', await next.crl([]));
  await expect(revocations.load()).rejects.toThrow('has no CRL for trusted CA "openssl CA"');
  await write('trusted', `${await next.certificate()}`);
  await revocations.load();
  expect(revocations.size).toBe(0);
});

it('rejects a certificate from an unknown intermediate, which may be revoked', async () => {
  await write('trusted', await read('ca'));
  await revocations.load();
  const socket = await dial();
  expect(revocations.checkConnection(socket)).toMatch(
    /^cannot check revocation of "alice": its issuer is not in this node's CA files/,
  );
  socket.destroy();
});

it('applies the CRL of a trusted CA without its root', async () => {
  await write('trusted', await read('office'));
  await write('crl', await authority.crl([], { signing: signedByOffice() }));
  await revocations.load();
  const socket = await dial();
  expect(revocations.checkConnection(socket)).toBeUndefined();
  const { serialNumber: serial } = await authority.certificate('alice');
  await write('crl', await authority.crl([{ serial }], { signing: signedByOffice() }));
  await revocations.load();
  expect(closed).toEqual([['the certificate of "alice" has been revoked', 1]]);
});

const signedByOffice = () => ['-cert', path('office'), '-keyfile', path('office-key')];

it('never treats a root as revoked', async () => {
  await revoke('ca');
  await revocations.load();
  const socket = await dial();
  expect(revocations.checkConnection(socket)).toBeUndefined();
  socket.destroy();
});
