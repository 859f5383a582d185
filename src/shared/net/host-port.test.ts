import { describe, expect, it } from 'vitest';
import {
  formatHostPort,
  isHost,
  parseEndpoint,
  parseHostPort,
  parsePort,
  splitEndpoints,
} from './host-port.ts';

describe('parseHostPort', () => {
  it.each([
    ['127.0.0.1:8401', { host: '127.0.0.1', port: 8401 }],
    ['[::1]:8400', { host: '::1', port: 8400 }],
    ['node-1.example.com:1', { host: 'node-1.example.com', port: 1 }],
    ['my_node:65535', { host: 'my_node', port: 65_535 }],
  ])('reads %s and writes it the same way', (text, expected) => {
    expect(parseHostPort(text)).toEqual(expected);
    expect(formatHostPort(expected)).toBe(text);
  });

  it.each([
    '',
    ':8400',
    'host',
    'host:',
    'host:0',
    'host:65536',
    'host:abc',
    'host:0x50',
    'host:80.5',
    '::1',
    'host:0x50',
    'host:08400',
    'host:-1',
    'host:1:2',
    '::1:8400',
    '[::1]',
    '[127.0.0.1]:80',
    '[host]:80',
    '999.1.1.1:80',
    '1.2.3:80',
    'ho st:80',
    'host:80 ',
    'http://host:80',
    'user@host:80',
    `${'x'.repeat(254)}:80`,
  ])('rejects %j', (text) => {
    expect(parseHostPort(text)).toBeUndefined();
  });
});

describe('isHost', () => {
  it('accepts names and addresses without a port', () => {
    const texts = ['localhost', '0.0.0.0', '::', '[::]', 'localhost:80', ''];
    expect(texts.map(isHost)).toEqual([true, true, true, false, false, false]);
  });
});

describe('parsePort', () => {
  it('accepts plain decimal digits only', () => {
    const texts = ['0', '80', '65535', '65536', '00', '8e3', '80.5', '-1', ' 80', ''];
    expect(texts.map(parsePort)).toEqual([0, 80, 65_535, ...Array(7).fill(undefined)]);
  });
});

it.each(['host', 'host:0', '::1:8400', 'http://host:1'])('rejects the endpoint "%s"', (text) => {
  expect(() => parseEndpoint(text)).toThrowError(
    expect.objectContaining({
      code: 'USAGE',
      message: 'an endpoint is not an address of the form host:port',
    }),
  );
});

it('adds the default port to endpoints without one', () => {
  expect(splitEndpoints('n1, 10.0.0.1,[::1],n2:1,8410,::1,').join(' ')).toBe(
    'n1:8400 10.0.0.1:8400 [::1]:8400 n2:1 8410 ::1 ',
  );
});
