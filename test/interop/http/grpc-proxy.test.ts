// The library and the CLI behind nginx's grpc_pass, which allows 1 MiB and 128 concurrent calls by default.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { connect } from '../../../src/client/connect.ts';
import type { KvClient } from '../../../src/client/kv-client.ts';
import { freePorts } from '../../support/free-port.ts';
import { canRun } from '../../support/prerequisites.ts';
import { mokv, type NodeProcess } from '../../support/processes/mokv-process.ts';
import { createThreeNodes } from '../../support/processes/node-clusters.ts';
import { nginx, type RunningProxy, startProxy } from './nginx.ts';

const site = `server {
  listen 443 ssl http2;
  ssl_protocols TLSv1.3; ssl_certificate /etc/nginx/kv.pem; ssl_certificate_key /etc/nginx/kv-key.pem;
  location / { grpc_pass grpcs://n1:8400; grpc_ssl_protocols TLSv1.3; }
}`;
const value = 'x'.repeat(10_000);
const keys = (length: number) => Array.from({ length }, (_, at) => `app/${at}`);

describe.runIf(canRun('nginx', 'the test of gRPC behind a proxy', [nginx, '-v']))(
  'behind nginx',
  () => {
    let home: string;
    let node: NodeProcess;
    let proxy: RunningProxy;
    let client: KvClient;
    let variables: Record<string, string>;

    beforeAll(async () => {
      home = mkdtempSync(join(tmpdir(), 'mokv-grpc-proxy-'));
      const [first] = await createThreeNodes(home);
      const [port = 0] = await freePorts(1);
      const address = `127.0.0.1:${port}`;
      node = first.with('--client-auth', 'certificate,token', '--advertise-client-addr', address);
      await node.start();
      proxy = await startProxy(site, home, [node.endpoint], port);
      await node.run([
        'user',
        'add',
        'app',
        '--read',
        'app/',
        '--write',
        'app/',
        '--timeout',
        '30s',
      ]);
      const token = (await node.run(['token', 'create', 'app'])).stdout.trim();
      const ca = join(home, '.mokv/ca.pem');
      variables = { MOKV_ENDPOINTS: address, MOKV_CACERT: ca, MOKV_TOKEN: token };
      client = await connect(address, { ca, token, timeoutMs: 30_000 });
    });

    afterAll(async () => {
      await client?.close();
      await proxy?.[Symbol.asyncDispose]();
      await node?.end('SIGKILL');
      rmSync(home, { recursive: true, force: true });
    });

    it('3 MB of concurrent writes succeed', async () => {
      await Promise.all(keys(300).map((key) => client.set(key, value)));
      expect(await client.deleteRange({ prefix: 'app/' })).toMatchObject({ deleted: 300 });
    });

    it('a batch of 3 MB succeeds', async () => {
      await client.batch(keys(300).map((key) => ({ type: 'set', key, value })));
      expect(await client.deleteRange({ prefix: 'app/' })).toMatchObject({ deleted: 300 });
    });

    it('so does an import in which a large value follows a smaller one', async () => {
      await client.import(
        [30, 90].map((size) => ({ key: `app/${size}`, value: value.repeat(size) })),
      );
      expect(await client.deleteRange({ prefix: 'app/' })).toMatchObject({ deleted: 2 });
    });

    it('so does mokv batch', async () => {
      const input = keys(300)
        .map((key) => `set ${key} ${value}\n`)
        .join('');
      const batch = await mokv(['batch', '-q', '--timeout', '30s'], {
        stdin: input,
        env: { HOME: home, ...variables },
      });
      expect(batch).toMatchObject({ code: 0, stderr: '' });
      expect(await client.deleteRange({ prefix: 'app/' })).toMatchObject({ deleted: 300 });
    });

    it('a value above the limit fails alone, with an error that names the setting', async () => {
      const [large, small] = await Promise.allSettled([
        client.set('app/large', value.repeat(120)),
        client.set('app/small', value),
      ]);
      const message = expect.stringContaining('client_max_body_size');
      expect(large).toMatchObject({ reason: { code: 'RESOURCE_EXHAUSTED', message } });
      expect(small).toMatchObject({ status: 'fulfilled' });
    });
  },
);
