import { rm } from 'node:fs/promises';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import {
  type CommandResult,
  type CommandRun,
  runCommand,
} from '../../../../test/support/cli/command-run.ts';
import { createIdentities, FakeServer } from '../../../../test/support/server/fake-server.ts';
import { stallProofClockForFile } from '../../../../test/support/stall-proof-clock.ts';
import { MokvError } from '../../../shared/errors.ts';

stallProofClockForFile();

let home: string;
let server: FakeServer;

const n1 = {
  name: 'n1',
  status: 'alive',
  addr: '10.0.0.1:8401',
  tags: { rpc_addr: '10.0.0.1:8400', mokv: '1.2.0' },
  incarnation: 4,
  rttMs: 0.25,
};
const n2 = { name: 'n2', status: 'failed', addr: '10.0.0.2:8401', tags: {}, incarnation: 1 };

beforeAll(async () => {
  home = await createIdentities();
});

beforeEach(async () => {
  server = await new FakeServer({ home }).start();
  server.pool = { nodeId: 'n1', encrypted: true, members: [n2, n1] };
});

afterEach(() => server.stop());

afterAll(() => rm(home, { recursive: true }));

describe('gossip members', () => {
  it('prints a table on a terminal and plain lines when piped', async () => {
    expect((await mokv('gossip members', { isTerminal: true })).stdout).toBe(
      'NAME  STATUS  ADDR           RTT    TAGS\n' +
        'n1    alive   10.0.0.1:8401  0.3ms  mokv=1.2.0,rpc_addr=10.0.0.1:8400\n' +
        'n2    failed  10.0.0.2:8401  -\n',
    );
    expect((await mokv('gossip members')).stdout).toBe(
      'n1\talive\t10.0.0.1:8401\t0.3ms\tmokv=1.2.0,rpc_addr=10.0.0.1:8400\n' +
        'n2\tfailed\t10.0.0.2:8401\t-\t\n',
    );
  });

  it('supports JSON output', async () => {
    const { rttMs, ...rest } = n1;
    const members = [
      { ...rest, rtt_ms: rttMs },
      { ...n2, rtt_ms: null },
    ];
    const { stdout } = await mokv('gossip members -j');
    expect(JSON.parse(stdout)).toEqual({ node: 'n1', encrypted: true, members });
    const lines = (await mokv('gossip members -o ndjson')).stdout.trimEnd().split('\n');
    expect(lines.map((line) => JSON.parse(line))).toEqual(members);
  });

  it('escapes untrusted member data', async () => {
    server.pool = { members: [{ ...n2, tags: { '\x1b[2J': 'x\ty' } }] };
    expect((await mokv('gossip members')).stdout).toBe(
      'n2\tfailed\t10.0.0.2:8401\t-\t\\x1b[2J=x\\x09y\n',
    );
  });
});

describe('gossip join', () => {
  it('reports which addresses were joined and which failed', async () => {
    server.joinResults = [{ addr: 'a:1' }, { addr: 'b:2', failure: 'refused' }];
    expect(await mokv('gossip join a:1 b:2')).toEqual({
      exit: 0,
      stdout: 'joined a:1\nfailed b:2: refused\n',
      stderr: '',
    });
    expect(server.changes).toMatchObject([['join', { addrs: ['a:1', 'b:2'] }]]);
    expect((await mokv('gossip join a:1 b:2 -j')).stdout).toBe(
      '{"joined":["a:1"],"failed":[{"addr":"b:2","failure":"refused"}]}\n',
    );
  });

  it('fails if no address was joined', async () => {
    server.joinResults = [{ addr: 'b:2', failure: 'refused' }];
    expect(await mokv('gossip join b:2')).toEqual({
      exit: 6,
      stdout: '',
      stderr:
        'mokv: failed to join any member: b:2: refused\n' +
        "hint: check that the address is a member's bind-addr and that the nodes use the same gossip key\n",
    });
  });
});

it('gossip force-leave sends the request', async () => {
  expect(await mokv('gossip force-leave n2')).toEqual({ exit: 0, stdout: 'OK\n', stderr: '' });
  expect((await mokv('gossip force-leave n2 --prune -j')).stdout).toBe(
    '{"name":"n2","pruned":true}\n',
  );
  expect(server.changes.map(([method, request]) => [method, { ...request }])).toMatchObject([
    ['forceLeave', { name: 'n2', prune: false }],
    ['forceLeave', { name: 'n2', prune: true }],
  ]);
});

