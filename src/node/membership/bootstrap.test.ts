import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { CapturedLog } from '../../../test/support/captured-log.ts';
import type { NodeConfig } from '../config/node-config.ts';
import type { Member } from '../gossip/core/output.ts';
import type { RaftStatus } from '../raft/status.ts';
import { foundersTag, startBootstrap } from './bootstrap.ts';

const founders = ['n1', 'n2', 'n3'];
const founding = foundersTag(['n3', 'n1', 'n2']);

describe('startBootstrap', () => {
  let end: () => void = () => {};
  let bootstrapped: (readonly string[])[] | undefined;
  let term: number;
  let members: readonly Member[];
  let log: CapturedLog;

  beforeEach(() => {
    vi.useFakeTimers();
    bootstrapped = undefined;
    term = 0;
    members = [];
    log = new CapturedLog();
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

  it('first waits for contact from an existing cluster', async () => {
    start({ bootstrap: true });
    await vi.advanceTimersByTimeAsync(1000);
    expect(bootstrapped).toBeUndefined();
    term = 7;
    await vi.advanceTimersByTimeAsync(10_000);
    expect(bootstrapped).toBeUndefined();
  });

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

  it('waits for a majority of founding members, and adds the rest by name', async () => {
    start({ founders });
    await vi.advanceTimersByTimeAsync(60_000);
    expect(bootstrapped).toBeUndefined();
    members = [memberNamed('n2', { founding })];
    await vi.advanceTimersByTimeAsync(2200);
    expect(bootstrapped).toEqual([
      ['n1', '10.0.0.1:8400'],
      ['n2', '10.0.0.2:8400'],
      ['n3', 'n3:8400'],
    ]);
  });

  it('bootstraps immediately once all founding members are present', async () => {
    members = [memberNamed('n2', { founding }), memberNamed('n3', { founding })];
    start({ founders });
    await vi.advanceTimersByTimeAsync(200);
    expect(bootstrapped).toHaveLength(3);
  });

  it('does not bootstrap if a founding member with data responds a second after an empty one', async () => {
    members = [memberNamed('n2', { founding })];
    start({ founders });
    await vi.advanceTimersByTimeAsync(1000);
    members = [...members, memberNamed('n3', { cluster: '0123456789abcdef' })];
    await vi.advanceTimersByTimeAsync(60_000);
    expect(bootstrapped).toBeUndefined();
  });

  it.each([
    ['a member that has data', memberNamed('n3', {})],
    [
      'a member that had data and has failed',
      { ...memberNamed('n3', {}), status: 'failed' as const },
    ],
    ['a mökv member', { ...memberNamed('n3', {}), tags: new Map() }],
  ])('does not bootstrap alongside %s', async (_, other) => {
    members = [memberNamed('n2', { founding }), other];
    start({ founders });
    await vi.advanceTimersByTimeAsync(60_000);
    expect(bootstrapped).toBeUndefined();
  });

  it('does not bootstrap with nodes whose founders differ, and warns once', async () => {
    members = [memberNamed('n2', { founding: foundersTag(['n1', 'n2']) })];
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
      { needed: 2, missing: ['n2', 'n3', 'n4', 'n5'] },
      { needed: 1, missing: ['n2', 'n3', 'n5'] },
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
    end = startBootstrap({
      config: {
        nodeName: 'n1',
        advertised,
        bootstrap: false,
        founders: [],
        electionTimeoutMs: 1000,
        ...keys,
      },
      hasNewIdentity,
      replica: {
        status: () => ({ term }) as RaftStatus,
        bootstrap: ({ servers }) => {
          bootstrapped = servers.map(({ id, address }) => [id, address]);
          return true;
        },
      },
      members: () => members,
      log,
    });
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
