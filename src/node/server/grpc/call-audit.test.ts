import type { Client } from '@grpc/grpc-js';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { FakeAudit } from '../../../../test/support/server/fake-ports.ts';
import { messagesOf, openStream, sendAll } from '../../../../test/support/server/grpc-streams.ts';
import { call, readAll, TestServer } from '../../../../test/support/server/test-server.ts';
import { api } from '../../../api/gen/messages.js';
import {
  accessService,
  clusterService,
  gossipService,
  keysService,
  kvService,
} from '../../../api/services.ts';
import { MokvError } from '../../../shared/errors.ts';
import { sha256Of } from '../../../shared/sha256.ts';

const policy = `
p, root, *, produce
p, root, *, consume
p, root, cluster, admin
p, writer, app/*, produce
`;

let server: TestServer;
let root: Client;
let writer: Client;

const start = async (writes: readonly string[], reads: readonly string[]): Promise<void> => {
  server = await TestServer.start({ policy, audit: new FakeAudit(writes, reads) });
  root = await server.connectAs('root');
  writer = await server.connectAs('writer');
  server.node.put('app/a', '1');
  await server.untilCaughtUp();
};

afterEach(() => server.stop());

describe('administration', () => {
  beforeEach(() => start([], []));

  it('records the rules that a new policy adds and removes', async () => {
    const next = policy.replace('p, writer, app/*, produce', '# nobody\np, eve, x, consume');
    await call(root, accessService.setPolicy, { policy: next });
    expect(server.audit.acts[0]?.object).toMatchObject({
      added: ['p, eve, x, consume'],
      removed: ['p, writer, app/*, produce'],
    });
  });

  it('has a rule for every method that needs admin', () => {
    const without = server.rpcs.filter(({ requires, audit }) => {
      const needsAdmin = requires.type === 'cluster' && !requires.actions.includes('observe');
      return needsAdmin && audit === undefined;
    });
    expect(without.map(({ path }) => path)).toEqual([]);
  });

  it('is recorded with its object, also when it is denied or fails, and never with a secret', async () => {
    const key = Buffer.alloc(16, 7);
    await call(root, clusterService.addMember, { id: 'n2', addr: 'b:1', nonVoter: true });
    await call(writer, clusterService.removeMember, { id: 'n2' });
    await call(root, clusterService.setLogLevel, {});
    await call(root, clusterService.setLogLevel, { level: 'debug' });
    await call(root, accessService.setPolicy, { policy: 'p, root', validateOnly: true });
    await call(root, accessService.setPolicy, { policy: '', model: 'other', validateOnly: true });
    await call(root, gossipService.keys, { operation: 'install', key });
    await call(root, gossipService.sendEvent, { name: 'deploy', payload: Buffer.from('secret') });
    await call(root, accessService.getPolicy, {});
    await call(root, kvService.set, { key: 'app/a', value: Buffer.from('1') });
    expect(server.audit.lines).toEqual([
      'root admin AddMember {"member":"n2","address":"b:1","non_voter":true} OK',
      'writer admin RemoveMember {"member":"n2"} PERMISSION_DENIED',
      'root admin SetLogLevel {"level":"debug"} OK',
      `root admin SetPolicy {"policy_sha256":"${sha256Of('p, root')}","dry_run":true} INVALID_ARGUMENT`,
      `root admin SetPolicy {"policy_sha256":"${sha256Of('')}","model_sha256":"${sha256Of('other')}","dry_run":true} INVALID_ARGUMENT`,
      `root admin Keys {"operation":"install","key_sha256":"${sha256Of(key)}"} OK`,
      'root admin SendEvent {"name":"deploy"} OK',
    ]);
    const [first] = server.audit.acts;
    expect(first?.caller.peer).toMatch(/^127\.0\.0\.1:\d+$/);
    expect(first?.caller.auth.sslPeerCertificate?.fingerprint256).toMatch(/^[0-9A-F:]{95}$/);
  });
});

