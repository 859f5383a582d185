import { setTimeout as delay } from 'node:timers/promises';
import type { Method } from '../../../api/services.ts';
import { isNotLeaderError } from '../../../shared/cluster/leader-errors.ts';
import { MokvError } from '../../../shared/errors.ts';
import { poll } from '../../runtime/poll.ts';
import type { Permission } from '../access/caller.ts';
import type { LongLivedKind } from '../memory/client-memory.ts';
import {
  type Arrival,
  admit,
  admitPublic,
  arrive,
  type PublicAccess,
  type Requirement,
} from './admission.ts';
import { type AuditRule, type CallAudit, callAudit } from './call-audit.ts';
import type { CallServer, Handler, RejectCall } from './call-server.ts';
import { type ForwardedExchange, tryToForward } from './forward-call.ts';
import type { Interceptor, UnaryCall } from './interceptor.ts';
import {
  isLeader,
  isLeaderLost,
  leaderWait,
  leaderWaitDeadline,
  type RetrySafety,
} from './leader-calls.ts';
import type { MessageParts } from './message-frames.ts';
import { ResponseStream } from './response-stream.ts';
import { type PublicCall, ServedCall } from './served-call.ts';
import type { MessageCodec, StreamingCall } from './streaming-call.ts';

/** An RPC method, ready to be registered with a server. */
export interface Rpc extends Omit<Declaration<never, never, Permission | PublicAccess>, 'method'> {
  readonly path: string;
  register(server: Pick<CallServer, 'register'>, interceptor: Interceptor): void;
}

/** The full names of the services that these methods belong to. */
export function servicesOf(rpcs: readonly Pick<Rpc, 'path'>[]): string[] {
  return [...new Set(rpcs.map(({ path }) => path.slice(1, path.lastIndexOf('/'))))].sort();
}

/** A method with its required permissions and audit rule. */
interface Declaration<Request, Response, Requires = Requirement<Request>> {
  readonly method: ServedMethod<Request, Response>;
  readonly requires: Requires;
  readonly audit?: AuditRule<Request> | undefined;
}

export type ServedMethod<Request, Response> = Pick<
  Method<never, Request, Response, unknown>,
  'path' | 'requestDeserialize' | 'responseSerialize'
> &
  Pick<MessageCodec<Request, Response>, 'dialect' | 'isHeavy' | 'isFramed'>;

interface UnaryRpc<Request, Response> extends Declaration<Request, Response> {
  /**
   * When to run on the leader. `true`: always. `ifNeeded`: only if the local attempt fails with a leader error. A
   * function chooses per request: true means always, false means if needed.
   *
   * Unless the client routes to the leader itself, followers forward the raw request and the leader authorizes it.
   */
  readonly onLeader?: true | 'ifNeeded' | ((request: Request) => boolean);
  /** Marks a leader-only method as safe to retry, even without a request ID. */
  readonly isIdempotent?: true;
  /**
   * Whether the request is a read that waits for this node to apply the log. A slow node sends such reads to the
   * leader.
   */
  readonly awaitsLog?: (request: Request) => boolean;
  /** Rewrites the leader's response before this node relays it to the client. */
  readonly relay?: (response: Buffer) => MessageParts;
  /** Replaces the method's serializer. Encoding in `handle` instead would cost another promise per call. */
  readonly encode?: (response: Response) => MessageParts;
  handle(request: Request, call: ServedCall): Promise<Response | MessageParts> | Response;
}

/** Defines a unary method. */
export function unary<Request, Response>(rpc: UnaryRpc<Request, Response>): Rpc {
  return defineRpc(rpc, (interceptor, audit) => {
    const served = servedUnary(interceptor, rpc, audit);
    return { type: 'unary', handle: (call, message) => serveUnary(served, call, message) };
  });
}

interface PublicRpc<Request, Response>
  extends Omit<Declaration<Request, Response, PublicAccess>, 'audit'> {
  handle(request: Request, call: PublicCall): Promise<Response> | Response;
}

