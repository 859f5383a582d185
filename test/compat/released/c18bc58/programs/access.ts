// What this release added for access control: users, roles, tokens, restoring users, and `createSsl`.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { Client } from '@grpc/grpc-js';
import type * as mokv from 'mokv';
import { connect } from 'mokv';
import { createSsl } from 'mokv/grpc-js';
import { startNode } from 'mokv/node';

const [home = '', port = '', gossipPort = ''] = process.argv.slice(2);
await using node = await startNode({
  home,
  config: {
    'rpc-port': port,
    'bind-addr': `127.0.0.1:${gossipPort}`,
    'metrics-port': '0',
    'data-dir': join(home, 'data'),
    'log-level': 'error',
    'client-auth': ['certificate', 'token'],
  },
});
const call: mokv.CallOptions = { timeoutMs: 30_000 };
await using kv = await node.connect({ timeoutMs: 30_000 });
const { access, cluster } = kv;
const address = `${node.address.host}:${node.address.port}`;
const { ca, cert, key } = node.certificates;

const reading = { action: 'read', object: 'jobs/*' };
const writing = { action: 'write', object: 'jobs/*' };
const role = { name: 'readers', isRole: true };
await access.changeSubject({ ...role, add: true, grant: [reading] }, call);
const certificate = { serial: '1A2B', expiresMs: Date.now() + 3_600_000 };
const user: mokv.SubjectChange = {
  name: 'ann',
  add: true,
  grant: [writing],
  grantRoles: ['readers'],
  password: 'correct horse battery',
  certificate,
};
const { subject, warnings } = await access.changeSubject(user);
assert.ok(subject?.hasPassword && subject.createdMs && Array.isArray(warnings));
assert.deepEqual(
  [subject.roles, subject.rules?.[0]?.action, subject.certificates?.[0]?.serial],
  [['readers'], 'write', '1A2B'],
);
const question = { action: 'consume', object: 'jobs/1' };
const { users, origins } = await access.whoCanAndWhy(question, { at: node.address });
assert.ok(users.includes('ann') && origins.length === users.length);
assert.ok((await access.explain({ ...question, user: 'ann' })).origins.length > 0);
assert.match(
  (await access.explain({ ...question, user: 'ann', object: 'x' })).grantCommand,
  /^mokv /,
);

const { token, secret } = await access.createToken(
  { user: 'ann', ttlMs: 3_600_000, note: 'ci' },
  call,
);
assert.ok(token?.id && token.expiresMs && token.user === 'ann' && token.note === 'ci');
const tokenFile = join(home, 'ann.token');
writeFileSync(tokenFile, secret, { mode: 0o600 });
Object.assign(process.env, { HOME: home, MOKV_ENDPOINTS: address });
const options: mokv.TokenOptions = { tls: true, ca, serverName: 'localhost', token: secret };
await using byValue = await connect(address, options);
await using byFile = await connect({ ca, tokenFile });
for (const client of [byValue, byFile]) {
  const identity = await client.access.whoAmI(call);
  assert.deepEqual([identity.tokenId, identity.takesTokens], [token.id, true]);
  await client.set('jobs/1', 'a', call);
  assert.equal((await client.get('jobs/1', call)).author?.user, 'ann');
}

const backup: Uint8Array[] = [];
for await (const part of cluster.saveSnapshot()) if (part.data) backup.push(part.data);
await access.changeSubject({ name: 'ann', revoke: [writing], revokeRoles: ['readers'] });
await assert.rejects(byValue.get('jobs/1', call), { code: 'PERMISSION_DENIED' });
await access.revokeToken(token.id, call);
await assert.rejects(byValue.get('jobs/1', call), { code: 'UNAUTHENTICATED' });
await access.removeSubject({ name: 'ann' });
await access.removeSubject(role, call);
const hasUser = async (): Promise<boolean> =>
  (await access.listSubjects(call)).subjects.some(({ name }) => name === 'ann');
assert.equal(await hasUser(), false);
const read = async function* (): AsyncIterable<Uint8Array> {
  yield* backup;
};
assert.equal((await cluster.restoreSnapshot({ read }, { withUsers: true })).keepsVersions, true);
assert.equal(await hasUser(), true);

const stub = new Client(
  `mokv:///${address}`,
  createSsl(readFileSync(ca), readFileSync(key), readFileSync(cert)),
);
await promisify(stub.waitForReady.bind(stub))(Date.now() + 30_000);
stub.close();
const require = createRequire(import.meta.url);
assert.equal(typeof require('mokv/grpc-js').createSsl, 'function');
require.resolve('mokv/proto/openapi.yaml');
