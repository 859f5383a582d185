import { clusterHeader } from '../../../api/cluster-header.ts';
import type { CallStatus } from '../../../api/status-of-error.ts';
import { encodeHeaderBlock } from '../../http2/hpack-encoder.ts';
import type { ServerStream } from '../../http2/server-stream.ts';
import { acceptedEncodings } from './message-frames.ts';
import type { RequestReader } from './request-reader.ts';

/** Carries one call, as gRPC or as JSON (gateway/). On this side, messages are always in the frames of gRPC. */
export interface CallStream {
  /** Whether the call has ended, or its caller has left. */
  readonly isOver: boolean;
  /** How much of the responses was handed to the socket. It also grows in the middle of a large one. */
  readonly sentBytes: number;
  /** How many times its size a response takes until it is read, if it is not sent as it is. */
  readonly responseCopies?: number;
  /** Hands the requests to the reader, none of them before this returns. */
  readBy(reader: RequestReader): void;
  /** The reader has room for this many more bytes, which may have arrived or not. */
  read(bytes: number): void;
  /** Calls the listener when nothing of the call is left in the connection, at once if that is so. There is only one. */
  onClosed(listener: () => void): void;
  /** Must be called before anything is sent. */
  sendClusterId?(id: string): void;
  /** Sends the headers, unless they were sent or depend on the first message. */
  sendHead?(): void;
  /** @param sent is called when the frames were handed to the socket, or never will be */
  sendFrames(frames: Buffer, sent: (() => void) | undefined): void;
  /** Undefined stands for success. */
  sendEnd(failure: CallStatus | undefined): void;
  /** Ends the call without a status, which would have to wait for the responses. Those are dropped. */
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
const succeededAtOnce = encodeHeaderBlock([...responseFields, ...succeededFields]);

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

  readBy(reader: RequestReader): void {
    this.#stream.reader = reader;
  }

  read(bytes: number): void {
    this.#stream.read(bytes);
  }

  onClosed(listener: () => void): void {
    this.#stream.onClosed(listener);
  }

  sendClusterId(id: string): void {
    this.#fields = [...responseFields, [clusterHeader.name, id]];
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
      this.#stream.sendEnd(this.#hasHead ? succeeded : succeededAtOnce);
      return;
    }
    const head = this.#hasHead ? [] : this.#fields;
    this.#stream.sendEnd(encodeHeaderBlock([...head, ...trailersOf(failure)]));
  }
}

function trailersOf({ code, details, trailers = [] }: CallStatus): Field[] {
  const message = encodeURI(details.toWellFormed());
  return [['grpc-status', `${code}`], ['grpc-message', message], ...trailers];
}
