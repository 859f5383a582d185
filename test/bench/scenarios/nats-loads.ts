import { randomBytes } from 'node:crypto';
import { type Load, valueFor } from '../load/load.ts';
import { MessageTemplate, placeholderKey } from '../load/message-template.ts';
import type { Target } from '../load/plan.ts';
import { numberBefore, type OnLost, Wire } from '../load/wire.ts';

/** The bucket is a stream with a subject for each key. */
export const natsBucket = { name: 'KV_bench', subjectPrefix: '$KV.bench.' } as const;

const lineFeed = 0x0a;
const [letterH, letterM, letterS] = Buffer.from('HMs');

/** An acknowledgment starts with {"stream", and a rejection with {"error". */
export const natsSet = natsLoad(
  (inbox, value) =>
    `PUB ${natsBucket.subjectPrefix}${placeholderKey} ${inbox} ${value.length}\r\n${value}\r\n`,
  (bytes, start, end) => end > start && bytes[start + 2] === letterS,
);

/** A direct get, which NATS clients use by default. */
export const natsGet = natsLoad(
  (inbox) =>
    `PUB $JS.API.DIRECT.GET.${natsBucket.name}.${natsBucket.subjectPrefix}${placeholderKey} ${inbox} 0\r\n\r\n`,
  (_, start, end, valueBytes) => end - start === valueBytes,
);

function natsLoad(
  requestFor: (inbox: string, value: Buffer) => string,
  isGood: (bytes: Buffer, start: number, end: number, valueBytes: number) => boolean,
): Load {
  return {
    operations: 1,
    connect: async (plan, keys) => {
      const connection = new NatsConnection(plan.target);
      const { wire } = connection;
      return {
        caller: (answered) => {
          const inbox = connection.inbox((bytes, start, end) =>
            answered(isGood(bytes, start, end, plan.valueBytes) ? 0 : 1),
          );
          const template = new MessageTemplate(requestFor(inbox, valueFor(plan)));
          return () => wire.send(template.filled(keys));
        },
        flush: () => wire.flush(),
        close: () => wire.close(),
      };
    },
  };
}

/** Receives a message's payload without its headers. */
type Receiver = (bytes: Buffer, start: number, end: number) => void;

/** A minimal NATS client that supports only request-reply. */
export class NatsConnection {
  readonly wire: Wire;
  /** An inbox subject is this prefix followed by the three-digit receiver index. */
  readonly #prefix = `_INBOX.${randomBytes(4).toString('hex')}.`;
  readonly #receivers: Receiver[] = [];

  constructor(target: Target, onLost?: OnLost) {
    this.wire = new Wire(target, (bytes) => this.#parse(bytes), onLost);
    const options = JSON.stringify({
      verbose: false,
      protocol: 1,
      headers: true,
      no_responders: true,
    });
    this.wire.send(Buffer.from(`CONNECT ${options}\r\nSUB ${this.#prefix}* 1\r\n`));
  }

  /** Registers a receiver. @returns its inbox subject. */
  inbox(receiver: Receiver): string {
    return this.#prefix + `${this.#receivers.push(receiver) - 1}`.padStart(3, '0');
  }

  #parse(bytes: Buffer): number {
    let at = 0;
    for (let feed = bytes.indexOf(lineFeed); feed >= 0; feed = bytes.indexOf(lineFeed, at)) {
      const hasHeaders = bytes[at] === letterH;
      if (!hasHeaders && bytes[at] !== letterM) {
        this.#control(bytes.toString('latin1', at, feed - 1));
        at = feed + 1;
        continue;
      }
      // MSG inbox 1 length, or HMSG inbox 1 length-of-headers length
      const end = feed + 1 + numberBefore(bytes, feed - 1);
      if (end + 2 > bytes.length) break;
      const headerBytes = hasHeaders ? numberBefore(bytes, bytes.lastIndexOf(0x20, feed)) : 0;
      const inboxEnd = at + (hasHeaders ? 5 : 4) + this.#prefix.length + 3;
      this.#receivers[numberBefore(bytes, inboxEnd)]?.(bytes, feed + 1 + headerBytes, end);
      at = end + 2;
    }
    return at;
  }

  #control(line: string): void {
    if (line === 'PING') this.wire.send(Buffer.from('PONG\r\n'));
    if (line.startsWith('-ERR')) throw new Error(`NATS says ${line}`);
  }
}
