import { describe, expect, it } from 'vitest';
import { loadConfig } from './load-config.ts';
import { electionTimeoutRule, hostPortsRule, parseDurationOrZero } from './value-rules.ts';

type Flags = Readonly<Record<string, string>>;

function load(flags: Flags) {
  return loadConfig({ flags, env: {}, home: '/h', cwd: '/w', hostname: 'n1' });
}

async function tlsWith(flags: Flags) {
  return (await load(flags)).config.security?.tlsProtocol;
}

describe('tls-crl-file', () => {
  it('conflicts with insecure, and does not prevent certificate generation', async () => {
    const flags = { 'tls-crl-file': 'crl.pem' };
    const loaded = await load(flags);
    expect(loaded.config.security?.crlFile).toBe('/w/crl.pem');
    expect(loaded.provisionDirectory).toBe('/h/.mokv');
    await expect(load({ ...flags, insecure: 'true' })).rejects.toMatchObject({
      code: 'CONFIG',
      message: expect.stringContaining('insecure and tls-crl-file are mutually exclusive'),
    });
  });
});

describe('tls-min-version', () => {
  it.each(['1.3', 'TLS1.3', 'TLSv1.3', 'tlsv1.3'])('accepts %s', async (text) => {
    expect(await tlsWith({ 'tls-min-version': text })).toMatchObject({ minVersion: 'TLSv1.3' });
  });

  it.each(['1.1', 'TLS', '', '13'])('rejects %j', async (text) => {
    await expect(tlsWith({ 'tls-min-version': text })).rejects.toMatchObject({
      code: 'USAGE',
      message: `--tls-min-version: expected 1.2 or 1.3`,
    });
  });
});

describe('tls-ciphers', () => {
  it.each([
    'ECDHE-ECDSA-AES256-GCM-SHA384:ECDHE-RSA-AES256-GCM-SHA384',
    'ecdhe-ecdsa-aes256-gcm-sha384, ecdhe-rsa-aes256-gcm-sha384',
  ])('keeps the default TLS 1.3 ciphers with %s', async (text) => {
    const ciphers = (await tlsWith({ 'tls-ciphers': text }))?.ciphers ?? '';
    expect(ciphers).toMatch(/^TLS_.*:ECDHE-ECDSA-AES256-GCM-SHA384:ECDHE-RSA-AES256-GCM-SHA384$/);
  });

  it('uses only the listed TLS 1.3 ciphers', async () => {
    const ciphers = 'TLS_AES_256_GCM_SHA384';
    expect(await tlsWith({ 'tls-ciphers': ciphers })).toMatchObject({ ciphers });
  });

  it.each([
    ['ECDHE-RSA-AES256-GCM-SHA384:RC4-SHA', 2],
    ['ECDHE-RSA-AES256-GCM-SHA384,,AES256-SHA', 2],
    ['!aNULL', 1],
    ['PSK-AES256-GCM-SHA384', 1],
  ])('rejects %s and reports the invalid item', async (text, item) => {
    await expect(tlsWith({ 'tls-ciphers': text })).rejects.toMatchObject({
      code: 'USAGE',
      message: expect.stringMatching(`^--tls-ciphers: item ${item}: expected `),
    });
  });

  it('rejects ciphers that tls-min-version rules out', async () => {
    const flags = { 'tls-min-version': '1.3', 'tls-ciphers': 'ECDHE-RSA-AES256-GCM-SHA384' };
    await expect(tlsWith(flags)).rejects.toMatchObject({
      code: 'CONFIG',
      message: 'tls-ciphers contains no TLS 1.3 cipher (flag --tls-ciphers)',
    });
  });
});

it('a path in the config file must not be empty', async () => {
  await expect(load({ 'config-file': '' })).rejects.toMatchObject({
    code: 'USAGE',
    message: '--config-file: expected a path, got ""',
  });
});

it('the election timeout must be between 1 and 10 seconds', () => {
  const texts = ['1s', '1500ms', '10s', '999ms', '11s', '1.5s', '3', ''];
  const taken = texts.filter((text) => electionTimeoutRule.schema.safeParse(text).success);
  expect(taken.map(parseDurationOrZero)).toEqual([1000, 1500, 10_000, 1500]);
});

it.each([
  [['n1:8401', 'n2'], 'add the gossip port: n2:8401'],
  [['::'], 'add the gossip port: [::]:8401'],
  [['https://n1:7946/'], 'use an address, not a URL: n1:7946'],
  [['n1:8401 n2:8401'], 'separate addresses with commas'],
  [[':8401'], expect.stringContaining('add a host')],
  [['n1:99999'], undefined],
])('explains the mistake in the addresses %j', (items, hint) => {
  expect(hostPortsRule.hintFor?.(items)).toEqual(hint);
});
