import type { Socket } from 'node:net';
import type { ServerId } from '../../raft/membership/configuration.ts';
import { callsProtocol, mokvProtocol } from './transport-security.ts';

/**
 * Identifies mokv nodes to each other without TLS. (With TLS, they use ALPN and certificates.) The dialer sends this
 * string, and the listener echoes it, followed by a one-byte length and its node ID. A Go mökv node treats the first
 * byte as an unknown request and closes the connection. The node ID guards against misconfiguration, not attackers.
 */
const raftPreamble = Buffer.from(mokvProtocol, 'latin1');

/** The greeting for call-forwarding connections. Go mökv nodes respond by closing the connection. */
const callsPreamble = Buffer.from(callsProtocol, 'latin1');

/** The first byte of a TLS client hello. */
const tlsFirstByte = 0x16;

/**
 * Sends the greeting and returns the peer's ID. Returns undefined if the peer does not recognize the greeting, that is,
 * it closes the connection or sends something else.
 */
export async function sendHandshake(
  socket: Socket,
  purpose: 'raft' | 'calls',
): Promise<ServerId | undefined> {
  const sent = purpose === 'raft' ? raftPreamble : callsPreamble;
  socket.write(sent);
  const reply = await readBytes(socket, sent.length + 1);
  const idBytes = reply[sent.length];
  if (idBytes === undefined || !reply.subarray(0, sent.length).equals(sent)) return undefined;
  const id = await readBytes(socket, idBytes);
  return id.length < idBytes ? undefined : id.toString();
}

/** The kind of data that a dialing peer sends first. For `request`, the bytes are left unread. */
export type Preamble = 'greeting' | 'callsGreeting' | 'request' | 'tls' | 'nothing';

/** Classifies the peer's first bytes, and replies to a greeting with this node's ID. */
export async function acceptHandshake(socket: Socket, id: ServerId): Promise<Preamble> {
  const first = await readBytes(socket, 1);
  if (first.length === 0) return 'nothing';
  if (first[0] === tlsFirstByte) return 'tls';
  if (first[0] !== raftPreamble[0]) {
    socket.unshift(first);
    return 'request';
  }
  const received = Buffer.concat([first, await readBytes(socket, raftPreamble.length - 1)]);
  const isForCalls = received.equals(callsPreamble);
  if (!isForCalls && !received.equals(raftPreamble)) return 'nothing';
  const idBytes = Buffer.from(id);
  socket.write(Buffer.concat([received, Buffer.of(idBytes.length), idBytes]));
  return isForCalls ? 'callsGreeting' : 'greeting';
}

/** Reads the next `count` bytes, or returns an empty buffer if the connection closes first. */
function readBytes(socket: Socket, count: number): Promise<Buffer> {
  return new Promise((resolve) => {
    const finish = (bytes: Buffer): void => {
      socket.off('readable', read);
      socket.off('close', closed);
      resolve(bytes);
    };
    const read = (): void => {
      const bytes: Buffer | null = socket.read(count);
      if (bytes !== null) finish(bytes);
      else if (socket.readableEnded) closed();
    };
    const closed = (): void => finish(Buffer.alloc(0));
    socket.on('readable', read);
    socket.once('close', closed);
    if (socket.destroyed) closed();
    else read();
  });
}
