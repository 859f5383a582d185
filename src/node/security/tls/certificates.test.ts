import { createPrivateKey } from 'node:crypto';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { connect } from 'node:http2';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TLSSocket } from 'node:tls';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { CapturedLog } from '../../../../test/support/captured-log.ts';
import { issued } from '../../../../test/support/issued-certificate.ts';
import { until } from '../../../../test/support/poll.ts';
import { TestServer } from '../../../../test/support/server/test-server.ts';
import {
  type CertificateWithKey,
  createAuthority,
  type Identity,
  issueIdentity,
  type NewAuthority,
} from '../../../pki/authority.ts';
import { builtInProfiles } from '../../../pki/profiles.ts';
import { loadConfig } from '../../config/load-config.ts';
import { ConnectionScheduler } from '../../runtime/pacer/connection-scheduler.ts';
import { Shutdown } from '../../runtime/shutdown.ts';
import { lazyGateway } from '../../server/gateway/lazy-gateway.ts';
import { listenRpc } from '../../server/grpc/rpc-listener.ts';
import { certificateInfos } from './certificate-reports.ts';
import { type Certificates, watchCertificates } from './certificates.ts';
import { startTlsGrpcServer } from './client-tls.ts';

const dayMs = 86_400_000;
const inDays = (days: number): Date => new Date(Date.now() + days * dayMs);
const n1: Identity = { type: 'peer', nodeId: 'n1', hosts: [] };
let home: string;
let ca: NewAuthority;
let shutdown: Shutdown;

beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), 'mokv-followed-'));
  shutdown = new Shutdown();
  ca = await createAuthority(builtInProfiles.ca, inDays(-1000));
  await writeFile(join(home, 'ca.pem'), ca.certificatePem);
  await install('server', await issue({ type: 'server', hosts: [] }));
  await install('peer', await issue(n1));
});

afterEach(async () => {
  vi.useRealTimers();
  await shutdown.stop();
  await rm(home, { recursive: true });
});

function issue(
  identity: Identity,
  now = new Date(),
  { authority } = ca,
): Promise<CertificateWithKey> {
  return issueIdentity(authority, identity, { profile: builtInProfiles[identity.type], now });
}

async function install(
  base: string,
  { certificatePem, keyPem }: CertificateWithKey,
): Promise<void> {
  await writeFile(join(home, `${base}.pem`), certificatePem);
  await writeFile(join(home, `${base}-key.pem`), keyPem, { mode: 0o600 });
}

async function follow(log = new CapturedLog()): Promise<Certificates> {
  const flags = { 'cert-dir': home, 'node-name': 'n1' };
  const { config } = await loadConfig({ flags, env: {}, home, cwd: home, hostname: 'n1' });
  const options = { config, log, audit: { recordNodeAction: () => undefined }, reloads: [] };
  const certificates = await watchCertificates(shutdown, options);
  if (certificates === undefined) throw new Error('the node has no TLS');
  return certificates;
}

const otherCa = (): Promise<NewAuthority> => createAuthority(builtInProfiles.ca, new Date());

it.each<[string, () => Promise<CertificateWithKey>]>([
  ['was issued for node n2', () => issue({ ...n1, nodeId: 'n2' })],
  ['was not issued by any CA', async () => issue(n1, new Date(), await otherCa())],
  ['expired on', () => issue(n1, inDays(-400))],
  ['clientAuth is required', () => issue({ type: 'server', hosts: [] })],
  [
    'has no END line',
    async () => ({ ...(await issue(n1)), certificatePem: '-----BEGIN CERTIFICATE-----\nMII' }),
  ],
])('keeps its certificate when a new one %s', async (reason, make) => {
  const { peer } = await follow();
  const before = peer.content;
  await install('peer', await make());
  await expect(peer.reload()).rejects.toMatchObject({ code: 'CONFIG' });
  expect(peer.refusal).toContain(reason);
  expect(peer.content).toBe(before);
});

it('does not drop the CA of its own certificate', async () => {
  const { server } = await follow();
  await writeFile(join(home, 'ca.pem'), (await otherCa()).certificatePem);
  await expect(server.reload()).rejects.toThrow('was not issued by any CA');
});

it('activates a not-yet-valid certificate once it becomes valid', async () => {
  vi.useFakeTimers({ toFake: ['Date', 'setTimeout', 'clearTimeout'] });
  await install('peer', await issue(n1));
  const { peer } = await follow();
  const early = await issue(n1, inDays(1));
  await install('peer', early);
  await expect(peer.reload()).rejects.toThrow('is not valid before');
  vi.setSystemTime(inDays(1));
  vi.advanceTimersByTime(5000);
  await until('the new certificate', () => peer.refusal === undefined || undefined);
  expect(`${peer.content.certificate}`).toBe(early.certificatePem);
});

it('warns before its certificate expires, and logs the expiry immediately', async () => {
  vi.useFakeTimers({ toFake: ['Date', 'setTimeout', 'clearTimeout'] });
  const log = new CapturedLog();
  const { peer } = await follow(log);
  const levels = () =>
    log.lines.filter(({ facts }) => facts.use === 'peer').map(({ level }) => level);
  vi.setSystemTime(peer.content.certificate.validToDate.getTime() - 10_000);
  vi.advanceTimersByTime(9000);
  expect(levels()).toEqual(['warn']);
  vi.advanceTimersByTime(30_000);
  expect(levels()).toEqual(['warn', 'error']);
});

