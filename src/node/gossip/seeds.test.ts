import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { CapturedLog } from '../../../test/support/captured-log.ts';
import { toEndpoint } from './addresses.ts';
import { followSeed } from './seeds.ts';
import { formatEndpoint } from './transport/ip-address.ts';

let addresses: readonly string[];
let joined: string[];
let log: CapturedLog;
let end: () => void;

beforeEach(() => {
  vi.useFakeTimers();
  [addresses, joined, log] = [[], [], new CapturedLog()];
  end = followSeed(
    { host: 'nodes', port: 8401 },
    {
      bound: { host: '0.0.0.0', port: 8401 },
      log,
      resolve: async ({ port }) => {
        if (addresses.length === 0) throw new Error('ENOTFOUND');
        return addresses.map((host) => toEndpoint({ host, port }));
      },
      isAlone: () => joined.length === 0,
      join: (endpoints) => joined.push(...endpoints.map(formatEndpoint)),
    },
  );
});

afterEach(() => {
  end();
  vi.useRealTimers();
});

it('warns once about an unresolvable name, and joins soon after it resolves', async () => {
  await vi.advanceTimersByTimeAsync(60_000);
  expect(log.lines).toHaveLength(1);
  addresses = ['10.0.0.2'];
  await vi.advanceTimersByTimeAsync(1000);
  expect(joined).toEqual(['10.0.0.2:8401']);
});

it('joins each newly resolved address once, even if the node already has peers', async () => {
  for (addresses of [['10.0.0.2'], ['10.0.0.2', '10.0.0.3'], ['10.0.0.9', '10.0.0.3']]) {
    await vi.advanceTimersByTimeAsync(60_000);
  }
  expect(joined).toEqual(['10.0.0.2:8401', '10.0.0.3:8401', '10.0.0.9:8401']);
});

it('does not join itself at the address that Debian assigns to the hostname', async () => {
  addresses = ['127.0.1.1', '10.0.0.2'];
  await vi.advanceTimersByTimeAsync(1000);
  expect(joined).toEqual(['10.0.0.2:8401']);
});

it('performs no lookups after it is stopped', async () => {
  end();
  addresses = ['10.0.0.2'];
  await vi.advanceTimersByTimeAsync(60_000);
  expect(joined).toEqual([]);
});
