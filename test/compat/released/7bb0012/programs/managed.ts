// What this release added: the cluster's own policy and gossip keys, backup coverage, and reports on clients.
import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { generateKeyPairSync, randomBytes } from 'node:crypto';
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

// An embedded node cannot be managed, so this program runs `mokv serve`.
const ports = ['--rpc-port', port, '--bind-addr', `127.0.0.1:${gossipPort}`, '--metrics-port', '0'];
execFileSync(process.execPath, [bin, 'init', ...ports], { env, stdio: 'pipe' });
const settings = ['--backup-dir', join(home, 'backups')];
const server = spawn(process.execPath, [bin, 'serve', ...settings], { env, stdio: 'ignore' });
const exited = once(server, 'exit');
await using _server = {
  async [Symbol.asyncDispose]() {
    server.kill('SIGKILL');
    await exited;
  },
};

const address = `127.0.0.1:${port}`;
const call: mokv.CallOptions = { timeoutMs: 60_000 };
const certDir = join(home, '.mokv');
await using kv = await connect(address, {
  ca: join(certDir, 'ca.pem'),
  cert: join(certDir, 'root-client.pem'),
  key: join(certDir, 'root-client-key.pem'),
  program: 'billing',
  ...call,
});
const { access, cluster, gossip } = kv;

const { id: leaseId } = await kv.grantLease(600_000);
await kv.set('jobs/1', 'a', { leaseId });
const holder = (await kv.leases({ leaseId }))[0]?.holder;
assert.ok(holder?.program === 'billing' && holder.address.startsWith('127.0.0.1'));

type Status = Awaited<ReturnType<mokv.ClusterClient['status']>>;

async function untilStatus(holds: (status: Status) => unknown): Promise<Status> {
  for (;;) {
    const status = await cluster.status();
    if (holds(status)) return status;
    await new Promise((resolve) => setTimeout(resolve, 50));
  }
}

const status = await untilStatus(
  ({ sharedState, backupCoverage }) => sharedState?.policy?.state === 'current' && backupCoverage,
);
assert.deepEqual([status.nodeVersion, status.caKeyWarning], [process.version, '']);
assert.ok(!status.rotation?.step && !status.auditedPrefixes?.reads?.length);
assert.partialDeepStrictEqual(status.backupCoverage?.members, [
  { id: status.nodeId, settings: ['backup-dir'] },
]);
await assert.rejects(cluster.dismissBackups(call), { code: 'CONDITION_FAILED' });

const policy = `${readFileSync(join(certDir, 'policy.csv'), 'utf8')}p, bob, jobs/*, read\n`;
assert.ok((await access.commitPolicy({ policy }, call)).digest);
await untilStatus(
  ({ sharedState }) =>
    sharedState?.policy?.version === (status.sharedState?.policy?.version ?? 0) + 1,
);

const limits = { deadline: Date.now() + 60_000 };
const keys = await gossip.keysWithDetails('install', randomBytes(32), limits);
assert.deepEqual([keys.shared, keys.commitFailure, keys.answers.length], [true, '', 1]);

const { publicKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
await access.issueCertificate({
  change: { name: 'ann', add: true },
  publicKey: publicKey.export({ type: 'spki', format: 'der' }),
  ttlMs: 3_600_000,
});
const removed = await access.removeSubject({ name: 'ann', keepCertificates: true });
assert.equal(removed.certificatesRevoked, false);
assert.deepEqual((await access.listRevocations()).revocations, []);

const [member] = (await cluster.members()).members;
assert.ok(member?.state);

for await (const { clients, intervalMs, costly, unattributedLeases } of cluster.clients()) {
  assert.ok(Array.isArray(costly) && intervalMs >= 0 && unattributedLeases === 0);
  const own = clients.find(({ client }) => client?.program === 'billing');
  if (own?.requests) {
    assert.ok(own.client?.user === 'root' && own.connections && own.leases === 1);
    break;
  }
  await kv.get('jobs/1');
}
