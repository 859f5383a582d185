import { once } from 'node:events';
import type { Socket } from 'node:net';
import type { SecureContext } from 'node:tls';
import { CallCredentials, ChannelCredentials, type experimental } from '@grpc/grpc-js';
import { connectTls, sniOptions } from '../../shared/net/tls-client.ts';

/**
 * Channel credentials that expose what grpc-js hides: the number of bytes received and the cause of a TLS failure. They
 * also omit SNI for IP addresses, which would trigger a Node.js warning (RFC 6066 §3).
 */
export class EtcdCredentials extends ChannelCredentials {
  tlsError: Error | undefined;
  readonly #host: string;
  readonly #secureContext: SecureContext | undefined;
  #socket: Socket | undefined;

  /** Without `secureContext`, the connection is plaintext. */
  constructor(host: string, secureContext: SecureContext | undefined) {
    super();
    this.#host = host;
    this.#secureContext = secureContext;
  }

  get bytesRead(): number {
    return this.#socket?.bytesRead ?? 0;
  }

  override _isSecure(): boolean {
    return this.#secureContext !== undefined;
  }

  override _equals(other: ChannelCredentials): boolean {
    return other === this;
  }

  override _createSecureConnector(): experimental.SecureConnector {
    return {
      connect: async (socket) => ({ socket: await this.#secure(socket), secure: this._isSecure() }),
      waitForReady: async () => undefined,
      getCallCredentials: () => CallCredentials.createEmpty(),
      destroy: () => this.#socket?.destroy(),
    };
  }

  async #secure(socket: Socket): Promise<Socket> {
    this.#socket = socket;
    const [host, secureContext] = [this.#host, this.#secureContext];
    if (secureContext === undefined) return socket;
    const server = { socket, host, ...sniOptions(host) };
    const secured = connectTls({ ...server, secureContext, ALPNProtocols: ['h2'] });
    secured.on('error', (error: Error) => {
      this.tlsError = error;
    });
    await once(secured, 'secureConnect');
    return secured;
  }
}