/** Defines a unary method that needs no user. It is always served by the node that receives it. */
export function publicUnary<Request, Response>(rpc: PublicRpc<Request, Response>): Rpc {
  const { method, requires } = rpc;
  return defineRpc(rpc, (interceptor) => ({
    type: 'unary',
    allowsUnauthenticated: true,
    handle: async (call, message) => {
      const arrival = arrive(interceptor, method.path, call);
      await receive(arrival, method, message);
      const request = message instanceof MokvError ? message : method.requestDeserialize(message);
      try {
        const served = new ServedCall(arrival, admitPublic(arrival, requires, request));
        call.sendOnly([method.responseSerialize(await rpc.handle(request as Request, served))]);
        arrival.record.succeeded();
      } catch (error) {
        call.sendStatus(arrival.record.failed(error));
      }
    },
  }));
}

interface ServerStreamRpc<Request, Response> extends Declaration<Request, Response> {
  /** Marks a stream that stays open until the client disconnects. The server terminates it on shutdown. */
  readonly isEndless?: true;
  /**
   * Whether the request must wait for this node to apply the Raft log (see `UnaryRpc.awaitsLog`). Streams cannot be
   * forwarded, so a slow node only redirects clients that route to the leader themselves.
   */
  readonly awaitsLog?: (request: Request) => boolean;
  /** Handles the call. Resolves when all responses have been written. */
  handle(request: Request, stream: ResponseStream<Response>, call: ServedCall): Promise<void>;
}

/** Defines a server-streaming method. */
export function serverStream<Request, Response>(rpc: ServerStreamRpc<Request, Response>): Rpc {
  return defineRpc(rpc, (interceptor, audit) => ({
    type: 'serverStream',
    isEndless: rpc.isEndless === true,
    handle: (call, received) =>
      serveStream({ interceptor, rpc, audit, call, received }, async (arrival) => {
        const request = received as Request;
        const awaitsLog = !(received instanceof MokvError) && rpc.awaitsLog?.(request);
        const isTooSlowForReads = awaitsLog && interceptor.node.isTooSlowForReads;
        const caller = admit(arrival, rpc.requires, received, isTooSlowForReads);
        const served = new ServedCall(arrival, caller);
        if (rpc.isEndless) served.markLongLived('watch');
        const stream = new ResponseStream(call, caller);
        const serve = (): Promise<void> => rpc.handle(request, stream, served);
        await (awaitsLog ? retryAcrossElection(interceptor, served, serve) : serve());
        stream.throwIfDenied();
        call.end();
      }),
  }));
}

/**
 * Runs a streaming read, and retries it once a leader is known if it fails with a not-leader error. Retrying cannot
 * duplicate responses, because that error comes from the read barrier, which precedes the first response.
 */
async function retryAcrossElection(
  { node }: Interceptor,
  call: ServedCall,
  serve: () => Promise<void>,
): Promise<void> {
  let deadlineMs: number | undefined;
  for (;;) {
    try {
      return await serve();
    } catch (error) {
      if (!isNotLeaderError(error) || call.leaderCalls === undefined) throw error;
      deadlineMs ??= leaderWaitDeadline(call, node);
      if (performance.now() >= deadlineMs) throw error;
      await delay(leaderWait.pauseMs);
      await poll(
        deadlineMs - performance.now(),
        () => node.leader ?? (call.cancelled || undefined),
      );
      if (node.leader === undefined || call.cancelled) throw error;
    }
  }
}

interface ClientStreamRpc<Request, Response> extends Declaration<Request, Response, Permission> {
  /** Handles the call. `requests` applies backpressure, so the client can send only as fast as the handler reads. */
  handle(requests: AsyncIterable<Request>, call: ServedCall): Promise<Response>;
}

/** Defines a client-streaming method. */
export function clientStream<Request, Response>(rpc: ClientStreamRpc<Request, Response>): Rpc {
  return defineRpc(rpc, (interceptor, audit) => ({
    type: 'clientStream',
    handle: (call) =>
      serveStream({ interceptor, rpc, audit, call }, async (arrival) => {
        const served = new ServedCall(arrival, admit(arrival, rpc.requires));
        const response = await rpc.handle(call.requests(), served);
        call.transport.sendOnly([rpc.method.responseSerialize(response)]);
        return response;
      }),
  }));
}

