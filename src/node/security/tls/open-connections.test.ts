import { X509Certificate } from 'node:crypto';
import { PassThrough } from 'node:stream';
import { beforeAll, expect, it } from 'vitest';
import { type Issued, issued } from '../../../../test/support/issued-certificate.ts';
import { TestAuthority } from '../../../../test/support/server/tls-identities.ts';
import { onRetired } from '../../runtime/retired-connection.ts';
import { OpenConnections } from './open-connections.ts';

let ca: X509Certificate;
let other: X509Certificate;
let third: X509Certificate;
let alice: X509Certificate;

beforeAll(async () => {
  const authority = await TestAuthority.create();
  ca = new X509Certificate(authority.certificatePem);
  other = new X509Certificate((await TestAuthority.create()).certificatePem);
  third = new X509Certificate((await TestAuthority.create()).certificatePem);
  alice = new X509Certificate((await authority.client('alice')).cert);
});

/** Opens a connection as alice, and returns a way to poll its state. */
function open(authorities: readonly X509Certificate[], nowMs = Date.now(), certificate = alice) {
  const connections = new OpenConnections(() => undefined);
  const socket = new PassThrough();
  let state = 'open';
  onRetired(socket, (reason) => {
    state = reason;
  });
  connections.add(socket, { certificate, intermediates: [] }, authorities, nowMs);
  return (trusted: readonly X509Certificate[], atMs: number): string => {
    connections.check(trusted, atMs);
    return socket.destroyed ? 'closed' : state;
  };
}

it('drains a connection shortly before its certificate expires, then closes it', () => {
  const expiryMs = alice.validToDate.getTime();
  const look = open([ca]);
  expect(look([ca], expiryMs - 6000)).toBe('open');
  expect(look([ca], expiryMs - 5000)).toMatch(/^the certificate of "alice" expires on/);
  expect(look([ca], expiryMs)).toBe('closed');
  expect(open([ca], expiryMs - 3000)([ca], expiryMs - 1000)).toBe('open');
});

it('closes a connection when a CA in its chain expires without renewal', async () => {
  const root = await issued('root', undefined, { days: 1 });
  const issuing = await issued('issuing', root, { isCa: true });
  const renewed = await issued('root', undefined, { keys: root.keys });
  const parsed = ({ pem }: Issued) => new X509Certificate(pem);
  const [before, after] = [[root, issuing].map(parsed), [renewed, issuing].map(parsed)];
  const bob = parsed(await issued('bob', issuing));
  const expiryMs = parsed(root).validToDate.getTime();
  const look = open(before, Date.now(), bob);
  expect(look(before, expiryMs - 6000)).toBe('open');
  expect(look(before, expiryMs)).toMatch(/^the certificate of "root" expires on/);
  expect(open(before, Date.now(), bob)(after, expiryMs)).toBe('open');
});

it('closes only the connections whose CA is removed', () => {
  const nowMs = Date.now();
  const look = open([ca, other]);
  expect(look([ca], nowMs)).toBe('open');
  expect(look([other], nowMs)).toBe('the CA for "alice" is no longer trusted');
  expect(look([other], nowMs + 5000)).toBe('closed');
});

it('closes a connection with an unknown issuer when any CA is removed', () => {
  const look = open([other]);
  expect(look([other, third], Date.now())).toBe('open');
  expect(look([third], Date.now())).toBe('the CA for "alice" may no longer be trusted');
});
