import { once } from 'node:events';
import type { Duplex } from 'node:stream';
import { LinkedAbortController, race } from '../../../shared/async/abort.ts';
import { MokvError } from '../../../shared/errors.ts';
import type { SnapshotMeta } from '../../raft/entry.ts';
import type { InstallSnapshot, RaftRequest } from '../../raft/messages.ts';
import { encodeRequest } from './request-codec.ts';
import { type DecodedResponse, decodeResponse } from './response-codec.ts';
import { ResponseParser } from './rpc-parser.ts';

const limits = {
  /** The transfer timeout scales with the snapshot size: one RPC timeout per this many bytes, as in hashicorp/raft. */
  bytesPerTimeout: 256 * 1024,
  /**
   * Minimum timeout for a transfer. It is generous because the peer responds only after it has stored and restored the
   * whole snapshot.
   */
  timeoutMsMin: 30_000,
} as const;

/** An open snapshot file. Its chunks are read only as fast as the peer accepts them. */
export interface OutgoingSnapshot {
  readonly sizeBytes: number;
  readonly chunks: AsyncIterable<Uint8Array>;
}

export interface SnapshotTransfer {
  dial(signal: AbortSignal): Promise<Duplex>;
  openSnapshot(meta: SnapshotMeta): Promise<OutgoingSnapshot>;
  readonly rpcTimeoutMs: number;
  /** Aborts the transfer. */
  readonly signal: AbortSignal;
}

/**
 * Sends an InstallSnapshot request and the file on a dedicated connection, and waits for the response (raft-wire §1).
 * Rejects if the connection breaks, the file has the wrong length, or the transfer times out.
 */
export async function sendSnapshot(
  request: InstallSnapshot,
  transfer: SnapshotTransfer,
): Promise<DecodedResponse> {
  const { signal, rpcTimeoutMs } = transfer;
  using dialing = new LinkedAbortController(signal, AbortSignal.timeout(rpcTimeoutMs));
  const socket = await transfer.dial(dialing.signal);
  try {
    const snapshot = await transfer.openSnapshot(request.snapshot);
    const timeoutMs = snapshotTimeoutMs(snapshot.sizeBytes, rpcTimeoutMs);
    // Stays linked after the response, so that closing the socket stops `writeFile`.
    const sending = new LinkedAbortController(
      signal,
      AbortSignal.timeout(timeoutMs),
      closeSignal(socket),
    );
    const response = readResponse(socket, request);
    const file = writeFile(socket, encodeRequest(request, snapshot.sizeBytes), {
      ...snapshot,
      signal: sending.signal,
    });
    // If the peer responds before the whole file is sent, it has rejected the snapshot, so stop sending.
    const decoded = await race(
      response,
      file.then(() => response),
      sending.signal,
    );
    if (decoded === undefined) throw sending.signal.reason;
    return decoded;
  } finally {
    socket.destroy();
  }
}

/** Returns the timeout for a snapshot, including its restore on the other node. */
function snapshotTimeoutMs(sizeBytes: number, rpcTimeoutMs: number): number {
  const portions = Math.ceil(sizeBytes / limits.bytesPerTimeout);
  return Math.max(limits.timeoutMsMin, rpcTimeoutMs * portions);
}

function closeSignal(socket: Duplex): AbortSignal {
  const closed = new AbortController();
  const abort = () => closed.abort(new MokvError('UNAVAILABLE', 'the connection was lost'));
  if (socket.destroyed) abort();
  else socket.once('close', abort);
  return closed.signal;
}

async function writeFile(
  socket: Duplex,
  header: Buffer,
  { sizeBytes, chunks, signal }: OutgoingSnapshot & { readonly signal: AbortSignal },
): Promise<void> {
  socket.write(header);
  let left = sizeBytes;
  for await (const chunk of chunks) {
    signal.throwIfAborted();
    left -= chunk.length;
    if (left < 0) break;
    if (!socket.write(chunk)) await once(socket, 'drain', { signal });
  }
  // The size must be exact: the peer would see a short file as a broken stream, and would parse extra bytes as a
  // request.
  if (left !== 0)
    throw new MokvError('CORRUPT', `snapshot size mismatch: expected ${sizeBytes} bytes`);
}

/** Reads the response on a connection that carries one request. Never settles if the connection closes first. */
export function readResponse(socket: Duplex, request: RaftRequest): Promise<DecodedResponse> {
  const parser = new ResponseParser();
  return new Promise((resolve, reject) => {
    socket.on('data', (chunk: Buffer) => {
      try {
        parser.push(chunk);
        const frame = parser.next();
        if (frame !== undefined) resolve(decodeResponse(frame, request));
      } catch (error) {
        reject(error);
      }
    });
    socket.on('end', () => socket.destroy());
  });
}

/** Reads at most `count` bytes, or undefined when the peer has closed its side. */
type ReadBody = (count: number) => Promise<Uint8Array | undefined>;

/**
 * Streams an incoming snapshot with backpressure. It can be iterated only once. Call `drain` afterward to discard
 * unread bytes, because the next request follows on the same connection (raft-wire §8.3).
 */
export class SnapshotBody implements AsyncIterable<Uint8Array> {
  readonly #read: ReadBody;
  #left: number;
  /** The first error. Every later read throws it again. */
  #failure: unknown;

  constructor(read: ReadBody, sizeBytes: number) {
    this.#read = read;
    this.#left = sizeBytes;
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<Uint8Array, void> {
    while (this.#left > 0) yield await this.#next();
  }

  async drain(): Promise<void> {
    while (this.#left > 0) await this.#next();
  }

  async #next(): Promise<Uint8Array> {
    if (this.#failure !== undefined) throw this.#failure;
    try {
      const chunk = await this.#read(this.#left);
      if (chunk === undefined)
        throw new MokvError('UNAVAILABLE', 'the snapshot transfer was interrupted');
      this.#left -= chunk.length;
      return chunk;
    } catch (error) {
      this.#failure = error;
      throw error;
    }
  }
}