describe('writes of audited keys', () => {
  beforeEach(() => start(['app/', 'cfg/*'], []));

  it('are recorded with their outcomes', async () => {
    const value = Buffer.from('value');
    await call(root, kvService.set, { key: 'app/b', value });
    await call(root, kvService.set, { key: 'other', value });
    await call(root, kvService.get, { key: 'app/b' });
    await call(writer, kvService.delete, { key: 'cfg/a' });
    await call(root, kvService.set, { key: 'app/b', value, condition: { absent: true } });
    await call(root, keysService.deleteRange, { range: { prefix: 'ap' } });
    await call(root, keysService.deleteRange, { range: { prefix: 'ap' }, dryRun: true });
    await call(root, keysService.deleteRange, { range: { start: 'b', end: 'c' } });
    expect(server.audit.lines).toEqual([
      'root write Set:set {"key":"app/b"} OK',
      'writer write Delete:delete {"key":"cfg/a"} PERMISSION_DENIED',
      'root write Set:set {"key":"app/b"} CONDITION_FAILED',
      'root write DeleteRange:deleteRange {"prefix":"ap","keys":2} OK',
    ]);
    expect(server.audit.acts[0]?.revision).toBe(2);
  });

  it('record an unknown outcome', async () => {
    server.node.proposal = () => Promise.reject(new MokvError('OUTCOME_UNKNOWN', 'who knows'));
    await call(root, kvService.delete, { key: 'app/b' });
    expect(server.audit.lines).toEqual([
      'root write Delete:delete {"key":"app/b"} OUTCOME_UNKNOWN',
    ]);
  });

  it('are recorded one by one in a batch, a pipeline, an import and a transaction', async () => {
    const set = (key: string) => ({ set: { key, value: Buffer.from('1') } });
    await call(writer, keysService.batch, { operations: [set('app/1'), set('x'), set('cfg/1')] });
    const operations = [{ id: 1, operation: set('app/2') }];
    await messagesOf(openStream(writer, keysService.pipeline, { operations }), 1);
    await sendAll(writer, keysService.import, [{ items: [{ key: 'app/3' }] }]);
    await sendAll(writer, keysService.import, [{ items: [{ key: 'app/4' }, { key: 'cfg/2' }] }]);
    await call(root, keysService.txn, {
      compares: [{ key: 'app/a', version: 1 }],
      success: [{ delete: { key: 'app/1' } }, { touch: { key: 'app/none', ttlMs: 5 } }],
      failure: [set('app/5')],
    });
    expect(server.audit.lines).toEqual([
      'writer write Batch:set {"key":"cfg/1"} PERMISSION_DENIED',
      'writer write Batch:set {"key":"app/1"} OK',
      'writer write Pipeline:set {"key":"app/2"} OK',
      'writer write Import:set {"key":"app/3"} OK',
      'writer write Import:set {"key":"cfg/2"} PERMISSION_DENIED',
      'root write Txn:delete {"key":"app/1"} OK',
      'root write Txn:touch {"key":"app/none"} NOT_FOUND',
    ]);
  });

  it('are recorded for users without write permission, and for keys deleted with a lease', async () => {
    const nobody = await server.connectAs('nobody');
    await call(nobody, keysService.batch, { operations: [{ set: { key: 'app/1' } }, { get: {} }] });
    await sendAll(nobody, keysService.import, [{ items: [{ key: 'app/3' }] }]);
    await call(nobody, keysService.revokeLease, { leaseId: 1 });
    const { response } = await call(root, keysService.grantLease, { ttlMs: 60_000 });
    const leaseId = response?.leaseId ?? 0;
    await call(root, kvService.set, { key: 'app/leased', leaseId });
    await call(root, keysService.revokeLease, { leaseId });
    expect(server.audit.lines).toEqual([
      'nobody write Batch:set {"key":"app/1"} PERMISSION_DENIED',
      'nobody write Import:import {} PERMISSION_DENIED',
      'nobody write RevokeLease:revokeLease {} PERMISSION_DENIED',
      'root write Set:set {"key":"app/leased"} OK',
      'root write RevokeLease:revokeLease {"key":"app/leased"} OK',
    ]);
  });
});

it('records reads of audited keys: gets, ranges, watches, and writes that return previous values', async () => {
  await start([], ['app/']);
  await call(root, kvService.get, { key: 'app/a' });
  await call(root, kvService.get, { key: 'b' });
  await call(root, kvService.set, { key: 'app/a' });
  await call(root, kvService.set, { key: 'app/a', returnPrevious: true });
  await readAll(root, kvService.list, {});
  await readAll(writer, keysService.range, { range: { start: 'a', end: 'b' } });
  await readAll(root, keysService.range, { range: { prefix: 'b' } });
  await messagesOf(openStream(root, keysService.watch, { range: { prefix: 'app/a' } }), 1);
  const operations = [{ get: { key: 'app/x', consistency: api.Consistency.CONSISTENCY_STALE } }];
  await call(root, keysService.batch, { operations });
  expect(server.audit.lines).toEqual([
    'root read Get:get {"key":"app/a"} OK',
    'root read Set:set {"key":"app/a"} OK',
    'root read List:list {"prefix":""} OK',
    'writer read Range:list {"start":"a","end":"b"} PERMISSION_DENIED',
    'root read Watch:watch {"prefix":"app/a"} OK',
    'root read Batch:get {"key":"app/x"} NOT_FOUND',
  ]);
});
