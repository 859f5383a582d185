import { once } from 'node:events';
import { appendFile, copyFile, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { until } from '../../support/poll.ts';
import { CommandProcess, mokv, type NodeProcess } from '../../support/processes/mokv-process.ts';
import {
  createGossipCluster,
  untilReady,
  untilVoters,
} from '../../support/processes/node-clusters.ts';

// The tests run in order, and revocations carry over.
describe('three nodes with a CRL', () => {
  let home: string;
  let nodes: readonly [NodeProcess, NodeProcess, NodeProcess];

  const file = (name: string): string => join(home, '.mokv', name);

  beforeAll(async () => {
    home = await mkdtemp(join(tmpdir(), 'mokv-revocation-'));
    const flags = [
      ...['--tls-crl-file', file('nodes-crl.pem'), '--tls-min-version', 'TLS1.3'],
      ...['--tls-ciphers', 'TLS_AES_256_GCM_SHA384'],
    ];
    nodes = await createGossipCluster(home, flags);
    await run('cert', 'client', 'alice');
    const rules = ['alice', 'n2'].map((user) => `p, ${user}, *, produce\np, ${user}, *, consume\n`);
    await appendFile(file('policy.csv'), rules.join(''));
    await revoke();
    for (const node of nodes) node.spawn();
    await untilReady(nodes);
    await untilVoters(nodes[0], ['n1', 'n2', 'n3']);
  });

  afterAll(async () => {
    await Promise.all(nodes.map((node) => node.end('SIGKILL')));
    await rm(home, { recursive: true });
  });

  async function run(...words: readonly string[]): Promise<void> {
    const result = await mokv(words, { env: { HOME: home } });
    expect(result).toMatchObject({ code: 0, stderr: '' });
  }

  /** Revokes like an operator would: updates the CRL next to the CA key, then copies it to the nodes. */
  async function revoke(...names: readonly string[]): Promise<void> {
    const offline = { env: { HOME: join(home, 'without-credentials') } };
    const result = await mokv(
      ['cert', 'revoke', '--offline', '--dir', file(''), ...names.map(file)],
      offline,
    );
    expect(result).toMatchObject({ code: 0 });
    await copyFile(file('crl.pem'), file('nodes-crl.pem'));
  }

  function as(name: string): Record<string, string> {
    return { MOKV_CERT: file(`${name}.pem`), MOKV_KEY: file(`${name}-key.pem`) };
  }

  it('reject a peer certificate used as a client certificate', async () => {
    const result = await nodes[0].run(['set', 'a', '1'], { env: as('n2-peer') });
    expect(result).toMatchObject({ code: 5, stdout: '' });
    expect(result.stderr).toMatch(
      /^mokv: the certificate identifies node n2, .*\nhint: .*cert client/,
    );
  });

  it.each([
    [{ maxVersion: 'TLSv1.2' }, 'ERR_SSL_TLSV1_ALERT_PROTOCOL_VERSION'],
    [{ ciphers: 'TLS_AES_128_GCM_SHA256' }, 'ERR_SSL_SSL/TLS_ALERT_HANDSHAKE_FAILURE'],
  ] as const)('enforce the TLS settings and reject %j', async (options, code) => {
    const { rpc: port } = nodes[0].ports;
    const socket = connect({ port, ...options, rejectUnauthorized: false });
    const [error] = await once(socket, 'error');
    expect(error).toMatchObject({ code });
  });

  it("close a revoked user's watch and keep serving other users", async () => {
    const endpoints = nodes.map(({ endpoint }) => endpoint).join(',');
    const env = { HOME: home, MOKV_ENDPOINTS: endpoints, ...as('alice-client') };
    const watch = new CommandProcess(['watch', 'a'], env);
    await watch.printed('watching');
    await revoke('alice-client.pem');
    const refused = { code: 5, stderr: expect.stringContaining('"alice" has been revoked') };
    expect(await watch.end()).toMatchObject(refused);
    for (const node of nodes) {
      await node.logged('revocation list reloaded');
      expect(await node.run(['get', 'a'], { env: as('alice-client') })).toMatchObject(refused);
      expect(await node.run(['set', 'a', '1'])).toMatchObject({ code: 0 });
    }
    const told = await until('an event', async () => {
      const { stdout } = await mokv(['events'], { env: { HOME: home, MOKV_ENDPOINTS: endpoints } });
      return stdout.includes('its connections were closed') ? stdout : undefined;
    });
    expect(told).toContain('denied  the certificate of "alice" has been revoked');
  });

  it('reject connections to and from a revoked node, and continue without it', async () => {
    const [first, second, third] = nodes;
    await revoke('n3-peer.pem');
    await until('n3 to be left alone', async () => !(await third.isReady()) || undefined);
    const reason = /the certificate of \\"n3\\" has been revoked/.source;
    await until('both directions to be refused', () => {
      const log = first.log + second.log;
      const isRefused = (what: string) => new RegExp(`${reason}.*"msg":"${what}"`).test(log);
      return (isRefused('peer failed') && isRefused('raft connection refused')) || undefined;
    });
    expect(await first.run(['set', 'without', 'n3'])).toMatchObject({ code: 0 });
    expect(await second.run(['get', 'without'])).toMatchObject({ code: 0, stdout: 'n3' });
  });
});

it('a node fails to start with a CRL from an untrusted CA', async () => {
  const home = await mkdtemp(join(tmpdir(), 'mokv-foreign-crl-'));
  const env = { HOME: home };
  await mokv(['cert', 'ca', '--dir', join(home, 'other')], { env });
  await mokv(['cert', 'revoke', '--dir', join(home, 'other')], { env });
  const list = join(home, 'other', 'crl.pem');
  const flags = ['--bind-addr', '127.0.0.1:2001', '--rpc-port', '2002', '--metrics-port', '0'];
  for (const command of [['serve', '--check-config'], ['serve']]) {
    expect(await mokv([...command, ...flags, '--tls-crl-file', list], { env })).toMatchObject({
      code: 78,
      stderr: expect.stringContaining(`${list}: the CRL is not signed by a trusted CA`),
    });
  }
  await rm(home, { recursive: true });
});
