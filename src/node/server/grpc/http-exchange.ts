import type { PlainHeaders } from '../http2/header-field.ts';
import { encodeHeaderBlock } from '../http2/hpack-encoder.ts';
import type { RequestFields } from '../http2/request-fields.ts';
import type { ServerStream, StreamReader } from '../http2/server-stream.ts';

export type RequestHead = Readonly<
  Pick<
    RequestFields,
    | 'method'
    | 'path'
    | 'timeout'
    | 'token'
    | 'userAgent'
    | 'requiresLeader'
    | 'authority'
    | 'isTooLarge'
    | 'contentType'
    | 'contentLength'
  > & { headers: PlainHeaders }
>;

/** A non-gRPC request and its response, over HTTP/1.1 or HTTP/2. Sending after close is a no-op. */
export interface HttpExchange {
  readonly head: RequestHead;
  readonly isClosed: boolean;
  /** Must be called in the same event loop tick in which the request starts. */
  setReader(reader: StreamReader): void;
  /** Allows `bytes` more request bytes to be delivered, whether or not they have arrived yet. */
  read(bytes: number): void;
  /** Calls the listener once the exchange is closed, or immediately if it already is. Supports only one listener. */
  onClosed(listener: () => void): void;
  /** Sends 100 Continue in response to `Expect: 100-continue`. */
  sendContinue(): void;
  sendHead(status: number, headers: Readonly<Record<string, string>>): void;
  /** Resolves once the bytes are written to the socket or discarded. */
  sendData(bytes: Buffer): Promise<void>;
  end(): void;
  giveUp(): void;
}

const noTrailers = Buffer.alloc(0);

export function http2Exchange(stream: ServerStream, fields: RequestFields): HttpExchange {
  const { method, path, timeout, token, requiresLeader, authority, isTooLarge, contentLength } =
    fields;
  const headers = fields.plain ?? {};
  return {
    head: {
      method,
      path,
      timeout,
      token,
      userAgent: fields.userAgent,
      requiresLeader,
      authority,
      isTooLarge,
      contentType: fields.contentType,
      contentLength,
      headers,
    },
    get isClosed() {
      return stream.isClosed;
    },
    setReader: (reader) => {
      stream.reader = reader;
    },
    read: (bytes) => stream.read(bytes),
    onClosed: (listener) => stream.onClosed(listener),
    sendContinue: () => stream.sendHead(encodeHeaderBlock([[':status', '100']])),
    sendHead: (status, headers) =>
      stream.sendHead(encodeHeaderBlock([[':status', `${status}`], ...Object.entries(headers)])),
    sendData: (bytes) => new Promise((sent) => stream.sendData(bytes, sent)),
    end: () => stream.sendEnd(noTrailers),
    giveUp: () => stream.giveUp(),
  };
}
