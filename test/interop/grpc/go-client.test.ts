import { execFile } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { kvService } from '../../../src/api/services.ts';
import { KeyCluster } from '../../support/processes/key-cluster.ts';
import { NodeProcess } from '../../support/processes/mokv-process.ts';
import { RawClient } from '../../support/raw-client.ts';
import { buildGoProgram, hasGo, hasGoModules } from '../go-program.ts';

const what = 'tests with a client of grpc-go';
const goDirectory = fileURLToPath(new URL('./go', import.meta.url));

describe.runIf(hasGo(what) && hasGoModules(goDirectory, what))('a grpc-go client', () => {
  let program: ReturnType<typeof buildGoProgram>;

  beforeAll(() => {
    program = buildGoProgram(goDirectory);
  });

  afterAll(() => program.remove());

  async function outcomesAt(nodes: readonly NodeProcess[], home: string) {
    const args = [
      '--addr',
      nodes.map(({ endpoint }) => endpoint).join(),
      '--certs',
      join(home, '.mokv'),
    ];
    const { stdout } = await promisify(execFile)(program.path, args, { timeout: 60_000 });
    return JSON.parse(stdout);
  }

  it('balances over a cluster with health checks, hedges, and has each write applied once', async () => {
    const cluster = await KeyCluster.start();
    onTestFinished(() => cluster.end());
    const outcomes = await outcomesAt(cluster.nodes, cluster.home);
    const client = new RawClient((await cluster.leader()).endpoint, cluster.home);
    const { version } = await client.unary(kvService.get, { key: 'counted' });
    client.close();
    const undrained = cluster.nodes.slice(1).map(({ endpoint }) => [endpoint, true]);
    expect(outcomes).toEqual({
      'round robin': { code: 'OK', result: version },
      'health checks': { code: 'OK', result: Object.fromEntries(undrained) },
      hedging: { code: 'OK' },
    });
  });

  it('receives the expected results, and errors with their code, message and reason', async () => {
    const home = await mkdtemp(join(tmpdir(), 'mokv-grpc-go-'));
    const node = await NodeProcess.create(home, ['--reflection']);
    onTestFinished(async () => {
      await node.end('SIGKILL');
      await rm(home, { recursive: true });
    });
    await node.start();
    expect(await outcomesAt([node], home)).toEqual({
      'set and get': { code: 'OK', result: 'one' },
      'a megabyte': { code: 'OK', result: true },
      compressed: { code: 'OK', result: true },
      absent: {
        code: 'NotFound',
        message: 'key "go/absent" not found',
        reason: 'NOT_FOUND',
      },
      denied: {
        code: 'PermissionDenied',
        message: 'user "nobody" may not consume key "go/ключ 100%"',
        reason: 'PERMISSION_DENIED',
      },
      'too large': {
        code: 'ResourceExhausted',
        message: 'a message is larger than 4259840 bytes',
        reason: 'RESOURCE_EXHAUSTED',
      },
      'unknown method': {
        code: 'Unimplemented',
        message: 'the server has no method "/api.KV/Purge"',
        reason: 'UNIMPLEMENTED',
      },
      'no certificate': { code: 'OK', result: true },
      list: { code: 'OK', result: 32 },
      'a thousand at once': { code: 'OK', result: 1000 },
      deadline: {
        code: 'DeadlineExceeded',
        message: expect.stringMatching(/^(context d|D)eadline exceeded$/),
      },
      cancel: { code: 'Canceled', message: 'context canceled' },
      health: { code: 'OK', result: 'SERVING' },
      reflection: {
        code: 'OK',
        result: {
          services: expect.arrayContaining([
            'api.KV',
            'grpc.health.v1.Health',
            'mokv.v1.Access',
            'mokv.v1.Cluster',
            'mokv.v1.Gossip',
            'mokv.v1.Invitations',
            'mokv.v1.KV',
          ]),
          batch: expect.stringMatching(/"created".*"CONDITION_FAILED".*"current_revision"/s),
        },
      },
    });
  });
});
