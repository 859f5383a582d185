import type { CallStatus } from '../../../api/error-status.ts';
import { mokv } from '../../../api/gen/messages.js';
import { clusterService, method } from '../../../api/services.ts';
import { notLeaderError } from '../../../shared/cluster/leader-errors.ts';
import { MokvError } from '../../../shared/errors.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import type { AuthContext, AuthenticatedCall } from '../access/authentication.ts';
import type { CallMemory, ConnectionMemory } from '../memory/call-memory.ts';
import type { Handler } from './call-server.ts';
import type { Interceptor, UnaryCall } from './interceptor.ts';
import {
  type ForwardedCall,
  isLeader,
  type LeaderCallResult,
  type Leadership,
  toFailureResult,
} from './leader-calls.ts';
import type { MessageParts } from './message-frames.ts';
import type { Rpc } from './rpc.ts';

/** Members call this method on each other (managed/key-exchange.ts). Clients cannot. */
export const fetchKeysMethod = method(
  '/mokv.v1.Gossip/FetchKeys',
  mokv.v1.FetchKeysRequest,
  mokv.v1.FetchKeysResponse,
);

const followerMethods: readonly string[] = [clusterService.status.path, fetchKeysMethod.path];

/** Executes unary calls forwarded by other nodes, with the original caller's permissions. */
export class ForwardedCalls {
  readonly memory: CallMemory;
  readonly #node: Leadership;
  /** Memory accounting for calls that originate on this node. */
  readonly #ownMemory: ConnectionMemory;
  readonly #methods = new Map<string, (call: UnaryCall, message: Buffer) => Promise<void>>();

  constructor(rpcs: readonly Rpc[], interceptor: Interceptor) {
    this.memory = interceptor.memory;
    this.#node = interceptor.node;
    this.#ownMemory = interceptor.memory.connect(`node ${interceptor.node.id}`);
    // Clear `leaderCalls` so that a call is never forwarded twice.
    const own = {
      ...interceptor,
      authentication: { userOf: forwardedUserOf },
      leaderCalls: undefined,
    };
    for (const rpc of rpcs) rpc.register(this, own);
  }

  register<Request, Response>(
    path: string,
    _codec: unknown,
    handler: Handler<Request, Response>,
  ): void {
    if (handler.type === 'unary') this.#methods.set(path, handler.handle);
  }

  /**
   * Executes a forwarded call. If this node is a follower, it accepts only `followerMethods`. `clusterId` is the
   * forwarding node's cluster ID.
   */
  execute(
    call: ForwardedCall,
    clusterId: string | undefined,
    memory = this.#ownMemory,
  ): Promise<LeaderCallResult> {
    if (!isLeader(this.#node) && !followerMethods.includes(call.method)) {
      return Promise.resolve(toFailureResult(notLeaderError(this.#node.leader)));
    }
    const handle = this.#methods.get(call.method);
    if (handle === undefined) {
      const message = `the leader has no method ${quoted(call.method)}`;
      return Promise.resolve(toFailureResult(new MokvError('UNIMPLEMENTED', message)));
    }
    return new Promise((resolve) => {
      void handle(new ExecutedCall(call, clusterId, memory, resolve), call.request);
    });
  }
}

/** Admission checks the credentials, because the follower may not have applied its revocation yet. */
function forwardedUserOf(call: AuthenticatedCall): string {
  const { user } = call.getAuthContext().forwarded ?? {};
  if (user === undefined) throw new MokvError('UNAUTHENTICATED', 'the forwarded call has no user');
  return user;
}

class ExecutedCall implements UnaryCall {
  readonly clusterId: string | undefined;
  readonly memory: ConnectionMemory;
  responseBytes = 0;
  readonly #call: ForwardedCall;
  readonly #auth: AuthContext;
  readonly #end: (result: LeaderCallResult) => void;

  constructor(
    call: ForwardedCall,
    clusterId: string | undefined,
    memory: ConnectionMemory,
    end: (result: LeaderCallResult) => void,
  ) {
    this.clusterId = clusterId;
    this.memory = memory;
    this.#call = call;
    this.#auth = { forwarded: call.caller };
    this.#end = end;
  }

  get cancelled(): boolean {
    return this.#call.isCancelled();
  }

  getDeadline(): number {
    return this.#call.deadline;
  }

  getPeer(): string {
    return this.#call.caller.peer;
  }

  getAuthContext(): AuthContext {
    return this.#auth;
  }

  /** No-op: the forwarding node sends the cluster ID to the client. */
  sendClusterId(): void {}

  sendOnly(parts: MessageParts): void {
    const response = Buffer.concat(parts);
    this.responseBytes = response.length;
    this.#end({ type: 'response', response });
  }

  sendStatus(status: CallStatus): void {
    this.#end({ type: 'failure', status });
  }
}