it('stops trusting an issuing CA when it expires', async () => {
  vi.useFakeTimers({ toFake: ['Date', 'setTimeout', 'clearTimeout'] });
  const office = await issued('office', await issued('company'), { isCa: true, days: 1 });
  await writeFile(join(home, 'ca.pem'), ca.certificatePem + office.pem);
  const { server } = await follow();
  const trusted = () => `${server.content.credentials.ca}`.includes('TRUSTED CERTIFICATE');
  const changes: boolean[] = [trusted()];
  server.onChange(() => changes.push(trusted()));
  vi.setSystemTime(inDays(2));
  vi.advanceTimersByTime(3000);
  expect(changes).toEqual([true, false]);
});

it('reports the issuing CA from a bundle', async () => {
  const stale = await createAuthority({ ...builtInProfiles.ca, validityMs: dayMs }, inDays(-5));
  await writeFile(
    join(home, 'ca.pem'),
    [stale, ca, await otherCa()].map((one) => one.certificatePem).join(''),
  );
  const unmanaged = { isManaged: false, manages: () => false };
  const reported = certificateInfos(await follow(), unmanaged).find(({ use }) => use === 'ca');
  expect(reported?.expiryMs).toBe(Math.floor(ca.authority.notAfter.getTime() / 1000) * 1000);
});

it("accepts cert-manager's files: RSA in PKCS #1, and an intermediate CA after the certificate", async () => {
  const root = await issued('company');
  const office = await issued('office', root, { isCa: true });
  const leaf = await issued('n1', office, { isRsa: true });
  const keyPem = `${createPrivateKey(leaf.keyPem).export({ type: 'pkcs1', format: 'pem' })}`;
  await install('server', { certificatePem: leaf.pem + office.pem, keyPem });
  await writeFile(join(home, 'ca.pem'), ca.certificatePem + root.pem);
  const { server } = await follow();
  expect(server.content.trustedChain.map(({ subject }) => subject)).toEqual(['CN=company']);
});

it.each(['in order', 'out of order'])(
  'closes a client connection when an intermediate CA expires (%s)',
  async (order) => {
    vi.useFakeTimers({ toFake: ['Date', 'setTimeout', 'clearTimeout'] });
    const company = await issued('company');
    const office = await issued('office', company, { isCa: true, days: 1 });
    const team = await issued('team', office, { isCa: true });
    const bob = await issued('bob', team);
    const chain = order === 'in order' ? team.pem + office.pem : office.pem + team.pem;
    await writeFile(join(home, 'ca.pem'), ca.certificatePem + company.pem);
    const log = new CapturedLog();
    const url = await serve(log);
    const identity = { cert: bob.pem + chain, key: bob.keyPem, rejectUnauthorized: false };
    const session = connect(url, identity);
    await once(session, 'remoteSettings');
    vi.setSystemTime(inDays(1));
    vi.advanceTimersByTime(10_000);
    session.destroy();
    expect(log.lines.map(({ facts }) => facts.reason)).toContainEqual(
      expect.stringContaining('"office" expires'),
    );
  },
);

it.each([
  ['its CA if the certificate file has no chain', false, ['CN=n1', 'CN=company']],
  ['only the chain in the certificate file', true, ['CN=n1', 'CN=office']],
])('sends %s', async (_, hasChain, expected) => {
  const company = await issued('company');
  const office = hasChain ? await issued('office', company, { isCa: true }) : undefined;
  const { pem, keyPem } = await issued('n1', office ?? company);
  await install('server', { certificatePem: pem + (office?.pem ?? ''), keyPem });
  await writeFile(join(home, 'ca.pem'), company.pem);
  const bob = await issued('bob', company);
  const identity = { cert: bob.pem, key: bob.keyPem, rejectUnauthorized: false };
  const session = connect(await serve(new CapturedLog()), identity);
  const [, socket] = (await once(session, 'connect')) as [unknown, TLSSocket];
  const subjects: string[] = [];
  for (let one = socket.getPeerX509Certificate(); one; one = one.issuerCertificate)
    subjects.push(one.subject);
  session.destroy();
  expect(subjects).toEqual(expected);
});

/** Serves clients with the installed certificates, and returns the URL. */
async function serve(log: CapturedLog): Promise<string> {
  const { server } = await follow(log);
  const parts = await TestServer.start({ policy: 'p, bob, *, consume\n' });
  shutdown.add(() => parts[Symbol.asyncDispose]());
  const { accept } = startTlsGrpcServer(
    {
      rpcs: [],
      gateway: lazyGateway(new CapturedLog()),
      interceptor: parts.gate,
      log,
    },
    server,
    undefined,
  );
  const limits = { connectionsMax: 64, connectionsPerAddressMax: 32 };
  const listener = await listenRpc({
    scheduler: new ConnectionScheduler(),
    host: '127.0.0.1',
    port: 0,
    log,
    limits,
    tls: accept,
  });
  shutdown.add(() => listener.close());
  return `https://127.0.0.1:${listener.port}`;
}
