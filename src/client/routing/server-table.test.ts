import { describe, expect, it } from 'vitest';
import { type KnownServer, ServerTable, serversInOrder } from './server-table.ts';

const seed = { host: 'seed', port: 1 };

describe('ServerTable', () => {
  it('starts with its seeds and orders them after discovered servers', () => {
    const { table } = tableAt(0);
    table.list([
      { address: 'a:1', isLeader: false },
      { address: 'b:1', isLeader: true },
    ]);
    expect(addressesOf(table)).toEqual(['a:1', 'b:1', 'seed:1']);
    expect(table.leader).toBe('b:1');
    table.list([{ address: 'c:1', isLeader: true }]);
    expect(addressesOf(table)).toEqual(['c:1', 'seed:1']);
  });

  it('resolves node IDs of listed servers, including via localhost', () => {
    const { table } = tableAt(0);
    table.list([{ id: 'n1', address: '127.0.0.1:1', isLeader: true }]);
    const ids = ['127.0.0.1:1', 'localhost:1', 'seed:1'].map((address) => table.idOf(address));
    expect(ids).toEqual(['n1', 'n1', undefined]);
  });

  it('ignores invalid addresses', () => {
    const { table } = tableAt(0);
    table.list([{ address: 'not an address', isLeader: true }]);
    table.setLeader('also not');
    expect(addressesOf(table)).toEqual(['seed:1']);
    expect(table.leader).toBeUndefined();
  });

  it("increases a failed server's backoff until it is reached", () => {
    const { table, clock } = tableAt(1000);
    const isBackingOff = () => table.servers(noCalls)[0]?.isBackingOff;
    table.setLeader('seed:1');
    table.recordFailure('seed:1');
    expect(table.leader).toBeUndefined();
    expect(isBackingOff()).toBe(true);
    clock.now += 100;
    expect(isBackingOff()).toBe(false);
    table.recordFailure('seed:1');
    clock.now += 100;
    expect(isBackingOff()).toBe(true);
    table.markReachable('seed:1');
    expect(table.servers(() => 2)).toEqual([
      {
        address: 'seed:1',
        isLeader: false,
        isReached: true,
        isBackingOff: false,
        rttMs: undefined,
        inFlight: 2,
      },
    ]);
  });

  it('orders a failed server last until its backoff expires', () => {
    const { table, clock } = tableAt(1000);
    table.list([{ address: 'a:1', isLeader: true }]);
    const order = () => serversInOrder('leader', table.servers(noCalls), undefined, never);
    expect(order()).toEqual(['a:1', 'seed:1']);
    table.recordFailure('a:1');
    expect(order()).toEqual(['seed:1', 'a:1']);
    clock.now += 99;
    expect(order()).toEqual(['seed:1', 'a:1']);
    clock.now += 1;
    expect(order()).toEqual(['a:1', 'seed:1']);
  });

  it('prefers a seed that never failed', () => {
    let now = 0;
    const table = new ServerTable([seed, { host: 'other', port: 1 }], () => now);
    table.recordFailure('seed:1');
    now = 60_000;
    expect(addressesOf(table)).toEqual(['other:1', 'seed:1']);
  });

  it('smooths RTT samples', () => {
    const { table } = tableAt(0);
    table.recordRtt('seed:1', 10);
    table.recordRtt('seed:1', 20);
    expect(table.servers(noCalls)[0]?.rttMs).toBe(13);
  });
});

describe('serversInOrder', () => {
  it('tries seeds in order before discovery', () => {
    const seeds = [server('a', { isReached: false }), server('b', { isReached: false })];
    for (const target of ['leader', 'follower', 'nearest', 'any'] as const) {
      expect(serversInOrder(target, seeds, undefined, never)).toEqual(['a', 'b']);
    }
  });

  it('sends writes to the leader, then to the last server that responded', () => {
    const servers = [server('a'), server('b'), server('c', { isLeader: true })];
    expect(serversInOrder('leader', servers, 'b', never)).toEqual(['c', 'b', 'a']);
  });

  it('sends reads to the follower with the fewest calls, and to the leader last', () => {
    const servers = [
      server('a', { isLeader: true }),
      server('b', { inFlight: 2 }),
      server('c', { inFlight: 1 }),
    ];
    expect(serversInOrder('follower', servers, 'a', never)).toEqual(['c', 'b', 'a']);
  });

  it('spreads reads over followers that are equal', () => {
    const servers = [server('a', { isLeader: true }), server('b'), server('c')];
    const firsts = [0.1, 0.9].map((first) => {
      const numbers = [0.5, first, 0.5];
      return serversInOrder('follower', servers, undefined, () => numbers.shift() ?? 0)[0];
    });
    expect(firsts).toEqual(['b', 'c']);
  });

  it('sends reads to the leader when every follower backs off', () => {
    const servers = [server('a', { isLeader: true }), server('b', { isBackingOff: true })];
    expect(serversInOrder('follower', servers, undefined, never)).toEqual(['a', 'b']);
  });

  it('sends stale reads to the server with the lowest RTT, even if it is the leader', () => {
    const servers = [
      server('a', { rttMs: 3 }),
      server('b', { isLeader: true, rttMs: 1 }),
      server('c'),
    ];
    expect(serversInOrder('nearest', servers, 'c', never)).toEqual(['b', 'a', 'c']);
  });

  it('prefers the last server that responded when any server will do', () => {
    const servers = [server('a'), server('b', { isLeader: true }), server('c')];
    expect(serversInOrder('any', servers, 'c', never)).toEqual(['c', 'a', 'b']);
  });

  it('orders unreached servers after reached ones, and recently failed servers last', () => {
    const servers = [
      server('a', { isLeader: true, isBackingOff: true }),
      server('b', { isReached: false }),
      server('c'),
    ];
    expect(serversInOrder('leader', servers, undefined, never)).toEqual(['c', 'b', 'a']);
  });
});

function tableAt(now: number): { table: ServerTable; clock: { now: number } } {
  const clock = { now };
  return { table: new ServerTable([seed], () => clock.now), clock };
}

function addressesOf(table: ServerTable): string[] {
  return table.servers(noCalls).map(({ address }) => address);
}

function server(address: string, facts: Partial<KnownServer> = {}): KnownServer {
  return {
    address,
    isLeader: false,
    isReached: true,
    isBackingOff: false,
    rttMs: undefined,
    inFlight: 0,
    ...facts,
  };
}

function noCalls(): number {
  return 0;
}

/** A constant random source, so that ties keep their order. */
function never(): number {
  return 0;
}