interface BidiStreamRpc<Request, Response> extends Declaration<Request, Response, Permission> {
  /** Marks the call as a long-lived stream of this kind, which the server terminates with an error on shutdown. */
  readonly endlessAs?: LongLivedKind;
  /** Like `ClientStreamRpc.handle`. Resolves when all responses have been written. */
  handle(
    requests: AsyncIterable<Request>,
    stream: ResponseStream<Response>,
    call: ServedCall,
  ): Promise<void>;
}

/** Defines a bidirectional streaming method. */
export function bidiStream<Request, Response>(rpc: BidiStreamRpc<Request, Response>): Rpc {
  return defineRpc(rpc, (interceptor, audit) => ({
    type: 'bidi',
    isEndless: rpc.endlessAs !== undefined,
    handle: (call) =>
      serveStream({ interceptor, rpc, audit, call }, async (arrival) => {
        const served = new ServedCall(arrival, admit(arrival, rpc.requires));
        if (rpc.endlessAs) served.markLongLived(rpc.endlessAs);
        call.sendHead(); // some clients wait for headers before sending
        // A denial fails only the watch or operation that it concerns.
        await rpc.handle(call.requests(), new ResponseStream(call), served);
        call.end();
      }),
  }));
}

/** Returns a function that rejects calls. Rejected calls are still authenticated first and logged as usual. */
export function createRejecter(interceptor: Interceptor): RejectCall {
  return (call, method, rejection) => {
    const arrival = arrive(interceptor, method, call);
    try {
      admit(arrival, { type: 'authenticated' });
      throw rejection;
    } catch (error) {
      call.sendStatus(arrival.record.failed(error));
    }
  };
}

function defineRpc<Request, Response>(
  { method, requires, audit }: Declaration<Request, Response, Rpc['requires']>,
  createHandler: (
    interceptor: Interceptor,
    audit: CallAudit<Request> | undefined,
  ) => Handler<Request, Response>,
): Rpc {
  const { path } = method;
  return {
    path,
    requires,
    audit,
    register: (server, interceptor) =>
      server.register(
        path,
        codecOf(method),
        createHandler(interceptor, callAudit(interceptor.audit, path, audit)),
      ),
  };
}

function codecOf<Request, Response>(
  method: ServedMethod<Request, Response>,
): MessageCodec<Request, Response> {
  return {
    serialize: method.responseSerialize,
    deserialize: method.requestDeserialize,
    dialect: method.dialect,
    isHeavy: method.isHeavy,
    isFramed: method.isFramed,
  };
}

type ServedUnary<Request, Response> = ReturnType<typeof servedUnary<Request, Response>>;

/** Copies the method's fields into an object of fixed shape, which keeps V8's property access monomorphic. */
function servedUnary<Request, Response>(
  interceptor: Interceptor,
  rpc: UnaryRpc<Request, Response>,
  audit: CallAudit<Request> | undefined,
) {
  const { method, requires, onLeader, isIdempotent, awaitsLog, relay, handle } = rpc;
  const codec = codecOf(method);
  const encode = rpc.encode ?? ((response: Response): MessageParts => [codec.serialize(response)]);
  return {
    interceptor,
    path: method.path,
    codec,
    requires,
    onLeader,
    isIdempotent,
    // The other methods must not report a denial after their change.
    isReadOnly: rpc.audit === undefined || rpc.audit.type === 'unaudited',
    awaitsLog,
    relay,
    handle,
    encode,
    audit,
  };
}

