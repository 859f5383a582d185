import { ControlledProcess } from '../../interop/controlled-process.ts';
import type { Program } from '../../support/processes/program-process.ts';

/** Limited by file descriptors: a process may need one per client and node. */
const clientsPerProcessMax = 5000;

/** A command that all clients run concurrently. Implemented in test/interop/etcd/go/clientv3/fleet.go. */
type FleetCommand =
  | {
      readonly type: 'connect' | 'join';
      readonly roundRobin: boolean;
      readonly atOnce: boolean;
      readonly ttl: number;
    }
  | { readonly type: 'list' | 'renew' | 'count' }
  | { readonly type: 'awaitConnections' | 'awaitHandshakes'; readonly connections: number }
  | { readonly type: 'awaitRevision'; readonly revision: number };

interface Counts {
  /** Cumulative counts of violated guarantees (`broken`) and of errors that required a retry (`repeated`). */
  readonly broken: Readonly<Record<string, number>>;
  readonly repeated: Readonly<Record<string, number>>;
  /** Total connections opened. */
  readonly opened: number;
}

/** A fleet of clientv3 clients, each with a TLS connection, a watch and a lease. */
export class Fleet implements AsyncDisposable {
  readonly #parts: FleetProcess[] = [];
  #counts: readonly Counts[] = [];

  constructor(program: Program, clients: number) {
    for (let left = clients; left > 0; left -= clientsPerProcessMax) {
      this.#parts.push(new FleetProcess(program, Math.min(left, clientsPerProcessMax)));
    }
  }

  /** Resolves when the last client is done. */
  async all(order: FleetCommand): Promise<void> {
    this.#counts = await Promise.all(this.#parts.map((part) => part.execute(order)));
  }

  /** How many connections the clients have opened since their start. */
  async openedConnections(): Promise<number> {
    await this.all({ type: 'count' });
    return this.#counts.reduce((sum, { opened }) => sum + opened, 0);
  }

  /** Returns one line for each distinct violation or retried error. */
  counted(kind: 'broken' | 'repeated'): string[] {
    const sums = new Map<string, number>();
    for (const [what, count] of this.#counts.flatMap((counts) => Object.entries(counts[kind]))) {
      sums.set(what, (sums.get(what) ?? 0) + count);
    }
    return [...sums].map(([what, count]) => `${what} (${count} times)`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#parts.map((part) => part.kill()));
  }
}

class FleetProcess extends ControlledProcess<
  FleetCommand & { readonly id: number; readonly clients: number }
> {
  readonly #clients: number;

  constructor(program: Program, clients: number) {
    super('the fleet', program);
    this.#clients = clients;
    this.spawn(['fleet']);
  }

  execute(order: FleetCommand): Promise<Counts> {
    return this.ask({ ...order, clients: this.#clients }) as Promise<Counts>;
  }
}
