import { afterEach, beforeEach } from 'vitest';
import type { KvClient } from '../../../src/client/kv-client.ts';
import { type EmbeddedNode, startNode } from '../../../src/node/embed.ts';
import { formatHostPort } from '../../../src/shared/host-port.ts';
import { type CommandRun, runCommand } from './command-run.ts';

/** A real node for each test of the file, with a client and commands that ask it. */
export function nodeForEachTest() {
  let node: EmbeddedNode;
  let kv: KvClient;
  beforeEach(async () => {
    node = await startNode();
    kv = await node.connect();
  });
  afterEach(async () => {
    kv.close();
    await node.stop();
  });
  return {
    get kv() {
      return kv;
    },
    run(line: string | readonly string[], options?: CommandRun) {
      return runAgainst(node, line, options);
    },
    /** Empties the history, and leaves the kept versions. */
    async forgetHistory(): Promise<void> {
      await kv.set('~', '');
      await kv.delete('~');
      await kv.retention.purge({ prefix: '~' });
    },
  };
}

/** The words of a line are separated by blanks. */
export function runAgainst(
  node: EmbeddedNode,
  line: string | readonly string[],
  options?: CommandRun,
) {
  const { ca: cacert, cert, key } = node.certificates ?? {};
  const environment = {
    endpoints: formatHostPort(node.address),
    cacert,
    cert,
    key,
    noColor: '1',
  };
  return runCommand(typeof line === 'string' ? line.split(' ') : line, {
    ...options,
    environment,
  });
}
