import type { KvClient } from '../../client/kv-client.ts';
import type { RoutingOptions } from '../../client/routing/routing-options.ts';
import type { HostPort } from '../../shared/net/host-port.ts';
import { ExpiryWarnings } from './expiry-warnings.ts';

const limits = { clientsMax: 16 } as const;

/** Clients that outlive a command, one for each set of endpoints and certificates. */
export class ClientPool {
  /** The address of the node that runs in the REPL's process, if any. */
  readonly home: HostPort | undefined;
  /** Called for every request attempt made by a pooled client. */
  readonly trace: RoutingOptions['trace'];
  readonly expiry = new ExpiryWarnings();
  readonly #clients = new Map<string, Promise<KvClient>>();

  constructor(home?: HostPort, trace?: RoutingOptions['trace']) {
    this.trace = trace;
    this.home = home;
  }

  /** Returns the client with this name, and creates it if there is none. Closes the least recently used one at the limit. */
  async open(name: string, create: () => Promise<KvClient>): Promise<KvClient> {
    const client = this.#clients.get(name) ?? create();
    this.#clients.delete(name);
    this.#clients.set(name, client);
    const [oldest = name] = this.#clients.keys();
    if (this.#clients.size > limits.clientsMax) void this.#close(oldest);
    try {
      return await client;
    } catch (error) {
      this.#clients.delete(name);
      throw error;
    }
  }

  /** Closes all clients; the next `open` reads the certificates again. */
  async close(): Promise<void> {
    this.expiry.clear();
    await Promise.all([...this.#clients.keys()].map((name) => this.#close(name)));
  }

  async #close(name: string): Promise<void> {
    const opening = this.#clients.get(name);
    this.#clients.delete(name);
    this.expiry.untrack(name);
    await (await opening?.catch(() => undefined))?.close();
  }
}
