import { expect, it } from 'vitest';
import { checkTlsFiles } from './check-tls-files.ts';
import { loadConfig } from './load-config.ts';
import { memoryWarnings } from './warnings.ts';

const meaning =
  'insecure: TLS and access control are disabled; anyone who can reach the port can read and modify all data';

it.each([
  ['127.0.0.1:8401', []],
  ['127.9.9.9:8401', []],
  ['[::1]:8401', []],
  ['localhost:8401', []],
  [
    '0.0.0.0:8401',
    ['insecure: 0.0.0.0:8400 (and gossip on 0.0.0.0:8401) is exposed to other machines'],
  ],
  ['[::]:8401', ['insecure: [::]:8400 (and gossip on [::]:8401) is exposed to other machines']],
  [
    '127.example:1',
    ['insecure: 127.example:8400 (and gossip on 127.example:1) is exposed to other machines'],
  ],
])('a node without TLS at %s warns about its exposure', async (address, more) => {
  const { config } = await loadConfig({
    flags: { insecure: true, 'bind-addr': address },
    env: {},
    home: '/no/such/home',
    cwd: '/w',
    hostname: 'n1',
  });
  expect(await checkTlsFiles(config, new Date())).toEqual([meaning, ...more]);
});

it.each([
  [{ 'memory-max': '1GiB' }, []],
  [{ 'memory-max': '512MiB' }, []],
  [
    { 'memory-max': '2GiB', 'history-bytes-max': '768MiB' },
    [expect.stringContaining('too much for 2.0 GiB')],
  ],
  [
    { 'memory-max': '512MiB', 'sessions-bytes-max': '128MiB' },
    [
      'history and sessions may use 192.0 MiB, too much for 512.0 MiB of memory: lower history-bytes-max and sessions-bytes-max',
    ],
  ],
  [
    { 'memory-max': '384MiB', 'history-bytes-max': '8MiB', 'sessions-bytes-max': '8MiB' },
    ['384.0 MiB of memory is not enough for a node under full load: raise memory-max'],
  ],
  [
    { 'memory-max': '1GiB', 'store-bytes-max': '1GiB' },
    [
      'store-bytes-max is 1.0 GiB, but 1.0 GiB of memory only supports 384.0 MiB: unset it, or raise memory-max',
    ],
  ],
])('warns about limits that exceed memory with %o', async (flags, warnings) => {
  const { config } = await loadConfig({ flags, env: {}, home: '/h', cwd: '/w', hostname: 'n1' });
  expect(memoryWarnings(config)).toEqual(warnings);
});

it('prints the option that corrects a heap sized for a soft limit', async () => {
  const flags = { 'memory-max': '2GiB' };
  const { config } = await loadConfig({ flags, env: {}, home: '/h', cwd: '/w', hostname: 'n1' });
  const memory = { ...config.memory, heapBytes: 259 * 2 ** 20, suitableHeapBytes: 2 ** 30 };
  expect(memoryWarnings({ ...config, memory })).toEqual([
    "Node.js sized its heap (259.0 MiB) for the cgroup's soft limit, which reduces the store's capacity: set NODE_OPTIONS=--max-old-space-size=1024",
  ]);
});
