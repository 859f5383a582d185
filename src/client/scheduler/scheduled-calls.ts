import { randomUUID } from 'node:crypto';
import type { mokv } from '../../api/gen/messages.js';
import type { Method } from '../../api/services.ts';
import { onAbort } from '../../shared/async/abort.ts';
import { MokvError } from '../../shared/errors.ts';
import { limits as sizes } from '../../shared/keys/size-limits.ts';
import type { HostPort } from '../../shared/net/host-port.ts';
import { deadlineOf, withSharedDeadline } from '../connection/call-limits.ts';
import type { ClientSecurity } from '../connection/credentials.ts';
import type { CallOptions, RequestOptions } from '../kv-api.ts';
import { canResume, expiredDeadlineError, timeoutHint } from '../routing/call-errors.ts';
import type { CallKind } from '../routing/call-kinds.ts';
import type { PinSource } from '../routing/cluster-succession.ts';
import { type Attempt, type NamedMethod, RoutedCalls } from '../routing/routed-calls.ts';
import type { RoutingOptions } from '../routing/routing-options.ts';
import { type BatchedOperation, BatchTransport } from './batch-transport.ts';
import { Call, type Category, noKeys, type Scope } from './core/call.ts';
import { Scheduler } from './core/scheduler.ts';
import { operationCall, type Request, type ScheduledCall } from './operation.ts';
import { PipelineTransport } from './pipeline-transport.ts';
import { Sweeper } from './sweeper.ts';
import { UnaryTransport, type WithRequestId } from './unary-transport.ts';

const limits = {
  /** No server accepts a larger operation. */
  operationBytesMax: 4 * 1024 * 1024,
} as const;

export interface SchedulingOptions extends RoutingOptions {
  /** The client name used in request IDs. Must be unique to this client. Defaults to a random UUID. */
  readonly clientId?: string | undefined;
  /** Whether concurrent operations and back-to-back writes share a stream. Defaults to true. */
  readonly pipeline?: boolean | undefined;
}

/** Runs all of a client's calls through its `Scheduler`, and gives that its clock, signals and transports. */
export class ScheduledCalls extends RoutedCalls {
  readonly #scheduler: Scheduler<Request>;
  readonly #unary: UnaryTransport;
  readonly #pipeline: PipelineTransport | undefined;
  readonly #sweeper: Sweeper;
  #isFlushDue = false;

