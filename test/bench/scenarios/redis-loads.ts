import type { KeySource } from '../load/key-source.ts';
import { type Channel, type Load, valueFor } from '../load/load.ts';
import { MessageTemplate, placeholderKey } from '../load/message-template.ts';
import type { LoadPlan } from '../load/plan.ts';
import { numberBefore, Wire } from '../load/wire.ts';

const lineFeed = 0x0a;
const [simple, integer, bulk, array, minus] = Buffer.from('+:$*-');

/**
 * Waits until the primary and one replica have synced this connection's writes. A polled replica acknowledges before it
 * syncs, and otherwise reports only once per second, so WAIT followed by WAITAOF polls it twice.
 */
const waitForDisks = Buffer.from(command('WAIT', '1', '0') + command('WAITAOF', '1', '1', '0'));

export const redisSet: Load = {
  operations: 1,
  connect: async (plan, keys) =>
    new RedisChannel(
      plan,
      keys,
      command('SET', placeholderKey, `${valueFor(plan)}`),
      plan.nodes > 1,
    ),
};

export const redisGet: Load = {
  operations: 1,
  connect: async (plan, keys) =>
    new RedisChannel(plan, keys, command('GET', placeholderKey), false),
};

function command(...words: string[]): string {
  return `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`;
}

type Answered = (failures: number) => void;

/**
 * Pipelines commands on one connection. WAITAOF blocks all later commands, so sets sent together share one WAITAOF and
 * complete when it returns.
 */
class RedisChannel implements Channel {
  readonly #wire: Wire;
  readonly #template: MessageTemplate;
  readonly #keys: KeySource;
  readonly #valueBytes: number;
  readonly #isReplicated: boolean;
  readonly #sent: Answered[] = [];
  /** Sets acknowledged by the primary but not yet by a replica. */
  readonly #written: Answered[] = [];
  #hasNewCalls = false;

  constructor(plan: LoadPlan, keys: KeySource, request: string, isReplicated: boolean) {
    this.#wire = new Wire(plan.target, (bytes) => this.#parse(bytes));
    this.#template = new MessageTemplate(request);
    this.#keys = keys;
    this.#valueBytes = plan.valueBytes;
    this.#isReplicated = isReplicated;
  }

  caller(answered: Answered): () => void {
    return () => {
      this.#sent.push(answered);
      this.#hasNewCalls = true;
      this.#wire.send(this.#template.filled(this.#keys));
    };
  }

  flush(): void {
    if (this.#isReplicated && this.#hasNewCalls) this.#wire.send(waitForDisks);
    this.#hasNewCalls = false;
    this.#wire.flush();
  }

  close(): void {
    this.#wire.close();
  }

  #parse(bytes: Buffer): number {
    let at = 0;
    for (let end = endOf(bytes, at); end <= bytes.length; end = endOf(bytes, at)) {
      this.#reply(bytes, at, end);
      at = end;
    }
    this.flush();
    return at;
  }

  #reply(bytes: Buffer, at: number, end: number): void {
    const type = bytes[at];
    if (type === integer) return;
    if (type === array) for (const answered of this.#written.splice(0)) answered(0);
    else if (type === bulk) this.#sent.shift()?.(end - at > this.#valueBytes ? 0 : 1);
    else if (type !== simple)
      throw new Error(`unexpected Redis reply: ${bytes.toString('latin1', at, end)}`);
    else if (this.#isReplicated) this.#written.push(...this.#sent.splice(0, 1));
    else this.#sent.shift()?.(0);
  }
}

/** Returns the end offset of the reply starting at `at`, or an offset past the buffer if the reply is incomplete. */
function endOf(bytes: Buffer, at: number): number {
  const feed = at < bytes.length ? bytes.indexOf(lineFeed, at) : -1;
  if (feed < 0) return Number.POSITIVE_INFINITY;
  const hasBody = (bytes[at] === bulk || bytes[at] === array) && bytes[at + 1] !== minus;
  if (!hasBody) return feed + 1;
  const length = numberBefore(bytes, feed - 1);
  if (bytes[at] === bulk) return feed + 1 + length + 2;
  let end = feed + 1;
  for (let element = 0; element < length; element += 1) end = endOf(bytes, end);
  return end;
}
