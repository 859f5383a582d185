import { connect } from 'node:net';
import { onAbort } from '../../../shared/async/abort.ts';
import { MokvError } from '../../../shared/errors.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import type { Exchange, ExchangeResponse } from '../core/output.ts';
import { type Contact, contactOf } from './contact.ts';
import { formatIp } from './ip-address.ts';
import type { Keyring } from './keyring.ts';
import { receiveFrame } from './stream-framer.ts';
import { decodeStream, encodeStream, type StreamMessage } from './stream-message.ts';

interface DialOptions {
  readonly keyring: Keyring | undefined;
  /** The local address to bind, or undefined to let the OS choose. */
  readonly localAddress: string | undefined;
  /** Cancels the exchange. */
  readonly signal: AbortSignal;
  readonly onContact?: (contact: Contact) => void;
}

/**
 * Sends one request and reads its response on a new connection (serf-wire §3.2). Rejects with UNAVAILABLE if the peer
 * is unreachable or times out, and with CORRUPT if the response is invalid.
 */
export async function dialExchange(
  exchange: Exchange,
  { keyring, localAddress, signal, onContact }: DialOptions,
): Promise<ExchangeResponse> {
  const { request, timeoutMs, to } = exchange;
  const socket = connect({
    host: formatIp(to.address),
    port: to.port,
    noDelay: true,
    ...(localAddress === undefined ? {} : { localAddress }),
  });
  const stop = (reason: string) => () => socket.destroy(new Error(reason));
  const deadline = setTimeout(stop('the peer did not respond in time'), timeoutMs);
  using _ = onAbort(signal, stop('the node is stopping'));
  // The addresses are unavailable once the peer has closed the connection.
  let contact: Contact | undefined;
  socket.once('connect', () => {
    contact = { ...contactOf(socket), remotePort: to.port };
  });
  try {
    socket.write(encodeStream(request, keyring));
    const isEncrypted = keyring !== undefined;
    const response = await decodeStream(await receiveFrame(socket, isEncrypted), keyring);
    const valid = validateResponse(exchange, response);
    if (contact !== undefined) onContact?.(contact);
    return valid;
  } finally {
    clearTimeout(deadline);
    socket.destroy();
  }
}

function validateResponse(exchange: Exchange, response: StreamMessage): ExchangeResponse {
  if (exchange.type === 'pushPull' && response.type === 'pushPull') return response;
  const isAck = exchange.type === 'tcpPing' && response.type === 'ackResp';
  if (isAck && response.seqNo === exchange.request.seqNo) return response;
  if (response.type === 'errResp') {
    throw new MokvError('UNAVAILABLE', `the peer returned an error: ${quoted(response.error)}`);
  }
  throw new MokvError(
    'CORRUPT',
    `unexpected ${response.type} response to a ${exchange.type} request`,
  );
}
