import type { CallStatus } from '../../../api/error-status.ts';
import { encodeHeaderBlock } from '../http2/hpack-encoder.ts';
import type { ServerStream } from '../http2/server-stream.ts';
import { acceptedEncodings } from './message-frames.ts';
import type { RequestReader } from './request-reader.ts';

/** The transport for one call, over gRPC or the HTTP gateway. Messages always use gRPC framing at this interface. */
export interface CallStream {
  /** Whether the call has completed or the client has disconnected. */
  readonly isOver: boolean;
  /** Response bytes written to the socket so far, including parts of a large message. */
  readonly sentBytes: number;
  /**
   * Memory used by a response, as a multiple of its protobuf size. Defaults to 1; higher if it is converted to JSON.
   */
  readonly responseCopies?: number;
  /** Attaches the request reader. No data is delivered before this returns. */
  setReader(reader: RequestReader): void;
  /** Allows `bytes` more request bytes to be delivered, whether or not they have arrived yet. */
  read(bytes: number): void;
  /**
   * Calls the listener once the stream is fully closed, or immediately if it already is. Supports only one listener.
   */
  onClosed(listener: () => void): void;
  /** Adds a response header. Must be called before anything is sent. */
  addHeader?(name: string, value: string): void;
  /** Sends the response headers, unless they were already sent or depend on the first message. */
  sendHead?(): void;
  /** @param sent called once the frames are written to the socket or discarded */
  sendFrames(frames: Buffer, sent: (() => void) | undefined): void;
  /** Sends the final status. Undefined means success. */
  sendEnd(failure: CallStatus | undefined): void;
  /** Aborts the call and drops unsent responses. No status is sent, because it would queue behind them. */
  giveUp(): void;
}

type Field = readonly [name: string, value: string];

const responseFields: readonly Field[] = [
  [':status', '200'],
  ['content-type', 'application/grpc'],
  ['grpc-accept-encoding', acceptedEncodings],
];
const responseHead = encodeHeaderBlock(responseFields);
const succeededFields: readonly Field[] = [['grpc-status', '0']];
const succeeded = encodeHeaderBlock(succeededFields);
const trailersOnlySuccess = encodeHeaderBlock([...responseFields, ...succeededFields]);

/** gRPC on an HTTP/2 stream. */
export class GrpcStream implements CallStream {
  readonly #stream: ServerStream;
  #hasHead = false;
  #fields = responseFields;

  constructor(stream: ServerStream) {
    this.#stream = stream;
  }

  get isOver(): boolean {
    return this.#stream.isAnswered || this.#stream.isClosed;
  }

  get sentBytes(): number {
    return this.#stream.send.sentBytes;
  }

  setReader(reader: RequestReader): void {
    this.#stream.reader = reader;
  }

  read(bytes: number): void {
    this.#stream.read(bytes);
  }

  onClosed(listener: () => void): void {
    this.#stream.onClosed(listener);
  }

  addHeader(name: string, value: string): void {
    this.#fields = [...this.#fields, [name, value]];
  }

  sendHead(): void {
    if (this.#hasHead || this.isOver) return;
    this.#hasHead = true;
    const fields = this.#fields;
    this.#stream.sendHead(fields === responseFields ? responseHead : encodeHeaderBlock(fields));
  }

  sendFrames(frames: Buffer, sent: (() => void) | undefined): void {
    this.sendHead();
    this.#stream.sendData(frames, sent);
  }

  giveUp(): void {
    this.#stream.giveUp();
  }

  sendEnd(failure: CallStatus | undefined): void {
    if (failure === undefined) {
      if (this.#fields !== responseFields) this.sendHead();
      this.#stream.sendEnd(this.#hasHead ? succeeded : trailersOnlySuccess);
      return;
    }
    const head = this.#hasHead ? [] : this.#fields;
    this.#stream.sendEnd(encodeHeaderBlock([...head, ...toTrailers(failure)]));
  }
}

function toTrailers({ code, details, trailers = [] }: CallStatus): Field[] {
  const message = encodeURI(details.toWellFormed());
  return [['grpc-status', `${code}`], ['grpc-message', message], ...trailers];
}
