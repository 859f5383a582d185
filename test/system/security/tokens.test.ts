import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Client } from '@grpc/grpc-js';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { api } from '../../../src/api/gen/messages.js';
import { accessService, keysService, kvService } from '../../../src/api/services.ts';
import { authMethods } from '../../../src/node/server/etcd/auth-service.ts';
import { kvMethods } from '../../../src/node/server/etcd/kv-service.ts';
import { mokv, type NodeProcess } from '../../support/processes/mokv-process.ts';
import {
  createGossipCluster,
  untilReady,
  untilVoters,
} from '../../support/processes/node-clusters.ts';
import { HttpClient } from '../../support/server/http-client.ts';
import { call, readAll } from '../../support/server/test-server.ts';
import { tokenClient } from '../../support/server/token-client.ts';

const key = 'app/a';
const rights = [
  { action: 'read', object: 'app/*' },
  { action: 'write', object: 'app/*' },
  { action: 'admin', object: 'cluster' },
];

describe('three nodes with token authentication', () => {
  let home: string;
  let nodes: readonly [NodeProcess, NodeProcess, NodeProcess];
  let root: Client;
  let names = 0;
  const credentials: Record<string, { token?: string | undefined; user?: string }> = {};
  const pem = (name: string) => readFile(join(home, '.mokv', `${name}.pem`), 'utf8');

  async function tlsOf(user?: string) {
    const own = user && { cert: await pem(`${user}-client`), key: await pem(`${user}-client-key`) };
    return { ca: await pem('ca'), ...own };
  }

  async function connect(node: NodeProcess, { token, user }: (typeof credentials)[string] = {}) {
    return tokenClient(node.endpoint, await tlsOf(user), token);
  }

  async function newToken(ttlMs = 0) {
    return (await call(root, accessService.createToken, { user: 'bob', ttlMs })).response;
  }

  async function logIn(password: string) {
    await call(root, accessService.changeSubject, { name: 'bob', password });
    using stranger = await connect(nodes[2]);
    const { response } = await call(stranger, authMethods.authenticate, { name: 'bob', password });
    return response?.token ?? expect.fail('no log-in');
  }

  beforeAll(async () => {
    home = await mkdtemp(join(tmpdir(), 'mokv-credentials-'));
    nodes = await createGossipCluster(home, ['--client-auth', 'certificate,token']);
    for (const node of nodes) node.spawn();
    await untilReady(nodes);
    await untilVoters(nodes[0], ['n1', 'n2', 'n3']);
    root = await connect(nodes[1], { user: 'root' });
    for (const name of ['bob', 'eve']) {
      await mokv(['cert', 'client', name], { env: { HOME: home } });
      await call(root, accessService.changeSubject, { name, add: true, grant: rights });
    }
    await call(root, accessService.removeSubject, { name: 'eve' });
    const revoked = await newToken();
    await call(root, accessService.revokeToken, { id: revoked?.token?.id ?? '' });
    Object.assign(credentials, {
      'a certificate': { user: 'bob' },
      'the certificate of a removed user': { user: 'eve' },
      'a token': { token: (await newToken())?.secret },
      'a wrong token': { token: 'mokv_wrong' },
      'an expired token': { token: (await newToken(1))?.secret },
      'a revoked token': { token: revoked?.secret },
      'a log-in with an earlier password': { token: await logIn('the first password') },
      'a log-in': { token: await logIn('the second password') },
    });
  });

  afterAll(async () => {
    root.close();
    await Promise.all(nodes.map((node) => node.end('SIGKILL')));
    await rm(home, { recursive: true });
  });

  async function codesOfAdministration(client: Client) {
    names += 1;
    const name = `user${names}`;
    const added = await call(client, accessService.changeSubject, { name, add: true });
    const made = await call(client, accessService.createToken, { user: name });
    return [
      added,
      made,
      await call(client, accessService.revokeToken, { id: made.response?.token?.id ?? '' }),
      await call(client, accessService.removeSubject, { name }),
      await call(client, accessService.listSubjects, {}),
    ].map(({ code }) => code);
  }

  /** Returns the status of each HTTP key operation, normalizing all successes to 200. */
  async function statusesOfKeys(http: HttpClient, token: string | undefined) {
    names += 1;
    const path = `/v1/keys/app/${names}`;
    const statuses = [];
    for (const line of ['PUT', 'GET', 'HEAD', 'GET ?prefix', 'GET ?watch&once&after=0', 'DELETE']) {
      const [method = '', query = ''] = line.split(' ');
      const { request, response } = http.open(
        method,
        path + query,
        token ? { authorization: `Bearer ${token}` } : {},
      );
      request.end();
      const { status, body } = await response;
      await body.toArray();
      statuses.push(status < 300 ? 200 : status);
    }
    return statuses;
  }

  it.each([
    ['a certificate', 'OK', 200],
    ['a token', 'OK', 200],
    ['a log-in', 'OK', 200],
    ['the certificate of a removed user', 'UNAUTHENTICATED', 401],
    ['a wrong token', 'UNAUTHENTICATED', 401],
    ['an expired token', 'UNAUTHENTICATED', 401],
    ['a revoked token', 'UNAUTHENTICATED', 401],
    ['a log-in with an earlier password', 'UNAUTHENTICATED', 401],
    ['nothing', 'UNAUTHENTICATED', 401],
  ])('respond to %s with %s, on the leader and through followers', async (kind, code, status) => {
    const { token, user } = credentials[kind] ?? {};
    const ask = async (node: NodeProcess) => {
      using client = await connect(node, credentials[kind]);
      using http = new HttpClient('HTTP/1.1', `https://${node.endpoint}`, await tlsOf(user));
      const codes = [
        (await call(client, kvService.set, { key })).code,
        (await call(client, kvService.get, { key })).code,
        (await call(client, keysService.batch, { operations: [{ set: { key } }] })).code,
        ...(await codesOfAdministration(client)),
      ];
      const put = await call(client, kvMethods.put, { key: Buffer.from(key) });
      const page = await http.ask('/metrics', undefined, token ? { authorization: token } : {});
      return [
        ...new Set(codes),
        put.code,
        ...new Set([page.status, ...(await statusesOfKeys(http, token))]),
      ];
    };
    const expected = [code, kind === 'nothing' ? 'INVALID_ARGUMENT' : code, status];
    expect(await Promise.all(nodes.map(ask))).toEqual([expected, expected, expected]);
  });

  it('reject every write in a burst with an invalid token, with no unknown outcomes', async () => {
    const env = { HOME: home, MOKV_TOKEN: `${credentials['a revoked token']?.token}` };
    const stdin = `set ${key} 1\n`.repeat(40);
    const { stdout } = await mokv(['batch', '-e', nodes[0].endpoint], { env, stdin });
    expect(`${stdout}`.match(/^ERR \w+/gm)).toEqual(Array(40).fill('ERR UNAUTHENTICATED'));
  });

  it('admit only policy file users without a quorum, and keep tokens and logins across a crash', async () => {
    const [last, ...others] = nodes;
    const kinds = [
      { user: 'root' },
      credentials['a certificate'],
      credentials['a token'],
      credentials['a log-in'],
    ];
    const staleReads = () =>
      Promise.all(
        kinds.map(async (kind) => {
          using client = await connect(last, kind);
          return (
            await call(client, kvService.get, {
              key,
              consistency: api.Consistency.CONSISTENCY_STALE,
            })
          ).code;
        }),
      );
    using watcher = await connect(last, credentials['a token']);
    const watch = readAll(watcher, keysService.watch, { range: { prefix: 'app/' } });
    await Promise.all(others.map((node) => node.end('SIGKILL')));
    expect((await watch).code).toBe('UNAVAILABLE');
    await expect
      .poll(staleReads, { timeout: 20_000 })
      .toEqual(['OK', 'UNAVAILABLE', 'UNAVAILABLE', 'UNAVAILABLE']);
    await last.end('SIGKILL');
    for (const node of nodes) node.spawn();
    await untilReady(nodes);
    expect(await staleReads()).toEqual(['OK', 'OK', 'OK', 'OK']);
  });
});