  constructor(
    endpoints: readonly HostPort[],
    security: ClientSecurity,
    { clientId, pipeline = true, ...options }: SchedulingOptions & PinSource = {},
  ) {
    super(endpoints, security, options);
    const scheduler = new Scheduler<Request>(() => clientId ?? randomUUID());
    this.#scheduler = scheduler;
    this.#unary = new UnaryTransport(this, scheduler.ids);
    const onChange = (): void => this.#flush();
    const onFailure = (error: MokvError): void =>
      this.#cancel(({ category }) => category === 'operation' && error);
    this.#pipeline = pipeline
      ? new PipelineTransport(this, scheduler, { onChange, onFailure })
      : undefined;
    this.#sweeper = new Sweeper(scheduler, {
      onTick: () => this.#pipeline?.sweep() ?? false,
      onOverdue: (call) => this.#giveUp(call, this.#timeoutError()),
    });
  }

  override run<Result>(
    method: NamedMethod,
    kind: CallKind,
    options: CallOptions,
    attempt: Attempt<Result>,
  ): Promise<Result> {
    return this.request(kind.isLease ? 'lease' : 'request', options, (_, call) =>
      this.route(method, kind, call, attempt),
    );
  }

  /** Runs an operation after the earlier ones on its keys. */
  operate(
    operation: mokv.v1.IOperation,
    options: RequestOptions,
  ): Promise<mokv.v1.IOperationResult> {
    const caller = Promise.withResolvers<mokv.v1.IOperationResult>();
    const call = operationCall({ operation, options }, options.requestId, caller);
    if (call.scope.bytes > limits.operationBytesMax) caller.reject(tooLargeError(call.scope));
    else this.#add(call);
    return caller.promise;
  }

  /** Runs operations in order, after the earlier ones on their keys. */
  batch(
    operations: readonly BatchedOperation[],
    options: CallOptions,
  ): Promise<readonly mokv.v1.IOperationResult[]> {
    const batch = new BatchTransport(this, this.#scheduler, operations);
    return this.request('request', options, (_, call) => batch.send(call), batch.scope);
  }

  /** Sends a write that names no keys, with a request ID. */
  write<RequestShape extends WithRequestId, Decoded, Shape, Response>(
    category: Category,
    method: Method<RequestShape, Decoded, Shape, Response>,
    request: RequestShape,
    options: RequestOptions,
  ): Promise<Response> {
    return this.request(category, options, (call, limited) => {
      call.chosenId = options.requestId;
      return this.#unary.write(method, request, call, limited);
    });
  }

  /** Calls `send` when there is room for another RPC. The default timeout starts then. */
  request<Result>(
    category: Category,
    options: CallOptions,
    send: (call: ScheduledCall, options: CallOptions) => Promise<Result>,
    scope: Scope = noKeys,
  ): Promise<Result> {
    const caller = Promise.withResolvers<Result>();
    this.#add(
      new Call<Request>(category, scope, { options: withSharedDeadline(options), send }, caller),
    );
    return caller.promise;
  }

  /** Cancels the calls that have not been sent on their own. From now on, only leases can be revoked. */
  stop(): void {
    this.state.change('closed');
    this.#cancel(({ category }) => category !== 'lease' && closedError());
  }

  #add(call: ScheduledCall): void {
    const { options } = call.request;
    const { signal, patienceMs = this.timeoutMs } = options;
    const nowMs = performance.now();
    call.timeoutMs = patienceMs;
    call.deadlineMs = deadlineOf(options);
    if (signal?.aborted) call.caller.reject(interruptedError());
    else if (this.state.current === 'closed' && call.category !== 'lease')
      call.caller.reject(closedError());
    else if ((call.deadlineMs ?? nowMs + 1) <= nowMs) call.caller.reject(expiredDeadlineError());
    else this.#scheduler.add(call, nowMs);
    if (call.category !== 'operation') this.#sendAlone(call.category);
    if (call.state !== 'waiting') return;
    if (signal) call.subscription = onAbort(signal, () => this.#giveUp(call, interruptedError()));
    this.#sweeper.start();
    this.#flushSoon();
  }

  /** Waits for the end of the tick, so that the operations that it starts share a message. */
  #flushSoon(): void {
    if (this.#isFlushDue) return;
    this.#isFlushDue = true;
    process.nextTick(() => {
      this.#isFlushDue = false;
      this.#flush();
    });
  }

  #flush(): void {
    this.#sendAlone('lease');
    this.#sendAlone('request');
    const first = this.#scheduler.firstReady('operation');
    if (first === undefined) return;
    const lone = this.#scheduler.count('operation') === 1 ? first.scope : undefined;
    if (this.#pipeline?.accepts(lone)) this.#pipeline.send();
    else this.#sendAlone('operation');
  }

  #sendAlone(category: Category): void {
    const scheduler = this.#scheduler;
    if (scheduler.firstReady(category) === undefined) return;
    for (const call of scheduler.takeAlone(category, performance.now())) {
      const { send, options } = call.request;
      const { patienceMs, signal } = options;
      const sent = send
        ? send(call, options)
        : this.#unary.operation(call, { perfDeadline: call.deadlineMs, patienceMs, signal });
      sent.then(
        (result) => {
          if (category === 'operation' && !call.scope.isRead) this.#pipeline?.streak.extend();
          scheduler.succeed(call, result);
          if (scheduler.hasReady) this.#flushSoon();
        },
        (error: unknown) => {
          scheduler.fail(call, error);
          this.#flushSoon();
        },
      );
    }
  }

  #cancel(errorOf: (call: ScheduledCall) => MokvError | false): void {
    for (const call of this.#scheduler.cancellable()) {
      const error = errorOf(call);
      if (error) this.#giveUp(call, error);
    }
  }

  #giveUp(call: ScheduledCall, error: MokvError): void {
    this.#scheduler.cancel(call, error);
    this.#flushSoon();
  }

  #timeoutError(): MokvError {
    const stream = this.#pipeline?.stream;
    const failure = stream?.hasResults ? undefined : this.lastFailure;
    // An open stream shows that the leader has since been found, and is merely slow.
    const isOutdated = failure?.code === 'NOT_LEADER' && stream !== undefined;
    return failure !== undefined && canResume(failure) && !isOutdated
      ? failure
      : new MokvError('DEADLINE_EXCEEDED', 'no response before the deadline', {
          hint: timeoutHint(),
        });
  }
}

function tooLargeError({ bytes }: Scope): MokvError {
  const message = `an operation of about ${bytes} bytes exceeds the maximum request size`;
  return new MokvError('RESOURCE_EXHAUSTED', message, {
    hint: `the maximum value size is ${sizes.valueBytesMax} bytes`,
  });
}

function interruptedError(): MokvError {
  return new MokvError('CANCELLED', 'interrupted');
}

function closedError(): MokvError {
  return new MokvError('CANCELLED', 'the client was closed');
}
