import { rm } from 'node:fs/promises';
import { afterAll, afterEach, beforeAll, beforeEach } from 'vitest';
import type { mokv } from '../../../src/api/gen/messages.js';
import { createIdentities, FakeServer } from '../server/fake-server.ts';
import { type CommandResult, type CommandRun, runCommand } from './command-run.ts';

export interface FourServers {
  /** The leader, n1. The other three servers are unreachable. */
  readonly server: FakeServer;
  /** Sets the time since a voter last responded to the leader. */
  contact(id: string, lastContactMs: number): void;
  /** Runs a command against the leader. `line` is split on spaces. */
  run(line: string, options?: CommandRun): Promise<CommandResult>;
  /** Starts an additional server, which the caller must stop. */
  another(): Promise<FakeServer>;
}

/**
 * Fakes a four-member cluster for each test in the file: three voters and one non-voter. Voter n3 has not responded for
 * 9.4 s.
 */
export function fourServersForEachTest(): FourServers {
  let home: string;
  let server: FakeServer;
  beforeAll(async () => {
    home = await createIdentities();
  });
  beforeEach(async () => {
    server = await new FakeServer({ home }).start();
    server.status = statusOfFour(server.endpoint);
  });
  afterEach(() => server.stop());
  afterAll(() => rm(home, { recursive: true }));
  return {
    get server() {
      return server;
    },
    contact: (id, lastContactMs) => {
      const peers = (server.status.peers ?? []).map((peer) =>
        peer.id === id ? { ...peer, lastContactMs } : peer,
      );
      server.status = { ...server.status, peers };
    },
    run: (line, options) => {
      const environment = { home, endpoints: server.endpoint };
      return runCommand(line.split(' '), { environment, ...options });
    },
    another: () => new FakeServer({ home }).start(),
  };
}

function statusOfFour(leaderAddr: string): mokv.v1.IStatusResponse {
  return {
    nodeId: 'n1',
    role: 'leader',
    leaderId: 'n1',
    leaderAddr,
    ready: true,
    term: 7,
    commitIndex: 120,
    lastIndex: 121,
    servers: [
      { id: 'n1', addr: '127.0.0.1:9', voter: true },
      { id: 'n2', addr: '127.0.0.2:9', voter: true },
      { id: 'n3', addr: '127.0.0.3:9', voter: true },
      { id: 'n4', addr: '127.0.0.4:9', voter: false },
    ],
    peers: [
      { id: 'n2', state: 'pipeline', matchIndex: 121, nextIndex: 122, lastContactMs: 12 },
      { id: 'n3', state: 'probe', matchIndex: 20, nextIndex: 21, lastContactMs: 9400 },
      { id: 'n4', state: 'probe', matchIndex: 0, nextIndex: 1 },
    ],
  };
}
