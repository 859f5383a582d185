import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { CapturedLog } from '../../../test/support/captured-log.ts';
import type { RaftStatus } from '../raft/status.ts';
import type { AddressOwner } from '../replica/transport/probe-peer.ts';
import { watchForDuplicate } from './duplicate-node.ts';

describe('a node registered at a different address', () => {
  const log = new CapturedLog();
  let end: () => void;
  let asked: string[];
  let told: string[];
  let failures: Error[];

  beforeEach(() => {
    vi.useFakeTimers();
    asked = [];
    told = [];
    failures = [];
  });

  afterEach(() => {
    end();
    vi.useRealTimers();
  });

  it('reports to Raft that the address is an alias', async () => {
    await watch('itself');
    expect({ told, failures }).toEqual({ told: ['old:8400 itself'], failures: [] });
  });

  it('stops if a duplicate is running at that address', async () => {
    await watch('other');
    expect(told).toEqual([]);
    expect(failures[0]?.message).toBe(
      'n3 is already running at its registered address old:8400; the node at new:8400 has a copy of its data',
    );
  });

  it('logs the relocation once and keeps probing', async () => {
    await watch('nobody', 2000);
    expect(asked.length).toBeGreaterThan(1);
    expect(new Set(told)).toEqual(new Set(['old:8400 nobody']));
    expect({ failures, lines: log.lines.length }).toEqual({ failures: [], lines: 1 });
  });

  it('does not probe if the addresses match', async () => {
    await watch('other', 2000, false);
    expect({ asked, failures }).toEqual({ asked: [], failures: [] });
  });

  it('stops without a leader if it is empty and a member says where its name is running', async () => {
    await watch('other', 600, false, 'old:8400');
    expect(failures[0]?.message).toBe(
      'n3 is already running at its registered address old:8400; the node at new:8400 started empty under the same name',
    );
  });

  it.each([
    ['old:8400', 5],
    ['new:8400', 0],
    [undefined, 0],
  ])('keeps waiting if it is empty and nothing runs at %s', async (recorded, probes) => {
    await watch('nobody', 2200, false, recorded);
    expect([asked.length, told, failures]).toEqual([probes, [], []]);
  });

  async function watch(
    holder: AddressOwner,
    forMs = 600,
    isDisplaced = true,
    recordedAddress?: string,
  ): Promise<void> {
    const status = (): RaftStatus => {
      const isStill = isDisplaced && !told.includes('old:8400 itself');
      const empty = { isBlank: !isDisplaced, term: 0, configuration: { servers: [] } };
      return {
        ...empty,
        addressToProbe: isStill ? 'old:8400' : undefined,
      } as unknown as RaftStatus;
    };
    end = watchForDuplicate({
      id: 'n3',
      address: 'new:8400',
      log,
      replica: {
        status,
        addressProbed: (address, found) => found !== 'pending' && told.push(`${address} ${found}`),
      },
      members: () => [{ name: 'n1', status: 'alive', tags: new Map([['cluster', 'c']]) } as never],
      transport: {
        probe: async () => ({ recordedAddress }) as never,
        ownerOf: async (address) => {
          asked.push(address);
          return holder;
        },
      },
      onFailure: (error) => failures.push(error),
    });
    await vi.advanceTimersByTimeAsync(forMs);
  }
});
