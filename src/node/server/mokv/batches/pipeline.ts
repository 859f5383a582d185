import type { mokv } from '../../../../api/gen/messages.js';
import type { Pacer } from '../../../pacer/pacer.ts';
import type { ResponseStream } from '../../grpc/response-stream.ts';
import type { ServedCall } from '../../grpc/rpc.ts';
import { forEachRequest } from '../../grpc/streaming-call.ts';
import type { LocalNode } from '../../local-node.ts';
import { resultBytesOf } from '../response-of-outcome.ts';
import { receive } from './batch.ts';
import type { Executor, ExecutorOf } from './operation-executor.ts';

const limits = {
  /** Unanswered operations of one stream. At this limit nothing more is read from the caller. */
  operationsMax: 1024,
  /** The size of their keys and values. */
  bytesMax: 4 * 1024 * 1024,
  /** A message of answers is sent when it has reached this size. */
  chunkBytesMin: 64 * 1024,
  /** mokv's client leaves a server that is silent for 2.5 s. It would lose its place in line, again and again. */
  signOfLifeMs: 1000,
} as const;

interface Exchange {
  readonly requests: AsyncIterable<mokv.v1.IPipelineRequest>;
  readonly stream: ResponseStream<mokv.v1.IPipelineResponse>;
  readonly call: Pick<ServedCall, 'keepRequest' | 'memory' | 'repeatsItself'>;
}

/**
 * Executes operations as they arrive, until the caller ends the stream. Rejects when the call must end with an error.
 */
export async function runPipeline(
  executorOf: ExecutorOf,
  node: Pick<LocalNode, 'pacer' | 'leader'>,
  exchange: Exchange,
): Promise<void> {
  const { stream, call } = exchange;
  const broken = Promise.withResolvers<never>();
  const pipeline = new Pipeline(executorOf(broken.reject), node.pacer, stream);
  const signOfLife = setInterval(() => {
    const isInLine = call.memory.isWaiting && node.leader !== undefined;
    if (isInLine && call.repeatsItself && stream.isReady) stream.write({ results: [] }, 0);
  }, limits.signOfLifeMs);
  try {
    // A bug ends the call at once, even while the caller sends nothing.
    await Promise.race([submitAll(pipeline, exchange), broken.promise]);
  } finally {
    clearInterval(signOfLife);
    pipeline.close();
  }
}

async function submitAll(pipeline: Pipeline, { requests, call }: Exchange): Promise<void> {
  await forEachRequest(requests, ({ operations }) => {
    pipeline.submit(operations ?? [], call);
    return pipeline.room();
  });
  await pipeline.idle();
}

class Pipeline {
  readonly #executor: Executor;
  readonly #pacer: Pacer;
  readonly #stream: ResponseStream<mokv.v1.IPipelineResponse>;
  #answers: mokv.v1.IPipelinedResult[] = [];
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

  /** @throws INVALID_ARGUMENT */
  submit(operations: readonly mokv.v1.IPipelinedOperation[], call: Exchange['call']): void {
    const plain = operations.map(({ operation }) => operation ?? {});
    const bytes = receive(plain, this.#pacer);
    const memory = call.keepRequest();
    let left = operations.length;
    this.#open += left;
    this.#openBytes += bytes;
    this.#executor.submit(plain, (position, result) => {
      this.#answers.push({ id: operations[position]?.id ?? 0, result });
      left -= 1;
      this.#open -= 1;
      if (left === 0) {
        this.#openBytes -= bytes;
        memory?.[Symbol.dispose]();
      }
      this.#flushSoon();
    });
  }

  /** Resolves when more may be read from the caller. */
  async room(): Promise<void> {
    await this.#until(() => this.#open < limits.operationsMax && this.#openBytes < limits.bytesMax);
    await this.#stream.drained();
  }

  /** Resolves when everything is answered. */
  async idle(): Promise<void> {
    await this.#until(() => this.#open === 0);
    this.#flush();
  }

  close(): void {
    this.#closed = true;
  }

  /** Answers of the same turn of the event loop share a message. */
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
    const answers = this.#answers;
    this.#answers = [];
    if (this.#closed || this.#stream.cancelled) return;
    let results: mokv.v1.IPipelinedResult[] = [];
    let bytes = 0;
    for (const answer of answers) {
      results.push(answer);
      bytes += resultBytesOf(answer.result ?? {});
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
