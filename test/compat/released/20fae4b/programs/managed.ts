// What this release added for managed clusters: invitations, issuing and revoking certificates, and CA rotation.
import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { generateKeyPairSync, X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import type * as mokv from 'mokv';
import { connect } from 'mokv';

const [home = '', port = '', gossipPort = ''] = process.argv.slice(2);
const require = createRequire(import.meta.url);
const bin = join(
  dirname(require.resolve('mokv/package.json')),
  require('mokv/package.json').bin.mokv,
);
const env = { ...process.env, HOME: home };
const run = (...args: string[]) =>
  execFileSync(process.execPath, [bin, ...args], { env, stdio: 'pipe' });

// An embedded node cannot be managed, so this program runs `mokv serve`.
run('init', '--rpc-port', port, '--bind-addr', `127.0.0.1:${gossipPort}`, '--metrics-port', '0');
const server = spawn(process.execPath, [bin, 'serve'], { env, stdio: 'ignore' });
const exited = once(server, 'exit');
await using _server = {
  async [Symbol.asyncDispose]() {
    server.kill('SIGKILL');
    await exited;
  },
};

const at: mokv.HostPort = { host: '127.0.0.1', port: Number(port) };
const address = `${at.host}:${at.port}`;
const call: mokv.CallOptions = { timeoutMs: 30_000 };
const certDir = join(home, '.mokv');
await using kv = await connect(address, {
  ca: join(certDir, 'ca.pem'),
  cert: join(certDir, 'root-client.pem'),
  key: join(certDir, 'root-client-key.pem'),
  timeoutMs: 30_000,
});
const { access } = kv;
await kv.set('jobs/1', 'a');
const status = await kv.cluster.status();
assert.ok(status.managed && status.certificates.some(({ managed }) => managed));

const invited = await access.createInvitation({ ttlMs: 600_000, addrs: [address] }, call);
const { invitation } = invited;
assert.ok(invitation?.id && invitation.createdMs && invitation.expiresMs);
assert.ok(invitation.creator === 'root' && !invitation.usedBy && !invitation.usedMs);
assert.match(invited.token, /^mokv-join-/);
assert.deepEqual([invited.addrs, invited.certDir], [[address], certDir]);
assert.ok(Array.isArray(invited.warnings) && Array.isArray(invited.members));
const invitationIds = async () =>
  (await access.listInvitations(call)).invitations.map(({ id }) => id);
assert.deepEqual(await invitationIds(), [invitation.id]);
assert.equal((await access.revokeInvitation(invitation.id, call)).invitation?.id, invitation.id);
assert.deepEqual(await invitationIds(), []);

async function issue(change: mokv.SubjectChange) {
  const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const { subject, certificate, ca, warnings } = await access.issueCertificate(
    { change, publicKey: publicKey.export({ type: 'spki', format: 'der' }), ttlMs: 3_600_000 },
    call,
  );
  const { serialNumber: serial } = new X509Certificate(certificate);
  const record = subject?.certificates?.find((one) => one.serial === serial);
  assert.ok(record?.issuedMs && record.issuer && Array.isArray(warnings));
  const tls = {
    ca: Buffer.from(ca),
    cert: Buffer.from(certificate),
    key: Buffer.from(privateKey.export({ type: 'pkcs8', format: 'pem' })),
  };
  const read = async (): Promise<void> => {
    await using client = await connect(address, { ...tls, timeoutMs: 30_000 });
    await client.get('jobs/1');
  };
  await read();
  return { certificate, serial, read };
}

const first = await issue({
  name: 'ann',
  add: true,
  grant: [{ action: 'read', object: 'jobs/*' }],
});
const second = await issue({ name: 'ann' });
const { results, warnings } = await access.revokeCertificates(
  {
    targets: [
      { certificate: first.certificate, clusterId: status.clusterId },
      { serial: '1A2B', maySkip: true },
    ],
  },
  call,
);
const [revoked, skipped] = results;
assert.ok(skipped?.refusal && skipped.hint && Array.isArray(warnings));
assert.equal(revoked?.revocations?.[0]?.serial, first.serial);
await assert.rejects(first.read(), { code: 'UNAUTHENTICATED' });
await second.read();
const [revocation] = (await access.listRevocations({ at })).revocations;
assert.ok(revocation?.user === 'ann' && revocation.revokedMs && revocation.expiresMs);
await access.revokeCertificates({ targets: [{ user: 'ann' }, { user: 'unknown' }], force: true });
await assert.rejects(second.read(), { code: 'UNAUTHENTICATED' });

const issuedMs = Date.now();
const certificate = {
  serial: '3C4D',
  issuedMs,
  expiresMs: issuedMs + 3_600_000,
  issuer: '0123456789ABCDEF',
};
const { subject } = await access.changeSubject({ name: 'bob', add: true, certificate });
assert.partialDeepStrictEqual(subject?.certificates, [certificate]);
const removed = await access.removeSubject({ name: 'bob' });
assert.deepEqual([removed.certificatesRevoked, removed.revocationSkipped], [true, false]);

const nextDir = join(home, 'next');
run('cert', 'init', '--dir', nextDir);
const next = readFileSync(join(nextDir, 'ca.pem'), 'utf8');
const nextKey = readFileSync(join(nextDir, 'ca-key.pem'), 'utf8');
const before = await access.getRotation();
assert.deepEqual([before.step, before.nodeId], ['', status.nodeId]);
const replacement = await access.createInvitation({ addrs: [address], replaces: 'n2' });
assert.equal(replacement.invitation?.replaces, 'n2');
const distribute = { step: 'distribute', certificate: next };
assert.equal((await access.advanceRotation(distribute, call)).canceledInvitations, 1);
await access.installAuthority({ ...distribute, key: nextKey }, { at });
await access.advanceRotation({ step: 'trust', certificate: next });
const rotation = await access.getRotation({ at });
assert.deepEqual(
  [rotation.step, rotation.certificate, rotation.oldFingerprint, rotation.failure],
  ['trust', next, before.signerFingerprint, ''],
);
assert.ok(rotation.trustedMs > 0 && Array.isArray(rotation.oldConnections));
