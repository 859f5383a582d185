import { X509Certificate } from 'node:crypto';
import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, vi } from 'vitest';
import type { ConfigInput } from '../../src/node/config/config-source.ts';
import { loadConfig } from '../../src/node/config/load-config.ts';
import type { Logger } from '../../src/node/runtime/logger.ts';
import { initNode } from '../../src/node/start/init-node.ts';
import { checkStart, prepareStart } from '../../src/node/start/prepare-start.ts';

type Flags = ConfigInput['flags'];

/** An empty home directory on the host n1, with the steps that `mokv serve` and `mokv init` run before a node starts. */
export function managedHomeForEachTest() {
  let home = '';
  const warnings: string[] = [];
  const ignore = () => undefined;
  const log: Logger = {
    isLevelEnabled: () => false,
    debug: ignore,
    info: ignore,
    error: ignore,
    warn: (facts) => warnings.push(JSON.stringify(facts)),
  };
  beforeEach(async () => {
    home = await mkdtemp(join(tmpdir(), 'mokv-managed-'));
    warnings.length = 0;
  });
  afterEach(() => {
    vi.useRealTimers();
    return rm(home, { recursive: true, force: true });
  });
  const path = (name: string) => join(home, '.mokv', name);
  const load = (flags: Flags = {}, env: ConfigInput['env'] = {}) =>
    loadConfig({ flags, env, home, cwd: home, hostname: 'n1', canBeManaged: true });
  return {
    log,
    warnings,
    path,
    load,
    start: async (flags?: Flags) => prepareStart(await load(flags), log),
    check: async () => checkStart(await load(), log),
    init: async (flags?: Flags) => initNode(await load(flags), log),
    passDays: (days: number) => vi.setSystemTime(Date.now() + days * 86_400_000),
    serverNames: async () => new X509Certificate(await readFile(path('server.pem'))).subjectAltName,
    /** The contents of each file in cert-dir, by name. */
    files: async (): Promise<Record<string, string>> => {
      const entries = (await readdir(path(''), { withFileTypes: true })).filter((one) =>
        one.isFile(),
      );
      return Object.fromEntries(
        await Promise.all(
          entries.map(async ({ name }) => [name, await readFile(path(name), 'utf8')]),
        ),
      );
    },
  };
}
