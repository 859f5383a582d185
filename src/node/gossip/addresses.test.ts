import { expect, it } from 'vitest';
import { CapturedLog } from '../../../test/support/captured-log.ts';
import { advertisedEndpoint } from './addresses.ts';
import { formatEndpoint } from './transport/ip-address.ts';

const both = [
  { address: 'fd00::7', family: 6 },
  { address: '10.0.0.7', family: 4 },
];

async function toldBy(bound: string, advertised: string, failures = 0): Promise<unknown> {
  let left = failures;
  const endpoint = await advertisedEndpoint(
    {
      bindAddress: { host: bound, port: 8401 },
      advertisedAddress: { host: advertised, port: 9000 },
      log: new CapturedLog(),
    },
    {
      resolveTimeoutMs: 60_000,
      ownAddress: () => '10.0.0.9',
      resolve: async (host) => {
        left -= 1;
        if (left >= 0) throw new Error('ENOTFOUND');
        return host === 'debian' ? [{ address: '127.0.1.1', family: 4 }] : both;
      },
    },
  );
  const { address, port } = endpoint;
  return address === undefined ? port : formatEndpoint({ address, port: port ?? 0 });
}

it('returns an address unchanged, and only the port for the address where the node listens', async () => {
  expect(await toldBy('0.0.0.0', '203.0.113.1')).toBe('203.0.113.1:9000');
  expect(await toldBy('0.0.0.0', 'fd00::1')).toBe('[fd00::1]:9000');
  expect(await toldBy('n1.lan', 'n1.lan')).toBe(9000);
});

it('resolves a name, preferring the address family that the node listens on', async () => {
  expect(await toldBy('0.0.0.0', 'n1')).toBe('10.0.0.7:9000');
  expect(await toldBy('fd00::1', 'n1')).toBe('[fd00::7]:9000');
});

it("returns an address that others reach for the machine's own name on Debian", async () => {
  expect(await toldBy('0.0.0.0', 'debian')).toBe('10.0.0.9:9000');
  expect(await toldBy('10.0.0.8', 'debian')).toBe('10.0.0.8:9000');
});

it('waits for a name that has no address yet', async () => {
  expect(await toldBy('0.0.0.0', 'n1', 2)).toBe('10.0.0.7:9000');
});

it('gives up on a name that never resolves', async () => {
  const told = advertisedEndpoint(
    {
      bindAddress: { host: '0.0.0.0', port: 8401 },
      advertisedAddress: { host: 'n1', port: 8401 },
      log: new CapturedLog(),
    },
    {
      resolveTimeoutMs: 0,
      ownAddress: () => undefined,
      resolve: () => Promise.reject(new Error('ENOTFOUND')),
    },
  );
  await expect(told).rejects.toMatchObject({
    code: 'UNAVAILABLE',
    message: 'advertise-addr: cannot resolve host name n1',
  });
});
