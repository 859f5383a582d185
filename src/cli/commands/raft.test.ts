import { rm } from 'node:fs/promises';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { type CommandResult, runCommand } from '../../../test/support/cli/command-run.ts';
import { createIdentities, FakeServer } from '../../../test/support/server/fake-server.ts';
import { stallProofClockForFile } from '../../../test/support/stall-proof-clock.ts';
import { mokv } from '../../api/gen/messages.js';
import { formatRaftInfo, raftRecord } from './raft.ts';

stallProofClockForFile();

let home: string;
let first: FakeServer;
let second: FakeServer;

beforeAll(async () => {
  home = await createIdentities();
});

beforeEach(async () => {
  first = await new FakeServer({ home }).start();
  second = await new FakeServer({ home }).start();
  first.status = {
    nodeId: 'n1',
    role: 'leader',
    leaderId: 'n1',
    commitIndex: 8,
    configurationIndex: 3,
    servers: [
      { id: 'n1', addr: first.endpoint, voter: true },
      { id: 'n2', addr: second.endpoint, voter: false },
    ],
  };
});

afterEach(() => {
  first.stop();
  second.stop();
});

afterAll(() => rm(home, { recursive: true }));

describe('raft', () => {
  it('log tail lists entries', async () => {
    const entry = { index: 7, term: 2, type: 'command', bytes: 77, commands: 3, committed: true };
    first.answers.raftLog = () => ({
      firstIndex: 4,
      entries: [entry, { ...entry, index: 8, committed: false }],
    });
    expect((await run('raft log tail -n 2')).stdout).toBe(
      '7\t2\tcommand\t77 B\t3\t\n8\t2\tcommand\t77 B\t3\tnot committed\n',
    );
    expect(first.changes).toEqual([['raftLog', { count: 2 }]]);
    const { first_index, entries } = JSON.parse((await run('raft log tail -j')).stdout);
    expect({ first_index, first: entries[0] }).toEqual({ first_index: 4, first: entry });
    expect(await run('raft log tail n9')).toMatchObject({ exit: 3 });
    expect(await run('raft log tail -n none')).toMatchObject({ exit: 2 });
  });

  it('config lists the members', async () => {
    expect((await run('raft config')).stdout).toBe(
      `n1\tvoter\t${first.endpoint}\nn2\tnon-voter\t${second.endpoint}\n`,
    );
    expect(JSON.parse((await run('raft config -j')).stdout)).toMatchObject({
      configuration_index: 3,
      quorum: { voters: 1, needed: 1, can_lose: 0 },
    });
  });

  it('compact takes a snapshot on one node or all nodes', async () => {
    first.answers.compact = () => ({ snapshotIndex: 8 });
    second.answers.compact = () => ({ snapshotIndex: 7 });
    expect((await run('raft compact')).stdout).toBe('n1: snapshot through entry 8\n');
    expect((await run('raft compact --all -o ndjson')).stdout).toBe(
      '{"id":"n1","error":null,"snapshot_index":8}\n{"id":"n2","error":null,"snapshot_index":7}\n',
    );
  });
});

function run(line: string): Promise<CommandResult> {
  const environment = { home, endpoints: first.endpoint };
  return runCommand(line.split(' '), { environment });
}

const leader = mokv.v1.StatusResponse.create({
  nodeId: 'n1',
  role: 'leader',
  leaderId: 'n1',
  leaderAddr: '10.0.0.1:8400',
  term: 7,
  commitIndex: 120,
  appliedIndex: 119,
  lastIndex: 121,
  logBytes: 1536,
  snapshotIndex: 100,
  configurationIndex: 12,
  servers: ['n1', 'n2', 'n3'].map((id) => ({ id, addr: `${id}:8400`, voter: true })),
  peers: [
    { id: 'n2', state: 'pipeline', matchIndex: 120, nextIndex: 122, inFlight: 1, lastContactMs: 7 },
    { id: 'n3', state: 'probe', matchIndex: 0, nextIndex: 121, inFlight: 0 },
  ].map((peer) => mokv.v1.PeerProgress.create(peer)),
});

describe('formatRaftInfo', () => {
  it("shows a leader and each peer's progress", () => {
    expect(formatRaftInfo(leader)).toMatchInlineSnapshot(`
      "node:     n1 (leader), term 7
      leader:   n1 at 10.0.0.1:8400
      index:    commit 120, applied 119, last 121
      log:      1.5 KiB
      snapshot: through entry 100
      members:  3 voters, needs 2, can lose 1, since entry 12

      PEER  STATE     MATCH  NEXT  IN FLIGHT  CONTACT
      n2    pipeline  120    122   1          7ms
      n3    probe     0      121   0          never"
    `);
  });

  it('shows a candidate with no leader or peers', () => {
    const candidate = mokv.v1.StatusResponse.create({
      nodeId: 'n\n2',
      role: 'candidate',
      term: 8,
      snapshotIndex: 0,
    });
    expect(formatRaftInfo(candidate)).toMatchInlineSnapshot(`
      "node:     n\\x0a2 (candidate), term 8
      leader:   none
      index:    commit 0, applied 0, last 0
      log:      0 B
      snapshot: none
      members:  0 voters, needs 1, can lose 0, since entry 0"
    `);
  });
});

it('raftRecord has the same data for JSON output', () => {
  expect(raftRecord(leader)).toEqual({
    node: { id: 'n1', role: 'leader' },
    term: 7,
    leader: { id: 'n1', addr: '10.0.0.1:8400' },
    commit_index: 120,
    applied_index: 119,
    last_index: 121,
    log_bytes: 1536,
    snapshot_index: 100,
    configuration_index: 12,
    peers: [
      {
        id: 'n2',
        state: 'pipeline',
        match_index: 120,
        next_index: 122,
        in_flight: 1,
        contact_ms: 7,
      },
      {
        id: 'n3',
        state: 'probe',
        match_index: 0,
        next_index: 121,
        in_flight: 0,
        contact_ms: null,
      },
    ],
  });
});
