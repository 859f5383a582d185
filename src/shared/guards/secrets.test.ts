import { describe, expect, it } from 'vitest';
import { noRules } from './guard.ts';
import { Secrets } from './secrets.ts';

const pem = '-----BEGIN EC PRIVATE KEY-----\nMHcCAQEE\n-----END EC PRIVATE KEY-----\n';
const textOf = (value?: Uint8Array): string | undefined => value && Buffer.from(value).toString();
const masked = (value: string, key = 'a', sizeBytes?: number): string | undefined =>
  textOf(Secrets.builtIn.mask(key, Buffer.from(value), sizeBytes));

function maskedChange(before?: string, after?: string, key = 'a'): (string | undefined)[] {
  const [a, b] = [before, after].map((text) => (text === undefined ? text : Buffer.from(text)));
  return Secrets.builtIn.maskChange(key, a, b).map(textOf);
}

describe('mask', () => {
  it('masks the value of a guarded key, unless it is empty', () => {
    expect(masked('x', 'db/PassWord')).toBe('••••');
    expect(masked('', 'db/password')).toBe('');
    const secrets = new Secrets([
      { ...noRules, name: 'shop/*/dsn', secret: true },
      { ...noRules, name: 'pay/', quotaBytes: 1 },
    ]);
    const keys = ['shop/eu/dsn', 'pay/a', 'db/password'];
    expect(keys.map((key) => secrets.hasKey(key))).toEqual([true, false, false]);
  });

  it('masks a private key anywhere in a value, but not a certificate', () => {
    expect(masked(JSON.stringify({ pem }))).toBe('••••');
    expect(masked(Buffer.from(pem, 'utf16le').toString())).toBe('••••');
    expect(masked('-----BEGIN CERTIFICATE-----')).toBe('-----BEGIN CERTIFICATE-----');
  });

  it.each([
    ['postgres://app:hunter2@db:5432/shop', 'postgres://app:••••@db:5432/shop'],
    ['redis://:hunter2@cache', 'redis://:••••@cache'],
    ['amqp://me@corp:p@ss:w#rd@mq/a@b', 'amqp://me@corp:••••@mq/a@b'],
    ['s3://AKIA:wJal/K7MD+x@bucket/a', 's3://AKIA:••••@bucket/a'],
    ['ftp://u:voilà1@h', 'ftp://u:••••@h'],
    ['a://u:1@h:1,a://u:2@h:2', 'a://u:••••@h:1,a://u:••••@h:2'],
    ['{"a":"x:\\/\\/u:pw@h","b":"me@x"}', '{"a":"x:\\/\\/u:••••@h","b":"me@x"}'],
    ['jdbc:mysql://h/db?user=u&password=pw&ssl=1', 'jdbc:mysql://h/db?user=u&password=••••&ssl=1'],
    ['{"user":"u", "dbPassword": "a \\" b","n":1}', '{"user":"u", "dbPassword": "••••","n":1}'],
    ['user: u\npassword: a b\r\nport: 1', 'user: u\npassword: ••••\r\nport: 1'],
    ['api_key: |\n  a\n  b\nport: 1', 'api_key: ••••\nport: 1'],
    ['host=h password=pw port=1', 'host=h password=•••• port=1'],
    ["A=1\nAPP_SECRET='a b'", "A=1\nAPP_SECRET=••••'"],
    ['db:\n  password: |\n    a\n\n    b\n  host: h\n', 'db:\n  password: ••••\n  host: h\n'],
    ['a:\r\n  token: >-\r\n    a\r\n  pwd: b\r\n', 'a:\r\n  token: ••••\r\n  pwd: ••••\r\n'],
    [
      '- name: DB_PASSWORD\n  value: pw\n- name: A',
      '- name: DB_PASSWORD\n  value: ••••\n- name: A',
    ],
    ['- name: "API_TOKEN"\n  value: "pw"', '- name: "API_TOKEN"\n  value: "••••"'],
    ['{"name": "DB_PASS", "value": "pw"}', '{"name": "DB_PASS", "value": "••••"}'],
    ['run --password pw --token -v bypass=1', 'run --password •••• --token -v bypass=1'],
    ['[db]\npassword = pw', '[db]\npassword = ••••'],
  ])('masks the password in %s', (value, expected) => {
    expect(masked(value)).toBe(expected);
  });

  it.each([
    'https://registry:5000/app@sha256:ab',
    'http://[::1]:80/@me',
    'ssh://git@host:22',
    '{"max_tokens": 100, "token_ttl": "1h", "secret": true}',
    'token:123',
    'http://host:80 me@example.com',
    '{"url":"http://host","mail":"me@example.com"}',
  ])('returns %s itself', (text) => {
    const value = Buffer.from(text);
    expect(Secrets.builtIn.mask('a', value)).toBe(value);
  });

  it('shows nothing of a password, wherever the value is cut', () => {
    const value = 'url: postgres://app:ZZ@Z@db/shop';
    for (let end = 0; end < value.length; end += 1)
      expect(masked(value.slice(0, end), 'a', value.length)).not.toContain('Z');
  });

  it.each([
    '://a:',
    '://',
    '://a',
    '@',
    '-----BEGIN ',
    '?password=',
    'pwd: |',
    ' pwd: |\n \n',
    'token ',
    'token":"',
    'pwd: |\n',
    '1',
    'a://u:p@h ',
  ])('handles 512 KiB of %j, which would time out in quadratic time', (piece) => {
    const value = `a://u:${piece.repeat(2 ** 19 / piece.length)}`;
    expect(maskedChange(value, `${value}.`)).toHaveLength(2);
  });

  it('masks nothing once revealed', () => {
    const value = Buffer.from(pem);
    expect(Secrets.revealed.mask('password', value)).toBe(value);
    expect(Secrets.revealed.maskChange('password', value, undefined)).toEqual([value, undefined]);
  });
});

describe('maskChange', () => {
  it.each([
    ['a', 'b', '••••', '•••• (changed)'],
    ['a', 'a', '••••', '••••'],
    ['', 'a', '', '••••'],
    [undefined, 'a', undefined, '••••'],
    ['a', undefined, '••••', undefined],
  ])('masks a secret that goes from %j to %j', (before, after, ...expected) => {
    expect(maskedChange(before, after, 'token')).toEqual(expected);
  });

  it('marks only the password that changed', () => {
    expect(maskedChange('x://u:one@h x://u:two@i', 'x://u:one@j x://u:new@i')).toEqual([
      'x://u:••••@h x://u:••••@i',
      'x://u:••••@j x://u:•••• (changed)@i',
    ]);
  });

  it('shows a change when passwords swap places', () => {
    const [before, after] = maskedChange('x://u:one@h x://u:two@i', 'x://u:two@h x://u:one@i');
    expect(after).not.toBe(before);
  });

  it.each([
    [pem, pem.replace('-----BEGIN', '')],
    ['x://u:hunter2@h', 'x://u:hunter2 h'],
  ])("does not show one version's secret through the other", (whole, broken) => {
    expect(maskedChange(whole, broken)).toEqual(['••••', '•••• (changed)']);
    expect(maskedChange(broken, whole)).toEqual(['••••', '•••• (changed)']);
  });
});
