import { setTimeout as delay } from 'node:timers/promises';
import type { etcdserverpb as pb } from '../../api/gen/etcd.js';
import type { Method } from '../../api/services.ts';
import { type ErrorCode, MokvError } from '../../shared/errors.ts';
import { type EtcdAccess, EtcdMember } from './etcd-member.ts';

const limits = {
  /** Pause between passes over the endpoints while etcd elects a leader. */
  retryMs: 200,
} as const;

/** Errors that every member would return. */
const finalCodes: readonly ErrorCode[] = ['UNAUTHENTICATED', 'PERMISSION_DENIED', 'COMPACTED'];

interface EtcdResponse {
  readonly header?: pb.IResponseHeader | null;
}

/** A client for an etcd cluster. A call that one endpoint cannot serve is repeated on the next, so it must only read. */
export class EtcdClient implements Disposable {
  readonly #access: EtcdAccess;
  /** The members that failed most recently are last. */
  #members: readonly EtcdMember[];
  #clusterId: bigint | undefined;

  private constructor(access: EtcdAccess) {
    this.#access = access;
    this.#members = EtcdMember.allOf(access);
  }

  /** Connects to the first reachable endpoint. */
  static async open(access: EtcdAccess): Promise<EtcdClient> {
    using cleanup = new DisposableStack();
    const client = cleanup.use(new EtcdClient(access));
    await Array.fromAsync(client.#failOver(() => []));
    cleanup.move();
    return client;
  }

  async unary<Request, Response extends EtcdResponse>(
    rpc: Method<Request, unknown, never, Response>,
    request: Request,
  ): Promise<Response> {
    const [response] = await Array.fromAsync(this.#failOver((one) => [one.unary(rpc, request)]));
    return response as Response;
  }

  /** After a failover, the responses start from the beginning. Leaving the loop early cancels the call. */
  stream<Request, Response extends EtcdResponse>(
    rpc: Method<Request, unknown, never, Response>,
    request: Request,
  ): AsyncGenerator<Response, void, void> {
    return this.#failOver((member) => member.stream(rpc, request));
  }

  [Symbol.dispose](): void {
    for (const member of this.#members) member[Symbol.dispose]();
  }

  async *#failOver<Response extends EtcdResponse>(
    call: (member: EtcdMember) => AsyncIterable<Response> | Promise<Response>[],
  ): AsyncGenerator<Response, void, void> {
    let giveUpAt: number | undefined;
    for (;;) {
      const failures: MokvError[] = [];
      for (const member of this.#members) {
        try {
          await member.open();
          for await (const response of call(member)) yield this.#checkCluster(member, response);
          return;
        } catch (error) {
          failures.push(this.#demote(member, error));
        }
      }
      giveUpAt ??= performance.now() + this.#access.idleTimeoutMs;
      const isElecting = failures.some(({ code }) => code === 'NO_LEADER');
      if (!isElecting || performance.now() >= giveUpAt) throw combine(failures);
      await delay(limits.retryMs);
    }
  }

  /** Moves a member that failed to the end of the list. Rethrows an error that no other member would avoid. */
  #demote(member: EtcdMember, error: unknown): MokvError {
    if (!(error instanceof MokvError) || finalCodes.includes(error.code)) throw error;
    if (this.#access.signal.aborted) throw error;
    this.#members = [...this.#members.filter((one) => one !== member), member];
    return error;
  }

  /** A failover to another cluster would mix the keys of both. */
  #checkCluster<Response extends EtcdResponse>(member: EtcdMember, response: Response): Response {
    const id = response.header?.clusterId || undefined;
    this.#clusterId ??= id;
    if (id === undefined || id === this.#clusterId) return response;
    throw member.failure('CONDITION_FAILED', 'it belongs to another cluster');
  }
}

function combine(failures: readonly MokvError[]): MokvError {
  const [first, second] = failures;
  if (first && !second) return first;
  const message = failures.map((failure) => failure.message).join('; ');
  return new MokvError('UNAVAILABLE', message, { hint: first?.hint });
}