describe('gossip force-leave of a name that is not in the pool', () => {
  beforeEach(() => {
    server.pool = { nodeId: 'n1', members: [n1, { ...n2, name: 'berlin' }] };
    server.status = { servers: [{ id: 'n1' }, { id: 'n7' }] };
    server.answers.forceLeave = () => {
      throw new MokvError('NOT_FOUND', 'not in the gossip pool');
    };
  });

  it('succeeds, and points out a possible typo', async () => {
    expect(await mokv('gossip force-leave berlim --prune')).toEqual({
      exit: 0,
      stdout: 'OK\n',
      stderr:
        'mokv: "berlim" is not in the gossip pool; nothing to do\nhint: did you mean berlin, which has failed?\n',
    });
  });

  it('does not suggest a live member', async () => {
    server.pool = { nodeId: 'n1', members: [n1] };
    expect(await mokv('gossip force-leave n4')).toMatchObject({
      exit: 0,
      stderr: 'mokv: "n4" is not in the gossip pool; nothing to do\n',
    });
  });

  it('fails if it still counts toward the quorum', async () => {
    expect(await mokv('gossip force-leave n7')).toMatchObject({
      exit: 3,
      stderr: expect.stringContaining('mokv member remove n7'),
    });
  });
});

it('gossip rtt prints milliseconds', async () => {
  expect((await mokv('gossip rtt n2')).stdout).toBe('1.3ms\n');
  expect((await mokv('gossip rtt n2 n3 -j')).stdout).toBe('{"rtt_ms":1.25}\n');
});

describe('gossip keys', () => {
  const key = Buffer.alloc(16, 7).toString('base64');
  const other = Buffer.alloc(16, 8).toString('base64');
  const answered = (name: string, ...keys: string[]) => ({
    name,
    ok: true,
    keys,
    primaryKey: keys[0] ?? '',
  });

  it('list counts the members that have each key', async () => {
    server.keyAnswers = [answered('n1', key, other), answered('n2', key)];
    expect(await mokv('gossip keys list')).toEqual({
      exit: 0,
      stdout: `${key}\ton 2 of 2 members\tprimary on 2\n${other}\ton 1 of 2 members\n`,
      stderr: '',
    });
    const { keys, members } = JSON.parse((await mokv('gossip keys list -j')).stdout);
    expect(keys).toEqual([
      { key, members: 2, primary: 2 },
      { key: other, members: 1, primary: 0 },
    ]);
    expect(members[1]).toEqual({
      name: 'n2',
      ok: true,
      message: '',
      keys: [key],
      primary_key: key,
    });
  });

  it.each(['install', 'use', 'remove'])('%s reports each member', async (operation) => {
    server.keyAnswers = [
      answered('n1'),
      { name: 'n2', ok: false, message: 'timed out waiting for a response' },
    ];
    const result = {
      exit: 8,
      stdout: 'n1: OK\nn2: timed out waiting for a response\n',
      stderr:
        'mokv: 1 of 2 members failed: n2\n' +
        'hint: fix the reported errors and rerun the command; members that succeeded are not affected\n',
    };
    expect(await mokv(`gossip keys ${operation} ${key}`)).toEqual(result);
    expect(await mokv(`gossip keys ${operation} -`, { stdin: `${key}\n` })).toEqual(result);
    const looks = operation === 'install' ? [] : [['keys', { operation: 'list' }]];
    const calls = [...looks, ['keys', { operation, key: Buffer.alloc(16, 7) }]];
    expect(server.changes).toMatchObject([...calls, ...calls]);
  });

  it.each([
    [`use ${other}`, 'not installed on n2'],
    [`remove ${key}`, 'still in use on n2'],
  ])('refuses to %s if that would split the pool', async (words, reason) => {
    server.keyAnswers = [answered('n1', other, key), answered('n2', key)];
    expect(await mokv(`gossip keys ${words}`)).toMatchObject({
      exit: 8,
      stderr: expect.stringContaining(reason),
    });
    expect(server.changes).toMatchObject([['keys', { operation: 'list' }]]);
  });

  it.each(['list', `install ${key}`, `use ${key}`, `remove ${other}`])(
    '%s warns of each cluster member that it skipped',
    async (words) => {
      server.status = { servers: ['n1', 'n2', 'n3', 'n4'].map((id) => ({ id })) };
      const others = [
        { name: 'n3', status: 'left' },
        { name: 'removed', status: 'failed' },
      ];
      server.pool = { members: [n1, n2, ...others] };
      server.keyAnswers = [answered('n1', key)];
      const { exit, stdout, stderr } = await mokv(`gossip keys ${words} -j`);
      expect(exit).toBe(0);
      expect(stderr).toContain('the members that responded may have outdated keys');
      expect(JSON.parse(stdout).skipped).toEqual([
        { name: 'n2', status: 'failed' },
        { name: 'n3', status: 'left' },
        { name: 'n4', status: 'absent' },
      ]);
      expect(stderr.match(/\w+ was not reached \(.*?\)/g)).toEqual([
        'n2 was not reached (gossip status: failed)',
        'n3 was not reached (gossip status: left)',
        'n4 was not reached (not in the gossip pool)',
      ]);
    },
  );

  it('succeeds with a warning if the members cannot be read', async () => {
    server.keyAnswers = [answered('n1', key)];
    server.behavior = (method) =>
      method === 'members' ? new MokvError('INTERNAL', 'broken') : 'respond';
    expect(await mokv(`gossip keys use ${key}`)).toEqual({
      exit: 0,
      stdout: 'n1: OK\n',
      stderr: expect.stringContaining('cannot check for skipped members'),
    });
  });

  it.each(['short', 'AAAA', `${key}!`])('rejects %s before sending it', async (text) => {
    expect(await mokv(`gossip keys install ${text}`)).toMatchObject({ exit: 2, stdout: '' });
    expect(server.calls).toEqual([]);
  });

  it('includes its name in the missing subcommand error', async () => {
    expect((await mokv('gossip keys')).stderr).toBe(
      "mokv: gossip keys requires a subcommand: list, install, use, remove\nhint: run 'mokv gossip keys --help'\n",
    );
  });
});

