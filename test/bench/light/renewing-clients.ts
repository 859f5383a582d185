import { setTimeout as delay } from 'node:timers/promises';
import { leaseMethods } from '../../../src/node/server/etcd/lease-service.ts';
import { LeanConnection } from '../load/lean-connection.ts';
import { messagesOfPieces } from '../load/message-pieces.ts';
import type { Target } from '../load/plan.ts';
import { withEtcdApi } from '../systems/etcd-api.ts';
import { onLoopback, type System } from '../systems/system.ts';

/** clientv3 renews a lease three times per TTL. */
const renewalsPerTtl = 3;

interface Shape {
  readonly clients: number;
  readonly intervalMs: number;
}

/** Clients of the etcd API that only keep a lease alive. They are spread evenly over the nodes and over time. */
export class RenewingClients implements Disposable {
  readonly #cleanup = new DisposableStack();
  readonly #clients: number;
  #unanswered = 0;
  #failure: string | undefined;

  static async start(system: System, { clients, intervalMs }: Shape): Promise<RenewingClients> {
    const { tls } = await system.leader();
    const started = new RenewingClients(clients);
    await Promise.all(
      Array.from({ length: clients }, async (_, at) => {
        await delay((at * intervalMs) / clients);
        await started.#add(onLoopback(system.ports[at % system.nodes] ?? 0, tls), intervalMs);
      }),
    );
    return started;
  }

  private constructor(clients: number) {
    this.#clients = clients;
  }

  /** @throws if a renewal failed or many are unanswered, because the nodes would then do less work. */
  assertRenewing(): void {
    if (this.#failure !== undefined) throw new Error(this.#failure);
    if (this.#unanswered > this.#clients / 2) throw new Error('renewals get no response');
  }

  [Symbol.dispose](): void {
    this.#cleanup.dispose();
  }

  async #add(target: Target, intervalMs: number): Promise<void> {
    const { grant, keepAlive } = leaseMethods;
    const TTL = (renewalsPerTtl * intervalMs) / 1000;
    const { ID } = await withEtcdApi(target, (ask) => ask(grant, { TTL }));
    const connection = await LeanConnection.open(target, () => this.#fail('a connection was lost'));
    const stream = connection.stream(keepAlive.path, {
      data: messagesOfPieces((message) => {
        this.#unanswered -= 1;
        if (keepAlive.responseDeserialize(message).TTL !== TTL) this.#fail('a lease expired');
      }),
      ended: () => this.#fail('a keep-alive stream ended'),
    });
    const renew = (): void => {
      this.#unanswered += 1;
      stream.send(keepAlive.requestSerialize({ ID }));
      connection.flush();
    };
    renew();
    this.#cleanup.defer(() => connection.close());
    this.#cleanup.use(setInterval(renew, intervalMs));
  }

  #fail(reason: string): void {
    this.#failure ??= reason;
  }
}
