import type { Socket } from 'node:net';
import { serialQueue } from '../../../shared/async/serial-queue.ts';
import { MokvError } from '../../../shared/errors.ts';
import type { AckResp, Endpoint, Ping, PushPull, User } from '../core/messages.ts';
import { type Contact, contactOf } from './contact.ts';
import { parseIp } from './ip-address.ts';
import type { Keyring } from './keyring.ts';
import { receiveFrame } from './stream-framer.ts';
import { decodeStream, encodeStream, type StreamMessage } from './stream-message.ts';

export const limits = {
  /** Maximum concurrent incoming TCP streams (serf-wire §3.2). */
  streamsMax: 128,
  /** Maximum concurrent streams per remote IP address. High enough for several nodes to share one address. */
  streamsPerAddressMax: 32,
  /** Maximum bytes buffered for incomplete messages across all streams. */
  bufferedBytesMax: 64 * 1024 * 1024,
} as const;

/** Handles requests received on streams. */
export interface StreamReceiver {
  /** Merges the peer's state and returns this node's state from before the merge. */
  pushPullReceived(request: PushPull): PushPull;
  /** Returns undefined when the ping is for another node. */
  pingReceived(ping: Ping): AckResp | undefined;
  userReceived(user: User, from: Endpoint): void;
  contacted(contact: Contact): void;
}

export interface StreamServerOptions {
  readonly keyring: Keyring | undefined;
  /** Timeout for the whole exchange, from accepting the connection to the last byte of the response. */
  readonly timeoutMs: number;
  readonly receiver: StreamReceiver;
  onRefused(remote: string, reason: string): void;
  onBroken(remote: string, reason: string): void;
}

/** Serves one exchange on each accepted connection (serf-wire §3.2). */
export class StreamServer {
  readonly #options: StreamServerOptions;
  /** Open streams and their remote addresses. */
  readonly #open = new Map<Socket, string>();
  readonly #buffered = new Map<Socket, number>();
  /** Messages are decoded one at a time because they can be large. */
  readonly #runSerially = serialQueue();

  constructor(options: StreamServerOptions) {
    this.#options = options;
  }

  get openStreams(): number {
    return this.#open.size;
  }

  accept(socket: Socket): void {
    const address = `${socket.remoteAddress}`;
    const remote = `${address}:${socket.remotePort}`;
    const refusal = this.#overloadReason(address);
    if (refusal !== undefined) {
      socket.on('error', () => undefined).destroy();
      this.#options.onRefused(remote, refusal);
      return;
    }
    this.#open.set(socket, address);
    const deadline = setTimeout(
      () => socket.destroy(new Error('the exchange timed out')),
      this.#options.timeoutMs,
    );
    socket.once('close', () => {
      clearTimeout(deadline);
      this.#open.delete(socket);
      this.#buffered.delete(socket);
    });
    void this.#serve(socket, remote);
  }

  close(): void {
    for (const socket of this.#open.keys()) socket.destroy();
  }

  #overloadReason(address: string): string | undefined {
    const addresses = [...this.#open.values()];
    if (addresses.length >= limits.streamsMax) return 'too many streams';
    const own = addresses.filter((other) => other === address).length;
    return own < limits.streamsPerAddressMax ? undefined : 'too many streams from one address';
  }

  async #serve(socket: Socket, remote: string): Promise<void> {
    const contact = contactOf(socket);
    try {
      const message = await this.#receive(socket);
      this.#options.receiver.contacted(contact);
      this.#respond(socket, message, remote);
    } catch (error) {
      if (!(error instanceof MokvError)) throw error;
      if (error.code === 'CORRUPT' && socket.writable) this.#respondWithError(socket, error);
      else socket.destroy();
      this.#options.onBroken(remote, error.message);
    }
  }

  async #receive(socket: Socket): Promise<StreamMessage> {
    const { keyring } = this.#options;
    const isEncrypted = keyring !== undefined;
    const frame = await receiveFrame(socket, isEncrypted, (bytes) =>
      this.#trackBufferedBytes(socket, bytes),
    );
    this.#trackBufferedBytes(socket, frame.length);
    return this.#runSerially(() => decodeStream(frame, keyring));
  }

  #trackBufferedBytes(socket: Socket, bytes: number): void {
    this.#buffered.set(socket, bytes);
    let total = 0;
    for (const one of this.#buffered.values()) total += one;
    if (total > limits.bufferedBytesMax) {
      throw new MokvError('RESOURCE_EXHAUSTED', 'too much data buffered across gossip streams');
    }
  }

  #respond(socket: Socket, message: StreamMessage, remote: string): void {
    const { keyring, receiver } = this.#options;
    switch (message.type) {
      case 'pushPull':
        socket.end(encodeStream(receiver.pushPullReceived(message), keyring));
        return;
      case 'ping': {
        const ack = receiver.pingReceived(message);
        if (ack === undefined) socket.destroy();
        else socket.end(encodeStream(ack, keyring));
        return;
      }
      case 'user': {
        const address = parseIp(`${socket.remoteAddress}`);
        const port = socket.remotePort ?? 0;
        if (address !== undefined) receiver.userReceived(message, { address, port });
        socket.end();
        return;
      }
      case 'ackResp':
      case 'errResp':
        socket.destroy();
        this.#options.onBroken(remote, `unexpected ${message.type} at the start of a stream`);
    }
  }

  /** Sends an error response. A peer can decrypt it only if it has this node's primary key. */
  #respondWithError(socket: Socket, { message: error }: MokvError): void {
    socket.end(encodeStream({ type: 'errResp', error }, this.#options.keyring));
  }
}
