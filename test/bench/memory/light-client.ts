import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import {
  type ClientHttp2Session,
  type ClientHttp2Stream,
  connect,
  constants,
  type IncomingHttpHeaders,
} from 'node:http2';
import { join } from 'node:path';
import { createSecureContext, type SecureContext } from 'node:tls';

/** Without a user, the client has no certificate. */
export function tlsOf(home: string, user?: 'root' | 'nobody'): SecureContext {
  const read = (name: string): Buffer => readFileSync(join(home, '.mokv', `${name}.pem`));
  const own = user && { cert: read(`${user}-client`), key: read(`${user}-client-key`) };
  return createSecureContext({ ca: read('ca'), ...own });
}

interface Call {
  readonly stream: ClientHttp2Stream;
  /** Resolves when the call completes: undefined on success, otherwise the gRPC status and message. */
  readonly failure: Promise<string | undefined>;
}

/** One gRPC connection that neither retries nor decodes. Thousands of grpc-js channels would block their process. */
export class LightClient {
  readonly session: ClientHttp2Session;

  constructor(endpoint: string, secureContext: SecureContext, localAddress = '127.0.0.1') {
    const options = { secureContext, localAddress, maxSessionMemory: 100_000 };
    // Connection errors surface as call failures.
    this.session = connect(`https://${endpoint}`, options).on('error', () => {});
  }

  /** Waits for the server's settings. Calls started earlier could exceed its stream limit. */
  async connected(): Promise<this> {
    await once(this.session, 'remoteSettings');
    return this;
  }

  /** Starts a call without sending its request. */
  open(path: string): Call {
    const headers = { ':method': 'POST', ':path': path, 'content-type': 'application/grpc' };
    const stream = this.session.request({ ...headers, te: 'trailers' });
    let failure: string | undefined = 'closed without a status';
    const onStatus = ({ 'grpc-status': code, 'grpc-message': text }: IncomingHttpHeaders): void => {
      if (code === undefined) return;
      failure = code === '0' ? undefined : `status ${code}, ${decodeURIComponent(`${text}`)}`;
    };
    stream.on('response', onStatus).on('trailers', onStatus);
    stream.on('error', () => {});
    const closed = new Promise<void>((resolve) => stream.once('close', resolve));
    return { stream, failure: closed.then(() => failure) };
  }

  /** Sends one message, whose pieces other calls may share. Nothing is read until the caller reads the stream. */
  send(path: string, ...pieces: readonly Uint8Array[]): Call {
    const call = this.open(path);
    call.stream.write(messageHeader(pieces.reduce((sum, { length }) => sum + length, 0)));
    for (const piece of pieces) call.stream.write(piece);
    call.stream.end();
    return call;
  }

  /** Discards the response. */
  unary(path: string, ...pieces: readonly Uint8Array[]): Promise<string | undefined> {
    const { stream, failure } = this.send(path, ...pieces);
    stream.resume();
    return failure;
  }

  close(): void {
    this.session.destroy(undefined, constants.NGHTTP2_CANCEL);
  }
}

export function messageHeader(bytes: number): Buffer {
  const header = Buffer.alloc(5);
  header.writeUInt32BE(bytes, 1);
  return header;
}
