import { keysService } from '../../../src/api/services.ts';
import { until } from '../../support/poll.ts';
import { LightClient, tlsOf } from './light-client.ts';
import { repeat, Tally } from './repeat.ts';

export const fleetPrefix = 'settings/';

export interface FleetPlan {
  readonly endpoint: string;
  /** The fleet stops at these numbers, or at the first rejection. */
  readonly connections: number;
  readonly watches: number;
  /** Number of connections to close afterwards, to leave room for other clients. */
  readonly spareConnections: number;
}

interface Watch {
  readonly client: LightClient;
  /** The last bytes that arrived. */
  tail: string;
}

const request = keysService.watch.requestSerialize({ range: { prefix: fleetPrefix } });
const isExhausted = /^status 8,/;
/** A lagging node closes its watches with UNAVAILABLE, and a real client would resume them on another node. */
const isUnavailable = /^status 14,/;

/** Idle clients of one node, each with one or more watches. */
export class WatchingFleet {
  readonly #home: string;
  readonly #clients: LightClient[] = [];
  readonly #watches = new Set<Watch>();
  readonly #failures = new Tally();
  readonly #remarks = new Tally();

  constructor(home: string) {
    this.#home = home;
  }

  /** Spreads clients over two users and four loopback addresses, so that only node-wide limits apply. */
  async open(plan: FleetPlan): Promise<{ connections: number; watches: number }> {
    const clients = this.#clients;
    const [root, nobody] = [tlsOf(this.#home, 'root'), tlsOf(this.#home, 'nobody')];
    let isFull = false;
    await repeat(
      16,
      (n) => !isFull && n < plan.connections,
      async (n) => {
        const tls = n % 2 === 0 ? root : nobody;
        const client = new LightClient(plan.endpoint, tls, `127.0.0.${2 + (n % 4)}`);
        if (await this.#watch(await client.connected())) return void clients.push(client);
        isFull = true;
        client.close();
      },
    );
    const missing = plan.watches - clients.length;
    isFull = false;
    await repeat(
      64,
      (n) => !isFull && n < missing,
      async (n) => {
        if (!(await this.#watch(clients[n % clients.length] as LightClient))) isFull = true;
      },
    );
    const spare = new Set(clients.splice(0, plan.spareConnections));
    for (const watch of this.#watches) if (spare.has(watch.client)) this.#watches.delete(watch);
    for (const client of spare) client.close();
    return { connections: clients.length, watches: this.#watches.size };
  }

  /** Waits until every watch has received this value. */
  async check(value: string): Promise<{ failures: string[]; remarks: string[] }> {
    const hasAll = () => [...this.#watches].every(({ tail }) => tail.includes(value)) || undefined;
    await until('the fleet to receive a change', hasAll, 60_000);
    return { failures: this.#failures.take(), remarks: this.#remarks.take() };
  }

  /** Opens a watch. Resolves with false if the node is at capacity. */
  #watch(client: LightClient): Promise<boolean> {
    const { stream, failure } = client.send(keysService.watch.path, request);
    const watch = { client, tail: '' };
    return new Promise((resolve, reject) => {
      stream.once('data', () => {
        this.#watches.add(watch);
        resolve(true);
      });
      stream.on('data', (chunk: Buffer) => {
        watch.tail = watch.tail.slice(-200) + chunk.toString('latin1');
      });
      void failure.then((reason = 'closed by the node') => {
        if (this.#watches.delete(watch)) {
          if (isUnavailable.test(reason)) this.#remarks.add('watches told to fail over', reason);
          else this.#failures.add('lost watches of the fleet', reason);
        } else if (isExhausted.test(reason)) resolve(false);
        else reject(new Error(`a watch of the fleet failed: ${reason}`));
      });
    });
  }
}
