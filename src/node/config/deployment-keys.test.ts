import { describe, expect, it } from 'vitest';
import type { ConfigInput } from './config-source.ts';
import { loadConfig } from './load-config.ts';

const nothing: ConfigInput = {
  flags: {},
  env: {},
  home: '/home/anna',
  cwd: '/work',
  hostname: 'web-1',
};

const load = (input: Partial<ConfigInput>) => loadConfig({ ...nothing, ...input });
const loadFlags = (flags: ConfigInput['flags']) => load({ flags });

describe('cert-dir', () => {
  it('defaults every file to cert-dir and generates it there, unless one is configured', async () => {
    const moved = await loadFlags({ 'cert-dir': 'tls' });
    expect(JSON.stringify({ ...moved.config, dataDir: '', audit: '' })).not.toContain('.mokv');
    expect(moved.config.gossipKeyFile).toBe('/work/tls/gossip.key');
    expect(moved.provisionDirectory).toBe('/work/tls');
    const mixed = await loadFlags({ 'cert-dir': 'tls', 'acl-policy-file': '/etc/policy.csv' });
    expect(mixed.config.security?.acl).toEqual({
      modelFile: '/work/tls/model.conf',
      policyFile: '/etc/policy.csv',
    });
  });

  it.each([{ 'cert-dir': '/tls' }, { insecure: true }])('needs no HOME with %o', async (flags) => {
    const { config } = await load({ home: undefined, flags: { ...flags, 'data-dir': '/data' } });
    expect(config.dataDir).toBe('/data');
  });
});

describe('backup-dir', () => {
  it('reads the backup keys', async () => {
    const backupOf = async (flags = {}) =>
      (await loadFlags({ 'backup-dir': 'b', ...flags })).config.backup;
    expect(await backupOf()).toEqual({
      directory: '/work/b',
      everyMs: 86_400_000,
      keep: 7,
      keepDaily: 0,
    });
    expect(
      await backupOf({
        'backup-every': '1s',
        'backup-keep': '2',
        'backup-keep-daily': '3',
        'backup-command': 'cp "$1" ~',
      }),
    ).toEqual({ directory: '/work/b', everyMs: 1000, keep: 2, keepDaily: 3, command: 'cp "$1" ~' });
    await expect(backupOf({ 'backup-every': '0s' })).rejects.toThrow('from 1s to 24d');
  });

  it.each([
    ['backup-every', '1h'],
    ['backup-keep', '3'],
    ['backup-keep-daily', '3'],
    ['backup-command', 'true'],
  ])('rejects %s without backup-dir', async (key, text) => {
    await expect(loadFlags({ [key]: text })).rejects.toMatchObject({
      code: 'USAGE',
      message: `--${key}: requires backup-dir`,
    });
  });
});

describe('statefulset', () => {
  it('disables automatic bootstrap and file generation', async () => {
    expect(await loadFlags({ statefulset: 'mokv' })).toMatchObject({
      config: { statefulSet: 'mokv', bootstrap: false },
      provisionDirectory: undefined,
    });
  });

  it.each([
    ['bootstrap', 'true'],
    ['founders', 'a,b'],
    ['leave-on-terminate', 'true'],
  ])('conflicts with %s', async (key, text) => {
    await expect(loadFlags({ statefulset: 'mokv', [key]: text })).rejects.toThrow(
      `statefulset and ${key} are mutually exclusive`,
    );
  });
});
