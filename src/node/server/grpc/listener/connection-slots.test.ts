import { Socket } from 'node:net';
import { expect, it } from 'vitest';
import { poolWithLimits } from '../../../../../test/support/server/memory-pool.ts';
import { ClientMemory } from '../../memory/client-memory.ts';
import { ConnectionSlots } from './connection-slots.ts';

/** One occupied regular slot, and two spare slots of each kind. */
function fullPlaces() {
  const places = new ConnectionSlots({ connectionsMax: 1, connectionsPerAddressMax: 1 }, 2);
  const arrive = (): Socket => {
    const socket = new Socket();
    places.take(socket, 'a');
    return socket;
  };
  return { places, arrive, admitted: arrive() };
}

it('evicts the oldest silent over-limit connection, but never a peer', () => {
  const { places, arrive, admitted } = fullPlaces();
  const peer = arrive();
  places.releaseSpare(peer);
  const all = [admitted, peer, arrive(), arrive(), arrive()];
  expect(all.map(({ destroyed }) => destroyed)).toEqual([false, false, true, false, false]);
});

it('holds a limited number of clients for rejection, each for at least a second', () => {
  const { places, arrive } = fullPlaces();
  const first = arrive();
  places.holdForRejection(first, 0);
  places.holdForRejection(arrive(), 1);
  expect([places.holdForRejection(arrive(), 999), first.destroyed]).toEqual([false, false]);
  expect([places.holdForRejection(arrive(), 1000), first.destroyed]).toEqual([true, true]);
});

it('reserves slots for other addresses when memory lowers the connection limit', () => {
  const memory = new ClientMemory(poolWithLimits({ clients: 128 * 1024 }), {
    watchesMax: 1,
    watchesPerUserMax: 1,
  });
  const limits = { connectionsMax: 16, connectionsPerAddressMax: 8, memory };
  const places = new ConnectionSlots(limits, 2);
  const met = [...'aabc'].map((address) => places.take(new Socket(), address)?.limit);
  expect(met).toEqual([undefined, 'connections-per-addr-max', undefined, 'connections-max']);
});
