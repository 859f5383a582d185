import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { CapturedLog } from '../../../test/support/captured-log.ts';
import type { NodeConfig } from '../config/node-config.ts';
import type { Member } from '../gossip/core/output.ts';
import type { RaftStatus } from '../raft/status.ts';
import {
  type BootstrapOptions,
  bootstrapWith,
  foundersTag,
  foundingTagOf,
  startBootstrap,
} from './bootstrap.ts';

const founders = ['n1', 'n2', 'n3'];
const founding = foundersTag(['n3', 'n1', 'n2']);

describe('startBootstrap', () => {
  let end: () => void = () => {};
  let bootstrapped: (readonly string[])[] | undefined;
  let term: number;
  let members: readonly Member[];
  let log: CapturedLog;
  let seenCluster: { id: string | undefined; endFounding(id: string): void };
  let saved: string[];

  beforeEach(() => {
    vi.useFakeTimers();
    bootstrapped = undefined;
    term = 0;
    members = [];
    log = new CapturedLog();
    saved = [];
    seenCluster = {
      id: undefined,
      endFounding: (id) => {
        seenCluster.id = id;
        saved.push(id);
      },
    };
  });

  afterEach(() => {
    end();
    vi.useRealTimers();
  });

  it('bootstraps immediately if the node has a new identity', async () => {
    start({ bootstrap: true, isUnknown: true });
    await vi.advanceTimersByTimeAsync(0);
    expect(bootstrapped).toEqual([['n1', '10.0.0.1:8400']]);
  });

  it.each([{ bootstrap: true }, { founders: ['n1'] }])(
    'first waits for a leader with %j',
    async (keys) => {
      start(keys);
      await vi.advanceTimersByTimeAsync(1000);
      expect(bootstrapped).toBeUndefined();
      term = 7;
      await vi.advanceTimersByTimeAsync(10_000);
      expect(bootstrapped).toBeUndefined();
    },
  );

  it('listens longer with a longer election timeout', async () => {
    start({ bootstrap: true, electionTimeoutMs: 5000 });
    await vi.advanceTimersByTimeAsync(5999);
    expect(bootstrapped).toBeUndefined();
    await vi.advanceTimersByTimeAsync(1);
    expect(bootstrapped).toBeDefined();
  });

  it('does not bootstrap a node that has data', async () => {
    term = 1;
    start({ bootstrap: true, isUnknown: true });
    await vi.advanceTimersByTimeAsync(10_000);
    expect(bootstrapped).toBeUndefined();
  });

  it('waits for all founding members', async () => {
    members = [memberNamed('n2', { founding })];
    start({ founders });
    await vi.advanceTimersByTimeAsync(60_000);
    members = [...members, { ...memberNamed('n3', { founding }), status: 'failed' }];
    await vi.advanceTimersByTimeAsync(60_000);
    expect(bootstrapped).toBeUndefined();
    members = [memberNamed('n2', { founding }), memberNamed('n3', { founding })];
    await vi.advanceTimersByTimeAsync(100);
    expect(bootstrapped).toEqual([
      ['n1', '10.0.0.1:8400'],
      ['n2', '10.0.0.2:8400'],
      ['n3', '10.0.0.3:8400'],
    ]);
  });

  it('bootstraps immediately once all founding members are present', async () => {
    members = [memberNamed('n2', { founding }), memberNamed('n3', { founding })];
    start({ founders });
    await vi.advanceTimersByTimeAsync(200);
    expect(bootstrapped).toHaveLength(3);
  });

  it.each([{ founders }, { bootstrap: true }, { statefulSet: 'kv', nodeName: 'kv-0' }])(
    'never bootstraps with %j once it has seen a cluster',
    async (keys) => {
      members = [{ ...memberNamed('n3', { cluster: 'abc' }), status: 'failed' }];
      const options = start(keys);
      await vi.advanceTimersByTimeAsync(100);
      members = [memberNamed('n2', { founding }), memberNamed('n3', { founding })];
      await vi.advanceTimersByTimeAsync(60_000);
      bootstrapWith([options.config.nodeName], options);
      expect({ bootstrapped, saved }).toEqual({ bootstrapped: undefined, saved: ['abc'] });
    },
  );

  it('withdraws as a founder if a Raft message names a cluster after its own bootstrap', async () => {
    members = [memberNamed('n2', { founding }), memberNamed('n3', { founding })];
    const options = start({ founders });
    await vi.advanceTimersByTimeAsync(1000);
    expect([term, foundingTagOf(options)]).toEqual([1, founding]);
    seenCluster.id = 'abc';
    await vi.advanceTimersByTimeAsync(100);
    expect([saved, foundingTagOf(options)]).toEqual([['abc'], undefined]);
  });

  it.each([
    ['a member that has data', memberNamed('n4', {})],
    [
      'a member that had data and has failed',
      { ...memberNamed('n4', {}), status: 'failed' as const },
    ],
    ['a mökv member', { ...memberNamed('n4', {}), tags: new Map() }],
  ])('does not bootstrap alongside %s', async (_, other) => {
    members = [memberNamed('n2', { founding }), memberNamed('n3', { founding }), other];
    start({ founders });
    await vi.advanceTimersByTimeAsync(60_000);
    expect(bootstrapped).toBeUndefined();
  });

  it('does not bootstrap with nodes whose founders differ, and warns once', async () => {
    members = [
      memberNamed('n2', { founding: foundersTag(['n1', 'n2']) }),
      memberNamed('n3', { founding }),
    ];
    start({ founders });
    await vi.advanceTimersByTimeAsync(60_000);
    expect(bootstrapped).toBeUndefined();
    expect(log.lines.filter(({ facts }) => facts.member === 'n2')).toHaveLength(1);
  });

  it('logs the missing founding members whenever they change', async () => {
    const five = [...founders, 'n4', 'n5'];
    start({ founders: five });
    await vi.advanceTimersByTimeAsync(1000);
    members = [memberNamed('n4', { founding: foundersTag(five) })];
    await vi.advanceTimersByTimeAsync(1000);
    expect(log.lines.map(({ facts }) => facts)).toEqual([
      { missing: ['n2', 'n3', 'n4', 'n5'] },
      { missing: ['n2', 'n3', 'n5'] },
    ]);
  });

  it('leaves bootstrapping to the founding members', async () => {
    members = [memberNamed('n2', { founding }), memberNamed('n3', { founding })];
    start({ founders: ['n2', 'n3'] });
    await vi.advanceTimersByTimeAsync(60_000);
    expect(bootstrapped).toBeUndefined();
  });

  function start({
    isUnknown: hasNewIdentity = false,
    ...keys
  }: { isUnknown?: boolean } & Partial<NodeConfig>) {
    const rpc = { host: '10.0.0.1', port: 8400 };
    const advertised = { gossip: { ...rpc, port: 8401 }, rpc, clients: rpc };
    const options: BootstrapOptions = {
      config: {
        nodeName: 'n1',
        advertised,
        bootstrap: false,
        founders: [],
        statefulSet: undefined,
        electionTimeoutMs: 1000,
        ...keys,
      },
      hasNewIdentity,
      replica: {
        status: () => ({ term, commitIndex: 0, lastIndex: 0, snapshotIndex: 0 }) as RaftStatus,
        bootstrap: ({ servers }) => {
          bootstrapped = servers.map(({ id, address }) => [id, address]);
          term = 1;
          return true;
        },
      },
      members: () => members,
      seenCluster,
      log,
    };
    end = startBootstrap(options);
    return options;
  }
});

function memberNamed(name: string, tags: Record<string, string>): Member {
  const rpcAddress = `10.0.0.${name.slice(1)}:8400`;
  return {
    name,
    status: 'alive',
    address: Uint8Array.of(10, 0, 0, 1),
    port: 8401,
    statusLTime: 1,
    incarnation: 1,
    vsn: new Uint8Array(6),
    tags: new Map([['rpc_addr', rpcAddress], ['mokv', '1.0.0'], ...Object.entries(tags)]),
  };
}
