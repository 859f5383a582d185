import type { Duplex } from 'node:stream';
import { messageOf } from '../../../shared/errors.ts';
import { InvariantViolation } from '../../../shared/invariant.ts';
import { unshared } from '../../../shared/keys/byte-string.ts';
import { FrameReader, framedParts } from '../grpc/message-frames.ts';

/**
 * Sends and receives gRPC-framed messages on a socket. Messages sent in the same event loop tick are batched into one
 * write.
 */
export class MessageSocket {
  readonly #socket: Duplex;
  readonly #frames: FrameReader;
  #isCorked = false;

  /** Closes the socket if `receive` throws. */
  constructor(socket: Duplex, receivedBytesMax: number, receive: (message: Buffer) => void) {
    this.#socket = socket;
    this.#frames = new FrameReader(receivedBytesMax);
    socket.on('data', (chunk: Buffer) => {
      try {
        this.#frames.push(unshared(chunk));
        for (let frame = this.#frames.take(); frame !== undefined; frame = this.#frames.take()) {
          receive(frame.bytes);
        }
      } catch (error) {
        if (error instanceof InvariantViolation) throw error;
        socket.destroy(new Error(`malformed message: ${messageOf(error)}`));
      }
    });
  }

  /** @param sent called once the message has been flushed or dropped */
  send(message: Uint8Array, sent?: () => void): void {
    const socket = this.#socket;
    if (!socket.writable) {
      sent?.();
      return;
    }
    if (!this.#isCorked) {
      this.#isCorked = true;
      socket.cork();
      setImmediate(() => {
        this.#isCorked = false;
        socket.uncork();
      });
    }
    const pieces = framedParts([message]);
    for (const piece of pieces) socket.write(piece, piece === pieces.at(-1) ? sent : undefined);
  }
}
