import { expect, it } from 'vitest';
import { advertisedValues, chooseAddress, suggestBindAddress } from './advertised-addresses.ts';
import { loadConfig } from './load-config.ts';
import { advertisedAddressRule } from './value-rules.ts';

const valuesOf = (bound: string, port: number, written: Record<string, string> = {}) => {
  const place = (name: string) => advertisedAddressRule.schema.parse(written[name] ?? '');
  const values = {
    'bind-addr': { host: bound, port },
    'rpc-port': 8400,
    'advertise-addr': place('gossip'),
    'advertise-rpc-addr': place('rpc'),
    'advertise-client-addr': place('clients'),
  };
  const told = advertisedValues(values, () => '10.0.0.5');
  return [told['advertise-addr'], told['advertise-rpc-addr'], told['advertise-client-addr']].map(
    ({ host, port: at }) => `${host} ${at}`,
  );
};

it('advertises the bind address by default', () => {
  expect(valuesOf('n1.lan', 8401)).toEqual(['n1.lan 8401', 'n1.lan 8400', 'n1.lan 8400']);
});

it.each(['0.0.0.0', '::'])('advertises a local address instead of %s', (bound) => {
  expect(valuesOf(bound, 8401)).toEqual(['10.0.0.5 8401', '10.0.0.5 8400', '10.0.0.5 8400']);
});

it.each([
  [{}, ['gossip', 'rpc', 'clients']],
  [{ 'advertise-client-addr': 'lb' }, ['gossip', 'rpc']],
  [{ 'advertise-rpc-addr': 'n1.lan' }, ['gossip']],
  [{ 'advertise-addr': '10.0.0.9' }, []],
  [{ 'bind-addr': '127.0.0.1:8401' }, []],
])('detects only the addresses that %o leaves open', async (given, detected) => {
  const flags = { 'bind-addr': '0.0.0.0:8401', ...given };
  const { config } = await loadConfig({ flags, env: {}, home: '/none', cwd: '/', hostname: 'n1' });
  expect(config.detected).toEqual(detected);
});

it.each([
  ['10.0.0.5', '0.0.0.0:8401'],
  ['::1', '0.0.0.0:8401'],
  ['fd00::5', '"[::]:8401"'],
])('suggests a bind-addr that covers %s', (own, suggestion) => {
  expect(suggestBindAddress(8401, own)).toBe(suggestion);
});

it('derives unset addresses from the configured ones', () => {
  expect(valuesOf('0.0.0.0', 8401, { gossip: 'n1.lan' })).toEqual([
    'n1.lan 8401',
    'n1.lan 8400',
    'n1.lan 8400',
  ]);
  expect(valuesOf('0.0.0.0', 8401, { gossip: 'n1.lan:1', rpc: '[fd00::1]:2' })).toEqual([
    'n1.lan 1',
    'fd00::1 2',
    'fd00::1 2',
  ]);
  expect(valuesOf('0.0.0.0', 8401, { rpc: 'fd00::1', clients: 'lb.example:443' })).toEqual([
    '10.0.0.5 8401',
    'fd00::1 8400',
    'lb.example 443',
  ]);
});

it('rejects a wildcard on a machine without an address, and suggests advertise-addr', () => {
  const values = {
    'bind-addr': { host: '::', port: 8401 },
    'rpc-port': 8400,
    'advertise-addr': undefined,
    'advertise-rpc-addr': undefined,
    'advertise-client-addr': undefined,
  };
  expect(() => advertisedValues(values, () => undefined)).toThrow(
    expect.objectContaining({
      code: 'CONFIG',
      message: 'bind-addr [::]:8401 is a wildcard, but this machine has no address to advertise',
      hint: 'set advertise-addr to a host name or IP address that other nodes can reach',
    }),
  );
  const told = { ...values, 'advertise-addr': { host: 'n1.lan', port: undefined } };
  expect(advertisedValues(told, () => undefined)['advertise-addr'].host).toBe('n1.lan');
});

it.each(['0.0.0.0', '[::]:8401', '::', '::ffff:0.0.0.0', 'n1:0', 'n1:', ':8401', '[n1]', 'a b'])(
  'rejects the unreachable address %s',
  async (text) => {
    const flags = { 'advertise-client-addr': text };
    const load = loadConfig({ flags, env: {}, home: '/h', cwd: '/w', hostname: 'n1' });
    await expect(load).rejects.toMatchObject({
      code: 'USAGE',
      message: `--advertise-client-addr: expected ${advertisedAddressRule.expected}`,
    });
  },
);

const outside = (...addresses: string[]) =>
  addresses.map((address) => ({ address, internal: false }));
const lo = [
  { address: '127.0.0.1', internal: true },
  { address: '::1', internal: true },
];
const interfaces = {
  lo,
  docker0: outside('172.17.0.1'),
  eth0: outside('192.0.2.2', 'fe80::1', 'fd00::2'),
  eth1: outside('169.254.3.4', '198.51.100.9'),
};
const none = { ipv4: '', ipv6: '' };
const ipv4 = `Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT
docker0\t000011AC\t00000000\t0001\t0\t0\t0\t0000FFFF\t0\t0\t0
eth1\t00000000\t010200C0\t0003\t0\t0\t600\t00000000\t0\t0\t0
eth0\t00000000\t010200C0\t0003\t0\t0\t100\t00000000\t0\t0\t0
`;
const zero = '0'.repeat(32);
const ipv6 = `${zero} 00 ${zero} 00 ${zero} 00000001 00000001 00000000 00200200       lo
${zero} 00 ${zero} 00 fe800000000000000000000000000001 00000400 00000001 00000000 00000003     eth0
`;

it('prefers the interface with the lowest-metric default route', () => {
  expect(chooseAddress(interfaces, { ipv4, ipv6: '' }, '0.0.0.0')).toBe('192.0.2.2');
  expect(chooseAddress(interfaces, { ipv4, ipv6 }, '::')).toBe('192.0.2.2');
  expect(chooseAddress(interfaces, { ipv4: '', ipv6 }, '::')).toBe('fd00::2');
});

it('skips container bridges and link-local addresses if there is no default route', () => {
  expect(chooseAddress(interfaces, none, '0.0.0.0')).toBe('192.0.2.2');
  expect(chooseAddress({ lo, eth1: interfaces.eth1 }, none, '0.0.0.0')).toBe('198.51.100.9');
});

it('falls back to loopback, then to undefined', () => {
  expect(chooseAddress({ lo, eth0: outside('fe80::1', 'fd00::2') }, none, '0.0.0.0')).toBe(
    '127.0.0.1',
  );
  expect(chooseAddress({ eth0: outside('fd00::2') }, none, '0.0.0.0')).toBeUndefined();
  expect(chooseAddress({ lo: lo.slice(1) }, none, '::')).toBe('::1');
});
