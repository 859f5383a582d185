import { afterAll, afterEach, beforeAll, beforeEach } from 'vitest';
import { ClientPool } from '../../../src/cli/framework/client-pool.ts';
import type { KvClient } from '../../../src/client/kv-client.ts';
import { type EmbeddedNode, startNode } from '../../../src/node/embed.ts';
import { formatHostPort } from '../../../src/shared/net/host-port.ts';
import { type CommandRun, runCommand } from './command-run.ts';

/**
 * Starts a real node for each test in the file, with a client and a command runner. With `sharesClient`, a
 * test's commands share one connection, because a TLS handshake costs more than most commands.
 */
export function nodeForEachTest({ sharesClient = false } = {}) {
  return nodeBetween(beforeEach, afterEach, sharesClient);
}

/** Like `nodeForEachTest`, but all tests share the node and the connection, and must remove what they leave behind. */
export function nodeForFile() {
  return nodeBetween(beforeAll, afterAll, true);
}

type Hook = (act: () => Promise<void>) => void;

function nodeBetween(before: Hook, after: Hook, sharesClient: boolean) {
  const clients = sharesClient ? new ClientPool() : undefined;
  let node: EmbeddedNode;
  let kv: KvClient;
  before(async () => {
    node = await startNode();
    kv = await node.connect();
  });
  after(async () => {
    kv.close();
    await clients?.close();
    await node.stop();
  });
  return {
    get kv() {
      return kv;
    },
    get environment() {
      return environmentOf(node);
    },
    run(line: string | readonly string[], options?: CommandRun) {
      return runAgainst(node, line, { ...options, clients });
    },
    permitReading: (prefixes: readonly string[]) => permitReading(kv, node, prefixes),
    /** Runs a command as a user who can write every key but read only `prefixes`. */
    async runReading(
      prefixes: readonly string[],
      line: string | readonly string[],
      options?: CommandRun,
    ) {
      await permitReading(kv, node, prefixes);
      const result = await runAgainst(node, line, { ...options, clients });
      await permitReading(kv, node, ['']);
      return result;
    },
    /** Clears the change history without affecting retained versions. */
    async forgetHistory(): Promise<void> {
      // A leased key retains no versions, so the purge affects no rule.
      await kv.set('~', '', { leaseId: (await kv.grantLease(3_600_000)).id });
      await kv.delete('~');
      await kv.retention.purge({ prefix: '~' });
    },
  };
}

async function permitReading(
  kv: KvClient,
  node: EmbeddedNode,
  prefixes: readonly string[],
): Promise<void> {
  const rules = [
    'cluster, admin',
    'cluster, observe',
    '*, produce',
    ...prefixes.map((prefix) => `"${prefix}*", consume`),
  ];
  const policy = rules.map((rule) => `p, root, ${rule}\n`).join('');
  await kv.access.setPolicy({ policy }, { at: node.address });
}

/** Runs a command against `node`. A string is split on spaces. */
export function runAgainst(
  node: EmbeddedNode,
  line: string | readonly string[],
  options?: CommandRun,
) {
  const environment = { ...environmentOf(node), ...options?.environment };
  return runCommand(typeof line === 'string' ? line.split(' ') : line, {
    ...options,
    environment,
  });
}

function environmentOf({ address, certificates }: EmbeddedNode) {
  const { ca: cacert, cert, key } = certificates ?? {};
  return { endpoints: formatHostPort(address), cacert, cert, key, noColor: '1' };
}
