import { setTimeout as delay } from 'node:timers/promises';
import type { Method } from '../../../api/services.ts';
import { isForLeader } from '../../../shared/cluster/leader-errors.ts';
import { MokvError } from '../../../shared/errors.ts';
import { poll } from '../../runtime/poll.ts';
import type { LastingKind } from '../memory/client-memory.ts';
import { type AuditRule, type CallAudit, callAudit } from './call-audit.ts';
import {
  CallContext,
  type Gate,
  type Requirement,
  type UnaryCall,
  type UserRequirement,
} from './call-context.ts';
import type { CallServer, Handler, Refuse } from './call-server.ts';
import { type ForwardedExchange, tryToForward } from './forward-call.ts';
import {
  endOfLeaderWait,
  isLeader,
  isLeaderLost,
  leaderWait,
  type RetrySafety,
} from './leader-calls.ts';
import type { MessageParts } from './message-frames.ts';
import { ResponseStream } from './response-stream.ts';
import type { MessageCodec, StreamingCall } from './streaming-call.ts';

/** An RPC method, ready to be registered with a server. */
export interface Rpc extends Omit<Declaration<never, never>, 'method'> {
  readonly path: string;
  register(server: Pick<CallServer, 'register'>, gate: Gate): void;
}

/** The full names of the services that these methods belong to. */
export function servicesOf(rpcs: readonly Pick<Rpc, 'path'>[]): string[] {
  return [...new Set(rpcs.map(({ path }) => path.slice(1, path.lastIndexOf('/'))))].sort();
}

/** A method with its required permissions and audit rule. */
interface Declaration<Request, Response> {
  readonly method: ServedMethod<Request, Response>;
  readonly requires: Requirement<Request>;
  readonly audit?: AuditRule<Request> | undefined;
}

export type ServedMethod<Request, Response> = Pick<
  Method<never, Request, Response, unknown>,
  'path' | 'requestDeserialize' | 'responseSerialize'
> &
  Pick<MessageCodec<Request, Response>, 'dialect' | 'isHeavy' | 'isFramed'>;

/** The subset of `CallContext` available to handlers. */
export type ServedCall = Omit<
  CallContext,
  'admit' | 'admitUser' | 'succeeded' | 'forwarded' | 'failed'
>;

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
  handle(request: Request, call: ServedCall): Promise<Response | MessageParts> | Response;
}

/** Defines a unary method. */
export function unary<Request, Response>(rpc: UnaryRpc<Request, Response>): Rpc {
  return declared(rpc, (gate, audit) => {
    const served = servedUnary(gate, rpc, audit);
    const isForAnybody = rpc.requires.type === 'anybody';
    return {
      type: 'unary',
      isForAnybody,
      handle: (call, message) => serveUnary(served, call, message),
    };
  });
}

interface ServerStreamRpc<Request, Response> extends Declaration<Request, Response> {
  /** The stream continues until its caller disconnects, so the server ends it when the node stops. */
  readonly isEndless?: true;
  /**
   * Whether the request must wait for this node to apply the Raft log (see `UnaryRpc.awaitsLog`). Streams cannot be
   * forwarded, so a slow node only redirects clients that route to the leader themselves.
   */
  readonly awaitsLog?: (request: Request) => boolean;
  /** Resolves when everything has been written. */
  handle(request: Request, stream: ResponseStream<Response>, call: ServedCall): Promise<void>;
}

/** Defines a server-streaming method. */
export function serverStream<Request, Response>(rpc: ServerStreamRpc<Request, Response>): Rpc {
  return declared(rpc, (gate, audit) => ({
    type: 'serverStream',
    isEndless: rpc.isEndless === true,
    handle: (call, received) =>
      serveStream({ gate, rpc, audit, call, received }, async (context) => {
        const isHeldUp =
          gate.node.isHeldUp && !(received instanceof MokvError) && rpc.awaitsLog?.(received);
        const request = context.admit(rpc.requires, received, isHeldUp);
        if (rpc.isEndless) context.countAsLasting('watch');
        const stream = new ResponseStream(call);
        const serve = (): Promise<void> => rpc.handle(request, stream, context);
        await (rpc.awaitsLog?.(request) ? acrossElection(gate, context, serve) : serve());
        call.end();
      }),
  }));
}

