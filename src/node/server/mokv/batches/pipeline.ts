import type { mokv } from '../../../../api/gen/messages.js';
import type { Pacer } from '../../../runtime/pacer/pacer.ts';
import type { ResponseStream } from '../../grpc/response-stream.ts';
import type { ServedCall } from '../../grpc/served-call.ts';
import { forEachRequest } from '../../grpc/streaming-call.ts';
import type { LocalNode } from '../../local-node.ts';
import { resultBytesOf } from '../responses.ts';
import { admitOperations } from './batch.ts';
import type { Executor, ExecutorFactory } from './operation-executor.ts';

const limits = {
  /** Maximum in-flight operations per stream. Reading from the client pauses at this limit. */
  operationsMax: 1024,
  /** Maximum size of the in-flight keys and values. */
  bytesMax: 4 * 1024 * 1024,
  /** A response message is sent as soon as the results batched in it reach this size. */
  chunkBytesMin: 64 * 1024,
  /**
   * How often to send heartbeats while the stream waits in the queue for a memory reservation. Without them, mokv's
   * client would fail over after 2.5 s of silence and lose its place in the queue every time.
   */
  heartbeatMs: 1000,
} as const;

interface Exchange {
  readonly requests: AsyncIterable<mokv.v1.IPipelineRequest>;
  readonly stream: ResponseStream<mokv.v1.IPipelineResponse>;
  readonly call: Pick<ServedCall, 'keepRequest' | 'memory' | 'clientRetries'>;
}

/**
 * Executes operations as they arrive, until the client closes the stream. Rejects on errors that fail the whole call.
 */
export async function runPipeline(
  createExecutor: ExecutorFactory,
  node: Pick<LocalNode, 'pacer' | 'leader'>,
  exchange: Exchange,
): Promise<void> {
  const { stream, call } = exchange;
  // An internal error fails the call immediately, even if the client is idle.
  const ended = Promise.withResolvers<void>();
  const pipeline = new Pipeline(createExecutor(ended.reject), node.pacer, stream);
  const heartbeat = setInterval(() => {
    const isQueued = call.memory.isWaiting && node.leader !== undefined;
    if (isQueued && call.clientRetries && stream.isReady) stream.write({ results: [] }, 0);
  }, limits.heartbeatMs);
  submitAll(pipeline, exchange).then(ended.resolve, ended.reject);
  try {
    await ended.promise;
  } finally {
    clearInterval(heartbeat);
    pipeline.close();
  }
}

async function submitAll(pipeline: Pipeline, { requests, call }: Exchange): Promise<void> {
  await forEachRequest(requests, ({ operations }) => {
    pipeline.submit(operations ?? [], call);
    return pipeline.waitForCapacity();
  });
  await pipeline.idle();
}

class Pipeline {
  readonly #executor: Executor;
  readonly #pacer: Pacer;
  readonly #stream: ResponseStream<mokv.v1.IPipelineResponse>;
  #unsent: mokv.v1.IPipelinedResult[] = [];
  #flushDue = false;
  #open = 0;
  #openBytes = 0;
  #closed = false;
  #progressed: (() => void) | undefined;

  constructor(executor: Executor, pacer: Pacer, stream: ResponseStream<mokv.v1.IPipelineResponse>) {
    this.#executor = executor;
    this.#pacer = pacer;
    this.#stream = stream;
    void stream.whenCancelled().then(() => this.#progressed?.());
  }

  /** Submits one message's operations. @throws INVALID_ARGUMENT if there are none or too many */
  submit(operations: readonly mokv.v1.IPipelinedOperation[], call: Exchange['call']): void {
    const plain = operations.map(({ operation }) => operation ?? {});
    const bytes = admitOperations(plain, this.#pacer);
    const memory = call.keepRequest();
    let left = operations.length;
    this.#open += left;
    this.#openBytes += bytes;
    this.#executor.submit(plain, (position, result) => {
      this.#unsent.push({ id: operations[position]?.id ?? 0, result });
      left -= 1;
      this.#open -= 1;
      if (left === 0) {
        this.#openBytes -= bytes;
        memory?.[Symbol.dispose]();
      }
      this.#flushSoon();
    });
  }

  /** Applies backpressure: resolves when the pipeline can accept more operations. */
  async waitForCapacity(): Promise<void> {
    await this.#until(() => this.#open < limits.operationsMax && this.#openBytes < limits.bytesMax);
    await this.#stream.drained();
  }

  /** Resolves when all results have been written. */
  async idle(): Promise<void> {
    await this.#until(() => this.#open === 0);
    this.#flush();
  }

  close(): void {
    this.#closed = true;
  }

  /** Batches results from the same event loop tick into one message. */
  #flushSoon(): void {
    if (this.#flushDue) return;
    this.#flushDue = true;
    process.nextTick(() => {
      this.#flushDue = false;
      this.#flush();
      this.#progressed?.();
    });
  }

  #flush(): void {
    const unsent = this.#unsent;
    this.#unsent = [];
    if (this.#closed || this.#stream.cancelled) return;
    let results: mokv.v1.IPipelinedResult[] = [];
    let bytes = 0;
    for (const entry of unsent) {
      results.push(entry);
      bytes += resultBytesOf(entry.result ?? {});
      if (bytes < limits.chunkBytesMin) continue;
      this.#stream.write({ results }, bytes);
      results = [];
      bytes = 0;
    }
    if (results.length > 0) this.#stream.write({ results }, bytes);
  }

  async #until(reached: () => boolean): Promise<void> {
    while (!reached() && !this.#stream.cancelled) {
      await new Promise<void>((resolve) => {
        this.#progressed = resolve;
      });
    }
  }
}
