import { once } from 'node:events';
import { copyFile, cp, mkdtemp, readdir, readFile, rename, rm, symlink } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect as connectTls, type TLSSocket } from 'node:tls';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { kvService } from '../../../src/api/services.ts';
import { connect } from '../../../src/client/connect.ts';
import type { KvClient } from '../../../src/client/kv-client.ts';
import { runCommand } from '../../support/cli/command-run.ts';
import { until } from '../../support/poll.ts';
import { CommandProcess, NodeProcess } from '../../support/processes/mokv-process.ts';
import { untilReady, untilVoters } from '../../support/processes/node-clusters.ts';
import { SteadyWriter } from '../../support/processes/steady-writer.ts';
import { RawClient } from '../../support/raw-client.ts';
import { waitForClose } from '../../support/transport/test-transport.ts';

const names = ['n1', 'n2', 'n3'] as const;

// The tests run in order, and each uses the files left by the previous one.
describe('three nodes under steady writes', () => {
  let home: string;
  const nodes: NodeProcess[] = [];
  let client: KvClient;
  let writers: SteadyWriter[] = [];
  let watch: CommandProcess;
  /** One plain grpc-js client per node. They are leader-unaware, so followers forward their writes. */
  let plain: readonly RawClient[] = [];
  const formerPlain: RawClient[] = [];

  const file = (name: string): string => join(home, '.mokv', name);
  const endpoints = (): string => nodes.map(({ endpoint }) => endpoint).join(',');
  const run = (...words: string[]) =>
    runCommand(words, { environment: { home, endpoints: endpoints() } });

  beforeAll(async () => {
    home = await mkdtemp(join(tmpdir(), 'mokv-certificates-'));
    await mustRun('cert', 'node', ...names);
    await mustRun('cert', 'client', 'alice');
    await mustRun('cert', 'revoke', '--offline', file('alice-client.pem'));
    for (const name of names) nodes.push(await createNode(name));
    for (const node of nodes) node.spawn();
    await untilReady(nodes);
    await untilVoters(node(0), names);
    const [ca, cert, key] = [file('ca.pem'), file('root-client.pem'), file('root-client-key.pem')];
    client = await connect(endpoints(), { ca, cert, key, timeoutMs: 30_000 });
    watch = new CommandProcess(['watch', 'mark'], { HOME: home, MOKV_ENDPOINTS: endpoints() });
    await watch.printed('watching');
    startPlainClients();
    const value = Buffer.from('v');
    // Throttle the writers so that they don't saturate the CPU for the whole test file.
    const pauseMs = 25;
    writers = [
      ...['a', 'b'].map((name) => new SteadyWriter(name, (key) => client.set(key, value), pauseMs)),
      ...names.map(
        (name, at) =>
          new SteadyWriter(
            name,
            async (key) => plain[at]?.unary(kvService.set, { key, value }, 30_000),
            pauseMs,
          ),
      ),
    ];
  });

  afterAll(async () => {
    await Promise.all(nodes.map((one) => one.end('SIGKILL')));
    await Promise.all(writers.map((writer) => writer.end()));
    for (const one of [client, ...plain, ...formerPlain]) one.close();
    await watch.end('SIGKILL');
    await rm(home, { recursive: true });
  });

  function node(at: number): NodeProcess {
    const found = nodes[at];
    if (found === undefined) throw new Error(`unknown node ${at}`);
    return found;
  }

  async function mustRun(...words: string[]): Promise<string> {
    const result = await run(...words);
    expect(result.exit, result.stderr).toBe(0);
    return result.stdout;
  }

  /** n3 uses the layout of a Kubernetes Secret volume: symlinks into `..data`, which is replaced atomically. */
  async function createNode(name: string): Promise<NodeProcess> {
    const folder = join(home, name);
    if (name === 'n3') {
      await deliver(name);
      for (const one of await readdir(join(folder, '..data')))
        await symlink(`..data/${one}`, join(folder, one));
    } else await cp(file(`nodes/${name}`), folder, { recursive: true });
    return NodeProcess.create(home, [
      ...['--node-name', name, '--cert-dir', folder, '--data-dir', `${folder}-data`],
      ...['--tls-crl-file', join(folder, 'crl.pem')],
      ...nodes
        .slice(0, 1)
        .flatMap(({ ports }) => ['--start-join-addrs', `127.0.0.1:${ports.gossip}`]),
    ]);
  }

  async function deliver(...some: readonly string[]): Promise<void> {
    for (const name of some) {
      const [from, to] = [file(`nodes/${name}`), join(home, name)];
      if (name === 'n3') {
        const version = `..2026_${performance.now()}`;
        await cp(from, join(to, version), { recursive: true });
        await symlink(version, join(to, '..data_tmp'));
        await rename(join(to, '..data_tmp'), join(to, '..data'));
      } else {
        const pems = (await readdir(from)).filter((one) => one.endsWith('.pem'));
        for (const pem of pems) await copyFile(join(from, pem), join(to, pem));
      }
    }
  }

  /** grpc-js reads its certificates only once, so the clients must be recreated when the files change. */
  function startPlainClients(): void {
    formerPlain.push(...plain);
    plain = nodes.map(({ endpoint }) => new RawClient(endpoint, home));
  }

  async function expectNoLoss(mark: string): Promise<void> {
    await Promise.all(writers.map((writer) => writer.waitForWrites(20)));
    expect(writers.flatMap(({ failures }) => failures)).toEqual([]);
    await client.set('mark', mark);
    await watch.printed(mark);
  }

  /** Connects an HTTP/2 client that ignores GOAWAY. */
  async function connectIgnoringGoaway(certFile: string, keyFile: string): Promise<TLSSocket> {
    const [ca, cert, key] = await Promise.all(
      [file('ca.pem'), certFile, keyFile].map((one) => readFile(one)),
    );
    const socket = connectTls({
      host: '127.0.0.1',
      port: node(0).ports.rpc,
      ca,
      cert,
      key,
      ALPNProtocols: ['h2'],
    });
    socket.on('error', () => undefined);
    socket.write('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\x04\0\0\0\0\0');
    await once(socket, 'data');
    return socket;
  }

  async function metricsOf({ ports }: NodeProcess): Promise<string> {
    return (await fetch(`http://127.0.0.1:${ports.metrics}/metrics`)).text();
  }

  it('keep the old certificate until the new key pair is complete', async () => {
    await mustRun('cert', 'renew', '--force', '--days', '3');
    await copyFile(file('nodes/n1/peer.pem'), join(home, 'n1/peer.pem'));
    await deliver('n2', 'n3');
    await node(0).logged('peer-key.pem does not match certificate');
    expect(await metricsOf(node(0))).toContain('mokv_tls_files_refused{certificate="peer"} 1');
    expect((await run('doctor')).stdout).toContain(
      'the peer certificate files on n1 were rejected',
    );
    await deliver('n1');
    await until('three days on all nodes', async () => {
      const { certificates } = JSON.parse(await mustRun('cert', 'expiry', '-j')) as {
        certificates: { expiry_ms: number }[];
      };
      const short = certificates.filter((one) => one.expiry_ms < Date.now() + 4 * 86_400_000);
      return short.length === 6 || undefined;
    });
    expect(await metricsOf(node(0))).toContain('mokv_tls_files_refused{certificate="peer"} 0');
    expect(await metricsOf(node(2))).toContain(
      'mokv_tls_lifetime_seconds{certificate="peer"} 259500',
    );
    await expectNoLoss('renewed');
  });

  it('rotate the CA in three steps, waiting for all nodes after each', async () => {
    await cp(file(''), join(home, 'old'), { recursive: true });
    await mustRun('cert', 'rotate-ca', 'trust');
    await deliver('n1', 'n3');
    // The reason names n2 alone once the others have reloaded their files.
    await expect
      .poll(() => run('cert', 'rotate-ca', 'issue', '--timeout', '2s'))
      .toMatchObject({
        exit: 8,
        stderr: expect.stringContaining('n2 does not trust the new CA yet'),
      });
    await deliver('n2');
    await mustRun('cert', 'rotate-ca', 'issue', '--timeout', '30s');
    startPlainClients();
    await deliver(...names);
    await mustRun('cert', 'rotate-ca', 'drop', '--timeout', '30s');
    await expectNoLoss('issued');
    const old = {
      HOME: home,
      MOKV_CERT: join(home, 'old/root-client.pem'),
      MOKV_KEY: join(home, 'old/root-client-key.pem'),
    };
    const outdated = new CommandProcess(['watch', 'mark'], { ...old, MOKV_ENDPOINTS: endpoints() });
    await outdated.printed('watching');
    const lingering = await connectIgnoringGoaway(old.MOKV_CERT, old.MOKV_KEY);
    await deliver(...names);
    await mustRun('cert', 'rotate-ca', '--timeout', '30s');
    expect(await outdated.end()).toMatchObject({
      code: 5,
      stderr: expect.stringContaining('its issuer ("CN=mokv CA") is not in'),
    });
    await until('a node to name the old certificate', () =>
      nodes.find(({ log }) =>
        log.includes('was issued by a CA named \\"mokv CA\\" that is not trusted'),
      ),
    );
    // By the time this client is disconnected, any old peer connections would have been closed too.
    await waitForClose(lingering);
    await node(0).logged('is no longer trusted');
    for (const { log } of nodes) expect(log).not.toMatch(/the CA for \\"n\d/);
    await expectNoLoss('dropped');
  });

  it('have never rejected each other, and have kept every write', async () => {
    await Promise.all(writers.map((writer) => writer.end()));
    const written = writers.reduce((sum, { acknowledged }) => sum + acknowledged.length, 0);
    expect(writers.flatMap(({ failures }) => failures)).toEqual([]);
    const lines = nodes.flatMap(({ log }) => log.split('\n'));
    const rejection = /raft connection refused|(certificate|before responding).*"peer failed"/;
    expect(lines.filter((line) => rejection.test(line))).toEqual([]);
    expect(await client.count({ prefix: '' })).toMatchObject({ count: written + 1 });
  });
});