/**
 * Retries under the next leader if a stream's read barrier fails, as forwarded unary reads do. This is safe because the
 * barrier precedes the first response.
 */
async function acrossElection(
  { node }: Gate,
  context: CallContext,
  serve: () => Promise<void>,
): Promise<void> {
  let giveUpMs: number | undefined;
  for (;;) {
    try {
      return await serve();
    } catch (error) {
      if (!isForLeader(error) || context.leaderCalls === undefined) throw error;
      giveUpMs ??= endOfLeaderWait(context, node);
      if (Date.now() >= giveUpMs) throw error;
      await delay(leaderWait.pauseMs);
      await poll(giveUpMs - Date.now(), () => node.leader ?? (context.cancelled || undefined));
      if (node.leader === undefined || context.cancelled) throw error;
    }
  }
}

interface ClientStreamRpc<Request, Response> extends Declaration<Request, Response> {
  readonly requires: UserRequirement;
  /** `requests` applies backpressure: the client can send only as fast as it is consumed. */
  handle(requests: AsyncIterable<Request>, call: ServedCall): Promise<Response>;
}

/** Defines a client-streaming method. */
export function clientStream<Request, Response>(rpc: ClientStreamRpc<Request, Response>): Rpc {
  return declared(rpc, (gate, audit) => ({
    type: 'clientStream',
    handle: (call) =>
      serveStream({ gate, rpc, audit, call }, async (context) => {
        context.admitUser(rpc.requires);
        const response = await rpc.handle(call.requests(), context);
        call.transport.sendOnly([rpc.method.responseSerialize(response)]);
        return response;
      }),
  }));
}

interface BidiStreamRpc<Request, Response> extends Declaration<Request, Response> {
  readonly requires: UserRequirement;
  /** Marks the call as a long-lived stream of this kind, which the server terminates with an error on shutdown. */
  readonly endlessAs?: LastingKind;
  /** Like `ClientStreamRpc.handle`. Resolves when all responses have been written. */
  handle(
    requests: AsyncIterable<Request>,
    stream: ResponseStream<Response>,
    call: ServedCall,
  ): Promise<void>;
}

/** Defines a bidirectional streaming method. */
export function bidiStream<Request, Response>(rpc: BidiStreamRpc<Request, Response>): Rpc {
  return declared(rpc, (gate, audit) => ({
    type: 'bidi',
    isEndless: rpc.endlessAs !== undefined,
    handle: (call) =>
      serveStream({ gate, rpc, audit, call }, async (context) => {
        context.admitUser(rpc.requires);
        if (rpc.endlessAs) context.countAsLasting(rpc.endlessAs);
        call.sendHead(); // some clients wait for headers before sending
        await rpc.handle(call.requests(), new ResponseStream(call), context);
        call.end();
      }),
  }));
}

/** Returns a function that rejects calls. Rejected calls are still authenticated first and logged as usual. */
export function refuseBy(gate: Gate): Refuse {
  return (call, method, refusal) => {
    const context = new CallContext(gate, method, call);
    try {
      context.admitUser({ type: 'authenticated' });
      throw refusal;
    } catch (error) {
      call.sendStatus(context.failed(error));
    }
  };
}

