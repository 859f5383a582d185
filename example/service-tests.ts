// A small service that stores its state in mokv, tested against an embedded node:
//   node --test example/service-tests.ts
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { type KvClient, MokvError } from 'mokv';
import { type EmbeddedNode, startNode } from 'mokv/node';

/** Assigns each seat to the first guest who requests it. */
class Seats {
  readonly #kv: KvClient;

  constructor(kv: KvClient) {
    this.#kv = kv;
  }

  async take(seat: string, guest: string): Promise<boolean> {
    try {
      await this.#kv.set(`seats/${seat}`, Buffer.from(guest), { condition: { type: 'absent' } });
      return true;
    } catch (error) {
      if (error instanceof MokvError && error.code === 'CONDITION_FAILED') return false;
      throw error;
    }
  }
}

let node: EmbeddedNode;
let seats: Seats;

before(async () => {
  node = await startNode();
  seats = new Seats(await node.connect());
});
after(() => node.stop());

test('a free seat can be taken', async () => {
  assert.equal(await seats.take('1a', 'Ada'), true);
});

test('only one of several competing guests gets a seat', async () => {
  const taken = await Promise.all(['Ada', 'Bo', 'Cy'].map((guest) => seats.take('2b', guest)));
  assert.equal(taken.filter(Boolean).length, 1);
});
