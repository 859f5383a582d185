import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { ConnectionEnvironment } from './connection-environment.ts';
import { type AddressOptions, resolveConnection } from './resolve-connection.ts';

let home: string;

beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), 'mokv-dev-file-'));
  announce(process.pid);
});

afterEach(() => rmSync(home, { recursive: true }));

describe('the mokv dev cluster', () => {
  it('is used when nothing is configured', async () => {
    expect(await sources()).toEqual(['mokv dev', 'mokv dev', 'mokv dev']);
  });

  it('lets flags choose one of its nodes, or another user', async () => {
    const ofNode = await sources({ endpoints: '127.0.0.1:9010' });
    expect(ofNode).toEqual(['flag --endpoints', 'mokv dev', 'mokv dev']);
    const ofUser = await sources({ cert: 'bob.pem', key: 'bob-key.pem' });
    expect(ofUser).toEqual(['mokv dev', 'mokv dev', 'flag --cert']);
  });

  it.each([
    { endpoints: 'prod:8400' },
    { cacert: 'ca.pem' },
    { insecure: true },
    { hasIdentity: true },
  ])('is ignored by a command with %o', async (flags) =>
    expect(await sources(flags)).not.toContain('mokv dev'),
  );

  it.each([{ endpoints: '127.0.0.1:8400' }, { cert: 'bob.pem' }, { insecure: 'false' }])(
    'is ignored with the variables %o',
    async (variables) => expect(await sources({}, variables)).not.toContain('mokv dev'),
  );

  it('is still used when a context is saved but not selected', async () => {
    save('.config/mokv/config.yaml', 'contexts: { a: {} }');
    expect(await sources()).toContain('mokv dev');
  });

  it.each([
    ['a node', () => save('.mokv/ca.pem', '')],
    ['a node without TLS', () => save('.mokv/data/node.json', '')],
    ['a context', () => save('.config/mokv/config.yaml', '{ current: a, contexts: { a: {} } }')],
    ['a mokv dev that was killed', () => announce(spawnSync('true').pid)],
    ['a mokv dev whose files are gone', () => rmSync(join(home, 'dev/ca.pem'))],
    ['a corrupt file', () => save('.config/mokv/dev.json', 'null')],
  ])('does not replace the defaults for a user with %s', async (_, arrange) => {
    arrange();
    expect(await sources()).toEqual(['default', 'default', 'default']);
  });
});

/** Where the endpoints, the CA and the certificate come from. */
async function sources(flags: AddressOptions = {}, variables = {}): Promise<string[]> {
  const environment = { home, ...variables } as ConnectionEnvironment;
  const { endpoints, security } = await resolveConnection(environment, flags);
  const files = security.type === 'tls' ? [security.cacert, security.cert] : [];
  return [endpoints, ...files].map(({ source }) => source);
}

function announce(pid: number): void {
  const endpoints = '127.0.0.1:9000,127.0.0.1:9010';
  const files = { cacert: save('dev/ca.pem', ''), cert: 'root.pem', key: 'root-key.pem' };
  save('.config/mokv/dev.json', JSON.stringify({ pid, endpoints, ...files }));
}

function save(name: string, text: string): string {
  const path = join(home, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text, { mode: 0o600 });
  return path;
}
