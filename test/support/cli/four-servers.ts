import { rm } from 'node:fs/promises';
import { afterAll, afterEach, beforeAll, beforeEach } from 'vitest';
import type { mokv } from '../../../src/api/gen/messages.js';
import { FakeServer, makeIdentities } from '../server/fake-server.ts';
import { type CommandResult, type CommandRun, runCommand } from './command-run.ts';

export interface FourServers {
  /** The server of n1, which is the leader. The other three cannot be reached. */
  readonly server: FakeServer;
  /** Sets how long ago a voter has answered the leader. */
  contact(id: string, lastContactMs: number): void;
  /** Runs a command against it; the words of `line` are separated by blanks. */
  run(line: string, options?: CommandRun): Promise<CommandResult>;
  /** One more server; the caller stops it. */
  another(): Promise<FakeServer>;
}

/**
 * Starts four servers for each test of the file: three voters, of which n3 has been silent for 9.4 s, and a non-
 * voter.
 */
export function fourServersForEachTest(): FourServers {
  let home: string;
  let server: FakeServer;
  beforeAll(async () => {
    home = await makeIdentities();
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
