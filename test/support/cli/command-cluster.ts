import { rm } from 'node:fs/promises';
import { afterAll, afterEach, beforeAll, beforeEach } from 'vitest';
import { ClientPool } from '../../../src/cli/framework/client-pool.ts';
import { createIdentities, FakeCluster, type FakeServer } from '../server/fake-server.ts';
import type { FakeStore } from '../server/fake-store.ts';
import { stallProofClockForFile } from '../stall-proof-clock.ts';
import { type CommandResult, type CommandRun, runCommand } from './command-run.ts';

export interface CommandCluster {
  readonly store: FakeStore;
  readonly server: FakeServer;
  /** The environment that points a command at the server. */
  readonly environment: { readonly home: string; readonly endpoints: string };
  /** The methods that were called, in order. */
  readonly calls: readonly string[];
  /** Runs `act` whenever a call reaches the server. */
  beforeEachCall(act: () => void): void;
  /** Runs a command against the server. A string is split on spaces. */
  run(line: string | readonly string[], options?: CommandRun): Promise<CommandResult>;
  setKeys(values: Readonly<Record<string, string>>): void;
}

/**
 * Starts a single-server FakeCluster for each test in the file, to run commands against. Uses a stall-proof clock.
 * With `sharesClient`, a test's commands share one connection.
 */
export function commandsForEachTest({ sharesClient = false } = {}): CommandCluster {
  const clients = sharesClient ? new ClientPool() : undefined;
  let home: string;
  let cluster: FakeCluster;
  stallProofClockForFile();
  beforeAll(async () => {
    home = await createIdentities();
  });
  beforeEach(async () => {
    cluster = await FakeCluster.start(home, 1);
  });
  afterEach(async () => {
    await clients?.close();
    await cluster.stop();
  });
  afterAll(() => rm(home, { recursive: true }));
  return {
    get store() {
      return cluster.store;
    },
    get server() {
      return cluster.server(0);
    },
    get environment() {
      return { home, endpoints: cluster.server(0).endpoint };
    },
    get calls() {
      return cluster.server(0).calls;
    },
    beforeEachCall: (act) => {
      cluster.server(0).behavior = () => {
        act();
        return 'respond';
      };
    },
    run: (line, options) => {
      const words = typeof line === 'string' ? line.split(' ') : line;
      const environment = { home, endpoints: cluster.server(0).endpoint, ...options?.environment };
      return runCommand(words, { ...options, environment, clients });
    },
    setKeys: (values) => {
      for (const [key, value] of Object.entries(values)) {
        cluster.store.put(key, value);
      }
    },
  };
}
