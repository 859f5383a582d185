import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { connect, createServer, type TLSSocket } from 'node:tls';
import { beforeAll, expect, it } from 'vitest';
import { type Issued, issued } from '../../../test/support/issued-certificate.ts';
import { parseCertificates } from '../formats/pem.ts';
import { buildCaBundle } from './ca-bundle.ts';

let company: Issued;
let office: Issued;

beforeAll(async () => {
  company = await issued('company');
  office = await issued('office', company, { isCa: true });
});

it('trusts certificates signed by an issuing CA, with or without the rest of the chain', async () => {
  expect(await trusts([office], [office])).toEqual(both);
  expect(await trusts([office], [office, company])).toEqual(both);
  expect(await trusts([office], [office], { sendsChain: false })).toEqual(both);
});

it('does not trust a sibling CA, a CA with the same name, or the root', async () => {
  for (const name of ['sibling', 'office']) {
    const other = await issued(name, company, { isCa: true });
    expect(await trusts([office], [other, company])).toEqual([]);
  }
  expect(await trusts([office], [company])).toEqual([]);
});

it('does not trust an expired issuing CA unless it was renewed', async () => {
  const ended = await issued('ended', company, { isCa: true, days: -1 });
  expect(await trusts([ended], [ended])).toEqual([]);
  expect(await trusts([ended, office], [office])).toEqual(both);
});

it('verifies against the root if the file contains it', async () => {
  const ended = await issued('ended', undefined, { days: -1 });
  const below = await issued('below', ended, { isCa: true });
  expect(await trusts([below, ended], [below])).toEqual([]);
});

it('trusts an issuing CA only for its own purposes', async () => {
  const web = await issued('web', company, { isCa: true, purpose: 'serverAuth' });
  expect(await trusts([web], [web])).toEqual(['server']);
});

const both = ['client', 'server'];

/** Returns the usages for which CA file `file` accepts a certificate issued by `chain[0]`. */
async function trusts(
  file: readonly Issued[],
  chain: readonly Issued[],
  { sendsChain = true } = {},
): Promise<string[]> {
  const pemOf = (all: readonly Issued[]) => all.map(({ pem }) => pem).join('');
  const leaf = await issued('leaf', chain[0]);
  const options = {
    ca: buildCaBundle(parseCertificates({ name: 'ca.pem', content: pemOf(file) }), Date.now()),
    cert: pemOf([leaf, ...(sendsChain ? chain : [])]),
    key: leaf.keyPem,
    rejectUnauthorized: false,
  };
  const server = createServer({ ...options, requestCert: true }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const dialled = connect({
    ...options,
    port,
    host: '127.0.0.1',
    servername: 'server.mokv.internal',
  });
  const [accepted] = (await once(server, 'secureConnection')) as [TLSSocket];
  for (const socket of [accepted, dialled]) socket.destroy();
  server.close();
  return [...(accepted.authorized ? ['client'] : []), ...(dialled.authorized ? ['server'] : [])];
}
