import { once } from 'node:events';
import { copyFile, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { setGlobalProxyFromEnv } from 'node:http';
import { createSecureServer } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import { runCommand } from '../../../test/support/cli/command-run.ts';
import { freePorts } from '../../../test/support/free-port.ts';
import { inClusterApi } from './kubernetes-api.ts';

let root: string;

beforeAll(async () => {
  root = await mkdtemp(join(tmpdir(), 'mokv-tls-'));
  for (const name of ['ours', 'theirs'])
    await runCommand(['cert', 'init', '--dir', join(root, name)]);
  await writeFile(join(root, 'token'), 'mokv_token');
  await writeFile(join(root, 'namespace'), 'shop');
  await copyFile(join(root, 'ours/ca.pem'), join(root, 'ca.crt'));
});

afterEach(() => void vi.unstubAllEnvs());

afterAll(() => rm(root, { recursive: true }));

/** Starts a server with a certificate of this CA, which also stands in for the Kubernetes API. */
async function serve(ca: 'ours' | 'theirs') {
  const [cert, key] = await Promise.all(
    ['server.pem', 'server-key.pem'].map((name) => readFile(join(root, ca, name))),
  );
  const paths: string[] = [];
  const server = createSecureServer({ cert, key, allowHTTP1: true }, ({ url }, response) => {
    paths.push(url);
    response.end('{"kind":"Secret"}');
  }).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  vi.stubEnv('KUBERNETES_SERVICE_HOST', '127.0.0.1');
  vi.stubEnv('KUBERNETES_SERVICE_PORT', `${port}`);
  return { endpoint: `127.0.0.1:${port}`, paths };
}

const secret = { apiVersion: 'v1', kind: 'Secret', name: 'a' };
const certificate = '--cacert ~/ca.pem --cert ~/root-client.pem --key ~/root-client-key.pem';

it.each([
  `set a 1 -e SERVER ${certificate}`,
  'set a 1 -e SERVER --cacert ~/ca.pem --token-file ~/../token',
  `from-etcd https://SERVER --etcd-cacert ~/ca.pem --etcd-user a:b -e SERVER ${certificate}`,
])('%s verifies the server despite NODE_TLS_REJECT_UNAUTHORIZED=0', async (line) => {
  vi.stubEnv('NODE_TLS_REJECT_UNAUTHORIZED', '0');
  const { endpoint, paths } = await serve('theirs');
  const words = line.replaceAll('SERVER', endpoint).replaceAll('~', join(root, 'ours')).split(' ');
  const { stderr } = await runCommand(words);
  expect(paths).toEqual([]);
  expect(stderr).toMatch(/cannot connect to .*certificate/);
});

it('the Kubernetes client verifies the server despite NODE_TLS_REJECT_UNAUTHORIZED=0', async () => {
  vi.stubEnv('NODE_TLS_REJECT_UNAUTHORIZED', '0');
  const { paths } = await serve('theirs');
  await expect(inClusterApi(root).get(secret)).rejects.toThrow('certificate');
  expect(paths).toEqual([]);
});

it('the Kubernetes client ignores the proxy that NODE_USE_ENV_PROXY enables', async () => {
  const [dead] = await freePorts(1);
  onTestFinished(setGlobalProxyFromEnv({ https_proxy: `http://127.0.0.1:${dead}` }));
  const { paths } = await serve('ours');
  expect(await inClusterApi(root).get(secret)).toEqual({ kind: 'Secret' });
  expect(paths).toEqual(['/api/v1/namespaces/shop/secrets/a']);
});
