import type { Duplex } from 'node:stream';
import type { ForwardedCall, LeaderCallResult } from '../grpc/leader-calls.ts';
import { type ConnectionMemory, sizes } from '../memory/call-memory.ts';
import { decodeCall, encodeCallResult, type ReceivedCall } from './call-messages.ts';
import { MessageSocket } from './message-socket.ts';

const limits = {
  /** Maximum in-flight calls per connection. Reading pauses at this limit. */
  openMax: 8192,
  /** The maximum gRPC request size plus forwarding metadata. */
  callBytesMax: 5 * 1024 * 1024,
} as const;

type Execute = (call: ForwardedCall, clusterId: string | undefined) => Promise<LeaderCallResult>;

/** Executes the calls forwarded by a peer until the connection closes. */
export function serveCalls(socket: Duplex, memory: ConnectionMemory, execute: Execute): void {
  // Limit the bytes of in-flight forwarded requests to the combined size of this node's request queues. A peer with the
  // same memory budget cannot exceed this limit, so its small calls are never stuck behind large ones waiting to be
  // read.
  const { requests, smallRequests } = memory.node.queues;
  const openBytesMax = requests.ceilingBytes + smallRequests.ceilingBytes;
  let open = 0;
  let openBytes = 0;
  const applyBackpressure = (): void => {
    const isFull = open >= limits.openMax || openBytes >= openBytesMax;
    if (isFull || socket.writableNeedDrain) socket.pause();
    else if (socket.isPaused()) socket.resume();
  };
  const serve = async (call: ReceivedCall): Promise<void> => {
    const bytes = call.request.length;
    const reservation =
      bytes > sizes.freeBytes ? memory.forRequest(bytes).reserve(bytes) : undefined;
    open += 1;
    openBytes += bytes;
    if (reservation?.granted !== undefined) await reservation.granted;
    respond(encodeCallResult(call.id, await execute(call, call.clusterId)));
    reservation?.[Symbol.dispose]();
    open -= 1;
    openBytes -= bytes;
    applyBackpressure();
  };
  const respond = (message: Uint8Array): void => {
    const bytes = message.length;
    const reservation = bytes > sizes.freeBytes ? memory.forResponse(bytes).take(bytes) : undefined;
    messages.send(message, reservation && (() => reservation[Symbol.dispose]()));
  };
  const messages = new MessageSocket(socket, limits.callBytesMax, (message) => {
    void serve(decodeCall(message, () => socket.destroyed));
    applyBackpressure();
  });
  socket.on('drain', applyBackpressure);
  socket.on('error', () => {}); // errors are handled through the 'close' event
  socket.on('end', () => socket.destroy());
}
