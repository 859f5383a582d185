import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { scaledRuns } from '../../../../../test/support/run-length.ts';
import { mokv } from '../../../../api/gen/messages.js';
import { modelText } from '../../../../pki/default-acl.ts';
import { sha256Of } from '../../../../shared/sha256.ts';
import { Store } from '../../../kv/store.ts';
import { summarizeStore } from '../../../kv/store-summary.ts';
import {
  encodedSubjectsBytes,
  readSubject,
  type SubjectChange,
  withSubjectChange,
} from '../../../kv/subjects.ts';
import { noTrust } from '../../../kv/trust.ts';
import { compilePolicy } from '../policy.ts';
import { ClusterUsers } from './cluster-users.ts';
import { ConnectionUsers } from './connection-users.ts';

const names = ['al', 'bo', 'ops', 'dev', 'filed'];
const secrets = ['1', '2', 'password'];

function createNode() {
  const freshness = { lagMs: 0, isStale: false, isCurrent: true };
  return {
    id: 'n1',
    leader: undefined,
    isDiverged: false,
    freshness,
    summary: { ...summarizeStore(new Store()) },
  };
}
type Node = ReturnType<typeof createNode>;

async function usersOf(node: Node): Promise<ClusterUsers> {
  const policy = 'p, filed, a/1, read\np, dev, b, read\ng, filed, ops\n';
  const model = `${modelText}\n[role_definition]\ng = _, _\n`.replace(
    'm = r.sub == p.sub',
    'm = g(r.sub, p.sub)',
  );
  const files = { policy, model, policyFile: 'policy', modelFile: 'model' };
  return new ClusterUsers(node, { policy: compilePolicy(files) }, true);
}

function apply(node: Node, change: Partial<SubjectChange>): void {
  const none = { version: 0, loginKey: 'key', name: '', subject: undefined };
  node.summary.subjects = withSubjectChange(node.summary.subjects, { ...none, ...change });
}

function decisionsOf(users: ClusterUsers) {
  users.stalenessError();
  return names.map((name) => ({
    reads: ['a/1', 'a/2', 'b', 'c'].filter((key) => users.policy.allowsKey(name, 'consume', key)),
    credentials: secrets.map((secret) => users.findCredential(name + secret)),
  }));
}

const changes = fc
  .record({
    name: fc.constantFrom(...names),
    objects: fc.option(fc.subarray(['a/*', 'a/2', 'b', 'c'])),
    roles: fc.subarray(['ops', 'dev']),
    tokens: fc.subarray(['1', '2']),
    hasPassword: fc.boolean(),
    expiresMs: fc.nat(),
  })
  .map(({ name, objects, roles, tokens, hasPassword, expiresMs }) => {
    if (objects === null) return { name };
    const subject = readSubject({
      name,
      roles,
      rules: objects.map((object) => ({ action: 'read', object })),
      tokens: tokens.map((id) => ({ id, hash: sha256Of(name + id), expiresMs })),
      passwordHash: hasPassword ? sha256Of(`${name}password`) : '',
    });
    return { name, subject };
  });

it('decides the same after any changes as a node that starts from the result', async () => {
  const steps = fc.array(fc.tuple(fc.array(changes, { maxLength: 3 }), fc.boolean()));
  await fc.assert(
    fc.property(steps, async (batches) => {
      const node = createNode();
      const users = await usersOf(node);
      for (const [batch, isStale] of batches) {
        for (const change of batch) apply(node, change);
        node.freshness.isStale = isStale;
        expect(decisionsOf(users)).toEqual(decisionsOf(await usersOf(node)));
        const encoded = mokv.v1.StoredSubjects.encode({
          subjects: [...node.summary.subjects.byName.values()],
        });
        expect(encodedSubjectsBytes(node.summary.subjects)).toBe(encoded.finish().length);
      }
    }),
    { numRuns: scaledRuns(100) },
  );
});

it('rebuilds nothing for a trust change, and nothing of one user for a change to another', async () => {
  const node = createNode();
  const users = await usersOf(node);
  let reads = 0;
  const al = readSubject({ name: 'al', tokens: [{ hash: sha256Of('al1') }] });
  const subject = new Proxy(al, {
    get: (target, field: keyof typeof al) => {
      if (field === 'rules' || field === 'tokens') reads += 1;
      return target[field];
    },
  });
  const readsAfter = (change: Partial<SubjectChange>): number => {
    reads = 0;
    apply(node, change);
    decisionsOf(users);
    encodedSubjectsBytes(node.summary.subjects);
    return reads;
  };
  expect(readsAfter({ name: 'al', subject })).toBeGreaterThan(0);
  const { policy } = users;
  expect(readsAfter({ trust: { pendingVoters: ['n2'] } })).toBe(0);
  expect(users.policy).toBe(policy);
  expect(readsAfter({ name: 'bo', subject: readSubject({ name: 'bo' }) })).toBe(0);
});

it('tells token clients to retry while a restarted node has yet to apply "token enable"', async () => {
  const node = createNode();
  node.freshness.isStale = true;
  let logged = { ...noTrust, acceptsTokens: true };
  const users = new ClusterUsers(node, await usersOf(node), undefined, () => logged);
  const refusal = () => new ConnectionUsers(users, {}).authenticate('secret').refusal;
  expect(refusal()?.code).toBe('UNAVAILABLE');
  logged = noTrust;
  expect(refusal()?.message).toBe('tokens are disabled');
});