async function serveUnary<Request, Response>(
  rpc: ServedUnary<Request, Response>,
  call: UnaryCall,
  message: Buffer | MokvError,
): Promise<void> {
  const { interceptor, codec, audit } = rpc;
  const arrival = arrive(interceptor, rpc.path, call);
  const { record } = arrival;
  const turn = receive(arrival, codec, message);
  if (turn !== undefined) await turn;
  const isTooSlowForReads =
    interceptor.node.isTooSlowForReads && evaluateRule(rpc.awaitsLog, codec, message);
  const shouldForward =
    isTooSlowForReads ||
    (!isLeader(interceptor.node) && evaluateRule(rpc.onLeader, codec, message));
  if (shouldForward && (await forward(rpc, { arrival, call, message, isTooSlowForReads }))) return;
  const received = message instanceof Uint8Array ? codec.deserialize(message) : message;
  try {
    const caller = admit(arrival, rpc.requires, received, isTooSlowForReads);
    const response = await rpc.handle(received as Request, new ServedCall(arrival, caller));
    if (rpc.isReadOnly) caller.reauthorize();
    call.sendOnly(Array.isArray(response) ? response : rpc.encode(response));
    record.succeeded();
    audit?.(record, received, { response });
  } catch (error) {
    if (rpc.onLeader && (await forwardAfter(error, rpc, { arrival, call, message }))) return;
    call.sendStatus(record.failed(error));
    audit?.(record, received, { error });
  }
}

/** Counts a unary request. If it is expensive to decode, returns a promise for its turn. */
function receive(
  { interceptor: { node }, call, record }: Arrival,
  method: { readonly isHeavy?: ((request: Buffer) => boolean) | undefined },
  message: Buffer | MokvError,
): Promise<void> | undefined {
  if (!(message instanceof Uint8Array)) return undefined;
  record.requestBytes = message.length;
  node.pacer.noteCall(message.length);
  return method.isHeavy?.(message) ? node.pacer.heavyStep(call.getPeer()) : undefined;
}

/** Forwards a call that failed here because leadership moved after it arrived. */
function forwardAfter<Request, Response>(
  error: unknown,
  rpc: ServedUnary<Request, Response>,
  exchange: Pick<ForwardedExchange, 'arrival' | 'call' | 'message'>,
): Promise<boolean> | false {
  const mayBeApplied = isLeaderLost(error) && retrySafetyOf(rpc, exchange.message) !== 'never';
  return (isNotLeaderError(error) || mayBeApplied) && forward(rpc, { ...exchange, mayBeApplied });
}

function forward<Request, Response>(
  rpc: ServedUnary<Request, Response>,
  exchange: ForwardedExchange,
): Promise<boolean> {
  const retrySafety = (): RetrySafety => retrySafetyOf(rpc, exchange.message);
  return tryToForward(exchange, { relay: rpc.relay, retrySafety });
}

function retrySafetyOf<Request, Response>(
  { isIdempotent, onLeader, codec }: ServedUnary<Request, Response>,
  message: Buffer | MokvError,
): RetrySafety {
  // Any request that does not require the leader is a read, and so is safe to retry.
  if (isIdempotent || !evaluateRule(onLeader, codec, message)) return 'always';
  return evaluateRule(hasRequestId, codec, message) ? 'by id' : 'never';
}

function hasRequestId(request: unknown): boolean {
  return Boolean((request as { readonly requestId?: unknown }).requestId);
}

/** Evaluates a rule that is either a constant or a predicate on the decoded request. */
function evaluateRule<Request, Response>(
  rule: UnaryRpc<Request, Response>['onLeader'],
  codec: ServedUnary<Request, Response>['codec'],
  message: Buffer | MokvError,
): boolean {
  if (typeof rule !== 'function') return rule === true;
  const request = Buffer.isBuffer(message) ? codec.deserialize(message) : message;
  return !(request instanceof MokvError) && rule(request);
}

interface StreamExchange<Request, Response> {
  readonly interceptor: Interceptor;
  readonly rpc: Declaration<Request, Response>;
  readonly audit: CallAudit<Request> | undefined;
  readonly call: StreamingCall<Request, Response>;
  /** The request. Set only for server-streaming RPCs. */
  readonly received?: Request | MokvError;
}

/** Runs a streaming handler and logs the call. If `serve` rejects, the call fails with that error. */
async function serveStream<Request, Response>(
  { interceptor, rpc, audit, call, received }: StreamExchange<Request, Response>,
  serve: (arrival: Arrival) => Promise<unknown>,
): Promise<void> {
  const arrival = arrive(interceptor, rpc.method.path, call.transport);
  const { record } = arrival;
  try {
    const response = await serve(arrival);
    record.succeeded();
    audit?.(record, received, { response });
  } catch (error) {
    call.transport.sendStatus(record.failed(error));
    audit?.(record, received, { error });
  }
}
