import { ControlledProcess } from '../../interop/controlled-process.ts';
import type { TlsFiles } from '../load/plan.ts';

/** A process may have an open file for each of its clients and each node. */
const clientsPerProcessMax = 5000;

/** What all clients do at once. test/interop/etcd/go/clientv3/fleet.go carries it out. */
type Order =
  | { readonly type: 'join'; readonly roundRobin: boolean; readonly atOnce: boolean }
  | { readonly type: 'list' | 'renew' }
  | { readonly type: 'awaitConnections'; readonly connections: number }
  | { readonly type: 'awaitRevision'; readonly revision: number };

/** How often each promise was broken so far, and each error made a program repeat its call. */
type Counts = Readonly<Record<'broken' | 'repeated', Readonly<Record<string, number>>>>;

/** Clients of clientv3, each with TLS, a watch and a lease. */
export class Fleet implements AsyncDisposable {
  readonly #parts: Part[] = [];
  #counts: readonly Counts[] = [];

  constructor(command: string, clients: number, ports: readonly number[], tls: TlsFiles) {
    const args = [
      `--endpoints=${ports.map((port) => `https://127.0.0.1:${port}`)}`,
      ...[`--cacert=${tls.ca}`, `--cert=${tls.cert}`, `--key=${tls.key}`, '--timeout=10m'],
    ];
    for (let left = clients; left > 0; left -= clientsPerProcessMax) {
      this.#parts.push(new Part(command, args, Math.min(left, clientsPerProcessMax)));
    }
  }

  /** Resolves when the last client is done. */
  async all(order: Order): Promise<void> {
    this.#counts = await Promise.all(this.#parts.map((part) => part.obey(order)));
  }

  /** A line for each thing of this kind that has happened. */
  counted(kind: keyof Counts): string[] {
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

class Part extends ControlledProcess<Order & { readonly id: number; readonly clients: number }> {
  readonly #clients: number;

  constructor(command: string, args: readonly string[], clients: number) {
    super('the fleet', { command, args });
    this.#clients = clients;
    this.spawn(['fleet']);
  }

  obey(order: Order): Promise<Counts> {
    return this.ask({ ...order, clients: this.#clients }) as Promise<Counts>;
  }
}
