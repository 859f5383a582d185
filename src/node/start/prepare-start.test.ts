import { writeFile } from 'node:fs/promises';
import { describe, expect, it } from 'vitest';
import { freePorts } from '../../../test/support/free-port.ts';
import { managedHomeForEachTest } from '../../../test/support/managed-home.ts';
import type { ConfigInput } from '../config/config-source.ts';
import { startNode } from '../embed.ts';
import { copyAside } from '../storage/set-aside.ts';
import { checkStart, prepareStart } from './prepare-start.ts';

const home = managedHomeForEachTest();

describe('MOKV_INSECURE', () => {
  const inherit = (flags: ConfigInput['flags'] = {}) => home.load(flags, { MOKV_INSECURE: 'true' });

  async function serveOnce(config: { insecure?: true }): Promise<void> {
    const [rpc, gossip] = await freePorts(2);
    await using _ = await startNode({
      home: home.path('..'),
      config: {
        ...config,
        'node-name': 'n1',
        'rpc-port': `${rpc}`,
        'bind-addr': `127.0.0.1:${gossip}`,
        'metrics-port': '0',
      },
      logger: () => undefined,
    });
  }

  it('does not open a copy that a node with TLS has set aside', async () => {
    await serveOnce({});
    const copy = await copyAside((await home.load({})).config.dataDir, 'before');
    await expect(checkStart(await inherit({ 'data-dir': copy }), home.log)).rejects.toThrow(
      `MOKV_INSECURE would disable TLS for ${copy}`,
    );
  });

  it('removes TLS from a data directory only together with the flag or the key', async () => {
    await serveOnce({});
    const config = home.path('mokv.yaml');
    await writeFile(config, 'insecure: false\n');
    for (const start of [prepareStart, checkStart]) {
      for (const flags of [{}, { 'config-file': config }]) {
        await expect(start(await inherit(flags), home.log)).rejects.toMatchObject({
          code: 'CONFIG',
          message: expect.stringContaining('belongs to a node with TLS'),
        });
      }
    }
    await writeFile(config, 'insecure: true\n');
    for (const flags of [{ insecure: true }, { 'config-file': config }])
      expect(await prepareStart(await inherit(flags), home.log)).toEqual([]);
  });

  it('is refused for a node that was set up with TLS, and has not started yet', async () => {
    await home.init();
    await expect(prepareStart(await inherit(), home.log)).rejects.toThrow('a node with TLS');
    const elsewhere = await inherit({ 'data-dir': home.path('other') });
    expect(await prepareStart(elsewhere, home.log)).toEqual([]);
  });

  it('is enough for a data directory that has never had TLS', async () => {
    await serveOnce({ insecure: true });
    expect(await prepareStart(await inherit(), home.log)).toEqual([]);
  });
});