function declared<Request, Response>(
  { method, requires, audit }: Declaration<Request, Response>,
  handlerOf: (gate: Gate, audit: CallAudit<Request> | undefined) => Handler<Request, Response>,
): Rpc {
  const { path } = method;
  return {
    path,
    requires,
    audit,
    register: (server, gate) =>
      server.register(path, codecOf(method), handlerOf(gate, callAudit(gate.audit, path, audit))),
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
  gate: Gate,
  rpc: UnaryRpc<Request, Response>,
  audit: CallAudit<Request> | undefined,
) {
  const { method, requires, onLeader, isIdempotent, awaitsLog, relay, handle } = rpc;
  const codec = codecOf(method);
  return {
    gate,
    path: method.path,
    codec,
    requires,
    onLeader,
    isIdempotent,
    awaitsLog,
    relay,
    handle,
    audit,
  };
}

async function serveUnary<Request, Response>(
  rpc: ServedUnary<Request, Response>,
  call: UnaryCall,
  message: Buffer | MokvError,
): Promise<void> {
  const { gate, codec, audit } = rpc;
  const context = new CallContext(gate, rpc.path, call);
  const isRead = message instanceof Uint8Array;
  if (isRead) gate.node.pacer.noteCall(message.length);
  if (isRead && codec.isHeavy?.(message)) await gate.node.pacer.heavyStep(context.peer);
  const isHeldUp = gate.node.isHeldUp && holdsOf(rpc.awaitsLog, codec, message);
  const isElsewhere = isHeldUp || (!isLeader(gate.node) && holdsOf(rpc.onLeader, codec, message));
  if (isElsewhere && (await forward(rpc, { context, call, message, isHeldUp }))) return;
  const received = isRead ? codec.deserialize(message) : message;
  try {
    const request = context.admit(rpc.requires, received, isHeldUp);
    const response = await rpc.handle(request, context);
    call.sendOnly(Array.isArray(response) ? response : [codec.serialize(response)]);
    context.succeeded();
    audit?.(context, received, { response });
  } catch (error) {
    if (rpc.onLeader && (await forwardAfter(error, rpc, { context, call, message }))) return;
    call.sendStatus(context.failed(error));
    audit?.(context, received, { error });
  }
}

/** Forwards a call that failed here because leadership moved after it arrived. */
function forwardAfter<Request, Response>(
  error: unknown,
  rpc: ServedUnary<Request, Response>,
  exchange: Pick<ForwardedExchange, 'context' | 'call' | 'message'>,
): Promise<boolean> | false {
  const mayBeApplied = isLeaderLost(error) && retrySafetyOf(rpc, exchange.message) !== 'never';
  return (isForLeader(error) || mayBeApplied) && forward(rpc, { ...exchange, mayBeApplied });
}

function forward<Request, Response>(
  rpc: ServedUnary<Request, Response>,
  exchange: Omit<ForwardedExchange, 'relay' | 'retrySafety'>,
): Promise<boolean> {
  const retrySafety = (): RetrySafety => retrySafetyOf(rpc, exchange.message);
  return tryToForward({ relay: rpc.relay, retrySafety, ...exchange });
}

function retrySafetyOf<Request, Response>(
  { isIdempotent, onLeader, codec }: ServedUnary<Request, Response>,
  message: Buffer | MokvError,
): RetrySafety {
  // Any request that does not require the leader is a read, and so is safe to retry.
  if (isIdempotent || !holdsOf(onLeader, codec, message)) return 'always';
  return holdsOf(hasRequestId, codec, message) ? 'by id' : 'never';
}

function hasRequestId(request: unknown): boolean {
  return Boolean((request as { readonly requestId?: unknown }).requestId);
}

/** Evaluates a rule that is either a constant or a predicate on the decoded request. */
function holdsOf<Request, Response>(
  rule: UnaryRpc<Request, Response>['onLeader'],
  codec: ServedUnary<Request, Response>['codec'],
  message: Buffer | MokvError,
): boolean {
  if (typeof rule !== 'function') return rule === true;
  const request = Buffer.isBuffer(message) ? codec.deserialize(message) : message;
  return !(request instanceof MokvError) && rule(request);
}

interface StreamExchange<Request, Response> {
  readonly gate: Gate;
  readonly rpc: Declaration<Request, Response>;
  readonly audit: CallAudit<Request> | undefined;
  readonly call: StreamingCall<Request, Response>;
  /** The request, for methods that take exactly one. */
  readonly received?: Request | MokvError;
}

/** Records the call, and ends it with the error if `serve` rejects. */
async function serveStream<Request, Response>(
  { gate, rpc, audit, call, received }: StreamExchange<Request, Response>,
  serve: (context: CallContext) => Promise<unknown>,
): Promise<void> {
  const context = new CallContext(gate, rpc.method.path, call.transport);
  try {
    const response = await serve(context);
    context.succeeded();
    audit?.(context, received, { response });
  } catch (error) {
    call.transport.sendStatus(context.failed(error));
    audit?.(context, received, { error });
  }
}
