import { expect, it } from 'vitest';
import { CapturedLog } from '../../../test/support/captured-log.ts';
import { checkAddresses } from './check-addresses.ts';
import { loadConfig } from './load-config.ts';

/** Checks a node bound to 0.0.0.0 on a machine with only a loopback address. */
async function checkBeforeNetwork(flags: Record<string, string>): Promise<void> {
  const loaded = await loadConfig({
    flags: { 'bind-addr': '0.0.0.0:8401', ...flags },
    env: {},
    home: '/h',
    cwd: '/w',
    hostname: 'n1',
  });
  const advertised = { ...loaded.config.advertised, gossip: { host: '127.0.0.1', port: 8401 } };
  await checkAddresses({ ...loaded, config: { ...loaded.config, advertised } }, new CapturedLog());
}

it('rejects a node that would advertise a loopback address to other machines', async () => {
  await expect(checkBeforeNetwork({ 'start-join-addrs': 'n2:8401' })).rejects.toMatchObject({
    code: 'UNAVAILABLE',
  });
});

it.each([
  {},
  { 'start-join-addrs': 'localhost:8411' },
  { 'start-join-addrs': 'n2:8401', 'advertise-addr': '127.0.0.1' },
])('needs no network with %o', async (flags) => {
  await expect(checkBeforeNetwork(flags)).resolves.toBeUndefined();
});