it('gossip event sends the given event', async () => {
  expect(await mokv('gossip event deploy v2')).toEqual({ exit: 0, stdout: 'OK\n', stderr: '' });
  const noPayload = await mokv('gossip event deploy -j');
  expect(noPayload.stdout).toBe('{"name":"deploy","bytes":0}\n');
  await mokv('gossip event deploy -', { stdin: 'v3' });
  expect(server.changes).toMatchObject([
    ['sendEvent', { name: 'deploy', payload: Buffer.from('v2') }],
    ['sendEvent', { name: 'deploy', payload: Buffer.alloc(0) }],
    ['sendEvent', { name: 'deploy', payload: Buffer.from('v3') }],
  ]);
});

it('gossip query prints each response', async () => {
  server.queryAnswers = [
    { name: 'n1', type: 'ack' },
    { name: 's1', type: 'response', payload: Buffer.from('up\t3 days') },
    { name: 's2', type: 'response', payload: Buffer.of(0xff) },
  ];
  expect(await mokv('gossip query uptime')).toEqual({
    exit: 0,
    stdout: 'n1\tack\ns1\tresponse\tup\\x093 days\ns2\tresponse\t/w==\n',
    stderr: '',
  });
  expect((await mokv('gossip query uptime -j')).stdout).toBe(
    '{"name":"n1","type":"ack"}\n' +
      '{"name":"s1","type":"response","payload":"up\\t3 days"}\n' +
      '{"name":"s2","type":"response","payload_b64":"/w=="}\n',
  );
});

describe('gossip events', () => {
  beforeEach(() => {
    server.events = [
      { timeMs: 1_767_225_600_000, type: 'failed', member: n2 },
      { timeMs: 1_767_225_601_000, type: 'user', name: 'deploy', payload: Buffer.from('v2') },
      { timeMs: 1_767_225_602_000, type: 'user', name: 'raw', payload: Buffer.of(0xff) },
    ];
  });

  it('are printed until the server closes the stream', async () => {
    expect(await mokv('gossip events -f')).toEqual({
      exit: 0,
      stdout:
        '2026-01-01T00:00:00.000Z\tfailed\tn2\tfailed\t10.0.0.2:8401\t-\t\n' +
        '2026-01-01T00:00:01.000Z\tuser\tdeploy\tv2\n' +
        '2026-01-01T00:00:02.000Z\tuser\traw\t/w==\n',
      stderr: '',
    });
  });

  it('are printed as JSON until the timeout', async () => {
    server.behavior = () => 'stayOpen';
    const { exit, stdout } = await mokv('gossip events -j --timeout 500ms');
    expect({
      exit,
      events: stdout
        .trimEnd()
        .split('\n')
        .map((line) => JSON.parse(line)),
    }).toEqual({
      exit: 0,
      events: [
        { time_ms: 1_767_225_600_000, type: 'failed', member: { ...n2, rtt_ms: null } },
        { time_ms: 1_767_225_601_000, type: 'user', name: 'deploy', payload: 'v2' },
        { time_ms: 1_767_225_602_000, type: 'user', name: 'raw', payload_b64: '/w==' },
      ],
    });
  });

  it('continue with -f until interrupted', async () => {
    server.behavior = () => 'stayOpen';
    const interruption = new AbortController();
    const following = mokv('gossip events -f --timeout 100ms', { signal: interruption.signal });
    await expect.poll(() => server.calls).toEqual(['events']);
    interruption.abort('SIGINT');
    expect(await following).toMatchObject({ exit: 130, stderr: '' });
  });
});

/** Runs a space-separated command line. */
function mokv(line: string, options: CommandRun = {}): Promise<CommandResult> {
  const environment = { home, endpoints: server.endpoint };
  return runCommand(line.split(' '), { environment, ...options });
}
