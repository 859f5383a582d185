import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { clusterForEachTest } from '../../test/support/client/client-cluster.ts';
import { connect } from './connect.ts';
import { variableNames } from './contexts/connection-environment.ts';

const context = clusterForEachTest(1);
const missing = '/nowhere/at-all.pem';

describe('connect', () => {
  it.each(['mokv:///', ''])(
    'accepts servers as "%sHOST:PORT,..." and certificate files',
    async (scheme) => {
      const target = `${scheme}127.0.0.1:1, ${context.server(0).endpoint}`;
      const client = await connect(target, {
        ca: fileOf('ca'),
        cert: fileOf('root-client'),
        key: fileOf('root-client-key'),
      });
      expect(await client.set('k', Buffer.from('v'))).toMatchObject({ created: true });
      client.close();
    },
  );

  it('accepts bytes instead of files', async () => {
    const client = await connect(context.server(0).endpoint, {
      ca: await readFile(fileOf('ca')),
      cert: await readFile(fileOf('root-client')),
      key: await readFile(fileOf('root-client-key')),
    });
    expect(await client.count({})).toEqual({ count: 0, revision: 0 });
    client.close();
  });

  it('ignores unknown fields unless they resemble an option', async () => {
    const settings = { tls: false, host: 'a', port: 1, ttl: 5, context: {}, tracer: {} } as const;
    (await connect('a:1', settings)).close();
    const misspelt = { ...settings, clusterID: 'x' };
    await expect(connect('a:1', misspelt)).rejects.toMatchObject({
      hint: 'did you mean "clusterId"?',
    });
  });

  it('rejects an invalid address and identifies an invalid certificate', async () => {
    const pems = { ca: missing, cert: missing, key: missing };
    await expect(connect('non sense', pems)).rejects.toMatchObject({ code: 'USAGE' });
    await expect(connect('a:1', pems)).rejects.toMatchObject({ code: 'CONFIG' });
    const bytes = { ca: Buffer.from('x'), cert: Buffer.from('x'), key: Buffer.from('x') };
    await expect(connect('a:1', bytes)).rejects.toMatchObject({
      code: 'CONFIG',
      message: 'the option "ca" contains no certificate',
    });
  });
});

describe('connect without certificates', () => {
  const variables = ['HOME', ...Object.values(variableNames)];
  const before = new Map(variables.map((name) => [name, process.env[name]]));
  beforeEach(() => {
    for (const name of variables) delete process.env[name];
    process.env.HOME = context.home;
  });
  afterEach(() => {
    for (const [name, value] of before) {
      if (value === undefined) delete process.env[name];
      else process.env[name] = value;
    }
  });

  it('uses the certificates in ~/.mokv', async () => {
    await using client = await connect(context.server(0).endpoint);
    expect(await client.set('k', 'v')).toMatchObject({ created: true });
  });

  it("uses the CLI's environment variables", async () => {
    process.env.MOKV_ENDPOINTS = context.server(0).endpoint;
    await using client = await connect({ timeoutMs: 3000 });
    expect(await client.set('k', 'v')).toMatchObject({ created: true });
  });

  it('uses the current or specified context', async () => {
    process.env.XDG_CONFIG_HOME = join(context.home, 'config');
    await mkdir(join(context.home, 'config', 'mokv'), { recursive: true });
    const contexts = {
      here: { endpoints: [context.server(0).endpoint] },
      there: { endpoints: ['127.0.0.1:1'], insecure: true },
    };
    const text = JSON.stringify({ current: 'there', contexts });
    await writeFile(join(context.home, 'config', 'mokv', 'config.yaml'), text, { mode: 0o600 });
    await using client = await connect({ context: 'here' });
    expect(await client.set('k', 'v')).toMatchObject({ created: true });
    await using other = await connect({ timeoutMs: 100 });
    const message = expect.stringContaining('127.0.0.1:1');
    await expect(other.get('k')).rejects.toMatchObject({ message });
    await expect(connect({ context: 'nowhere' })).rejects.toMatchObject({ code: 'NOT_FOUND' });
  });

  it('rejects incomplete credentials and unknown options', async () => {
    const untyped = connect as unknown as (...args: unknown[]) => Promise<unknown>;
    await expect(untyped('a:1', { ca: fileOf('ca') })).rejects.toMatchObject({
      message: 'cert must be a file path or a Buffer, got undefined',
    });
    await expect(untyped(undefined, { tls: false })).rejects.toMatchObject({
      message: 'the address must be a string, got undefined',
    });
    process.env.MOKV_INSECURE = 'true';
    await expect(untyped('a:1', { tls: true })).rejects.toMatchObject({
      message: 'the option "tls: true" conflicts with env MOKV_INSECURE',
    });
    await expect(untyped({ servers: 'a:1' })).rejects.toMatchObject({
      message: 'unknown field "servers" in the options',
    });
    await expect(untyped({ timeout: 5 })).rejects.toMatchObject({
      message: 'unknown field "timeout" in the options',
      hint: 'did you mean "timeoutMs"?',
    });
  });
});

function fileOf(name: string): string {
  return join(context.home, '.mokv', `${name}.pem`);
}
