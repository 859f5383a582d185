import { ServerConnection } from '../../../src/node/server/http2/connection.ts';
import { encodeHeaderBlock, noDynamicTable } from '../../../src/node/server/http2/hpack-encoder.ts';
import { flag, frameType } from '../../../src/node/server/http2/protocol.ts';
import type { ServerStream } from '../../../src/node/server/http2/server-stream.ts';
import { framesIn, greeting, type PlainFrame } from './http2-frames.ts';

const head = encodeHeaderBlock([[':status', '200']]);
const trailers = encodeHeaderBlock([['grpc-status', '0']]);

export interface TestConnectionOptions {
  /** Whether incoming stream data is consumed immediately. */
  readonly reads: boolean;
}

/** A connection without a socket. It records its events and its output as text. */
export class TestConnection {
  readonly events: string[] = [];
  readonly streams = new Map<number, ServerStream>();
  readonly core: ServerConnection;
  readonly #reads: boolean;

  constructor({ reads }: TestConnectionOptions = { reads: true }) {
    this.#reads = reads;
    this.core = new ServerConnection({
      opened: (stream, { method, path }) => this.#opened(stream, `${method} ${path}`),
      unrequestedBytesMax: () => 2 ** 24,
      settingsReceived: () => this.events.push('settled'),
      hasOutput: () => undefined,
    });
    this.core.start();
  }

  /** A connection on which both sides have sent their prefaces. */
  static settled(options?: TestConnectionOptions): TestConnection {
    const connection = new TestConnection(options);
    connection.receive(greeting);
    connection.take();
    connection.events.length = 0;
    return connection;
  }

  receive(...chunks: Buffer[]): void {
    for (const chunk of chunks) this.core.receive(chunk, 0);
  }

  /** Sends one message on a stream, if it exists, and ends it. */
  answer(streamId: number, text: string): void {
    const stream = this.streams.get(streamId);
    stream?.sendHead(head);
    stream?.sendData(Buffer.from(text));
    stream?.sendEnd(trailers);
  }

  take(): string[] {
    return framesIn(Buffer.concat(this.core.takeOutput())).map(textOf);
  }

  #opened(stream: ServerStream, request: string): void {
    const tell = (event: string) => this.events.push(`${stream.id} ${event}`);
    tell(request);
    this.streams.set(stream.id, stream);
    stream.reader = {
      received: (bytes) => {
        tell(`received ${bytes}`);
        if (this.#reads) stream.read(bytes.length);
      },
      ended: () => tell('ended'),
      aborted: () => tell('aborted'),
    };
  }
}

function textOf({ type, flags, streamId, payload }: PlainFrame): string {
  const ack = (flags & flag.ack) === 0 ? '' : 'ack';
  switch (type) {
    case frameType.data:
      return `DATA ${streamId} ${payload}`;
    case frameType.headers:
      return `HEADERS ${streamId} ${(flags & flag.endStream) === 0 ? '' : 'end '}${blockOf(payload)}`;
    case frameType.rstStream:
      return `RST_STREAM ${streamId} ${payload.readUInt32BE()}`;
    case frameType.settings: {
      const settings = payload.toString('hex').replaceAll(/.{12}/g, ' $&');
      return `SETTINGS ${streamId}${settings}${ack && ` ${ack}`}`;
    }
    case frameType.ping:
      return `PING ${streamId} ${ack && `${ack} `}${payload}`;
    case frameType.goAway: {
      const [last, code] = [payload.readUInt32BE(), payload.readUInt32BE(4)];
      return `GOAWAY ${streamId} last ${last} code ${code} ${payload.subarray(8)}`;
    }
    case frameType.windowUpdate:
      return `WINDOW_UPDATE ${streamId} ${payload.readUInt32BE()}`;
    default:
      return `${type} ${streamId} ${payload.toString('hex')}`;
  }
}

function blockOf(payload: Buffer): string {
  const isFirst = payload.subarray(0, noDynamicTable.length).equals(noDynamicTable);
  const block = isFirst ? payload.subarray(noDynamicTable.length) : payload;
  if (block.equals(head)) return 'head';
  return block.equals(trailers) ? 'trailers' : block.toString('hex');
}
