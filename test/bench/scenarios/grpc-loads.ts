import { prefixBytes } from '../../../src/api/message-frame.ts';
import { keysService } from '../../../src/api/services.ts';
import type { KeySource } from '../load/key-source.ts';
import { LeanConnection, type ResponseListener } from '../load/lean-connection.ts';
import { type Channel, type Load, valueFor } from '../load/load.ts';
import { messagesOfPieces } from '../load/message-pieces.ts';
import { MessageTemplate } from '../load/message-template.ts';
import { type Call, pipelineMessage, type WatchCall } from './calls.ts';
import { countOf, forEachResult } from './responses.ts';

const watchersPerConnection = 50;

/** A load of unary calls. Each caller cycles through `callsFor`. */
export function unary(operations: number, ...callsFor: ((value: Buffer) => Call)[]): Load {
  return {
    operations,
    connect: async (plan, keys) => {
      const connection = await LeanConnection.open(plan.target);
      const calls = callsFor.map((callFor) => callFor(valueFor(plan)));
      return channelOf(connection, (answered) => {
        const done = (isGood: boolean): void => answered(isGood ? 0 : operations);
        const callers = calls.map((call) => new UnaryCaller(connection, call, keys, done));
        let turn = 0;
        return () => callers[turn++ % callers.length]?.call();
      });
    },
  };
}

/** Checks success by response size: a failed call has no body, and a read of a missing key has a short one. */
class UnaryCaller implements ResponseListener {
  readonly #connection: LeanConnection;
  readonly #call: Call;
  readonly #template: MessageTemplate;
  readonly #keys: KeySource;
  readonly #done: (isGood: boolean) => void;
  readonly #check: ResponseListener['data'] | undefined;
  #bytes = 0;
  #isGood = true;

  constructor(
    connection: LeanConnection,
    call: Call,
    keys: KeySource,
    done: (isGood: boolean) => void,
  ) {
    this.#connection = connection;
    this.#call = call;
    this.#template = new MessageTemplate(call.message);
    this.#keys = keys;
    this.#done = done;
    const { answerField } = call;
    if (answerField === undefined) return;
    this.#check = messagesOfPieces((answer) => {
      this.#isGood = countOf(answerField, answer) > 0;
    });
  }

  call(): void {
    this.#bytes = 0;
    this.#connection.call(this.#call.path, this.#template.filled(this.#keys), this);
  }

  data(bytes: Buffer, start: number, end: number): void {
    this.#bytes += end - start;
    this.#check?.(bytes, start, end);
  }

  ended(): void {
    this.#done(this.#isGood && this.#bytes >= prefixBytes + (this.#call.answerBytes ?? 0));
  }
}

interface PipelineCaller {
  unanswered: number;
  failures: number;
  answered(failures: number): void;
}

/** Sends messages of `operations` sets each on one mokv.v1.KV/Pipeline stream. */
export function pipeline(operations: number): Load {
  return {
    operations,
    connect: async (plan, keys) => {
      const connection = await LeanConnection.open(plan.target);
      const callers: PipelineCaller[] = [];
      const take = (id: number, isGood: boolean): void => {
        const caller = callers[Math.floor(id / operations)];
        if (caller === undefined) throw new Error(`received a response with unknown ID ${id}`);
        caller.unanswered -= 1;
        if (!isGood) caller.failures += 1;
        if (caller.unanswered === 0) caller.answered(caller.failures);
      };
      const listener = endless('the pipeline', (message) => forEachResult(message, take));
      const stream = connection.stream(keysService.pipeline.path, listener);
      return channelOf(connection, (answered) => {
        const firstId = callers.length * operations;
        const template = new MessageTemplate(pipelineMessage(valueFor(plan), firstId, operations));
        const caller = { unanswered: 0, failures: 0, answered };
        callers.push(caller);
        return () => {
          caller.unanswered = operations;
          caller.failures = 0;
          stream.send(template.filled(keys));
        };
      });
    },
  };
}

/** A single-writer load in which a write completes once all watchers have received it. */
export function fanOut(watchers: number, watch: WatchCall, set: (value: Buffer) => Call): Load {
  return {
    operations: watchers,
    connect: async (plan, keys) => {
      let missing = 0;
      let reachedAll = (): void => undefined;
      const onEvents = (count: number): void => {
        missing -= count;
        if (missing < 0) throw new Error('more events than watchers');
        if (count > 0 && missing === 0) reachedAll();
      };
      const watching: LeanConnection[] = [];
      for (let open = 0; open < watchers; open += watchersPerConnection) {
        const connection = await LeanConnection.open(plan.target);
        const length = Math.min(watchersPerConnection, watchers - open);
        await Promise.all(Array.from({ length }, () => openWatch(connection, watch, onEvents)));
        watching.push(connection);
      }
      const writing = await LeanConnection.open(plan.target);
      const { path, message } = set(valueFor(plan));
      const template = new MessageTemplate(message);
      const ignored = { data: () => undefined, ended: () => undefined }; // the watch events confirm the write
      const caller: Channel['caller'] = (answered) => {
        reachedAll = () => answered(0);
        return () => {
          missing = watchers;
          writing.call(path, template.filled(keys), ignored);
          writing.flush();
        };
      };
      const close = (): void => {
        for (const connection of [writing, ...watching]) connection.close();
      };
      return { ...channelOf(writing, caller), close };
    },
  };
}

/** Resolves on the first message, which confirms that the watch is established. */
function openWatch(
  connection: LeanConnection,
  { path, message, requestEnds, eventField }: WatchCall,
  onEvents: (count: number) => void,
): Promise<void> {
  const { promise, resolve } = Promise.withResolvers<void>();
  let stands = false;
  const listener = endless('a watch', (answer) => {
    if (stands) onEvents(countOf(eventField, answer));
    else resolve();
    stands = true;
  });
  if (requestEnds) connection.call(path, message, listener);
  else connection.stream(path, listener).send(message);
  connection.flush();
  return promise;
}

function endless(what: string, take: (message: Buffer) => void): ResponseListener {
  const ended = (): never => {
    throw new Error(`the server closed ${what}`);
  };
  return { data: messagesOfPieces(take), ended };
}

function channelOf(connection: LeanConnection, caller: Channel['caller']): Channel {
  return { caller, flush: () => connection.flush(), close: () => connection.close() };
}
