import type { Duplex } from 'node:stream';
import type { CallEnding, ForwardedCall } from '../server/grpc/leader-calls.ts';
import { decodeCall, encodeEnding } from './call-messages.ts';
import { MessageSocket } from './message-socket.ts';

const limits = {
  /** Calls of one connection under way. Above this, no more are read. */
  openMax: 8192,
  /** The largest request of gRPC, and what is sent with it. */
  callBytesMax: 5 * 1024 * 1024,
} as const;

type Execute = (call: ForwardedCall, clusterId: string | undefined) => Promise<CallEnding>;

/** Executes the calls that another node passes on, until the connection closes. */
export function serveCalls(socket: Duplex, execute: Execute): void {
  let open = 0;
  const regulate = (): void => {
    if (open >= limits.openMax || socket.writableNeedDrain) socket.pause();
    else if (socket.isPaused()) socket.resume();
  };
  const messages = new MessageSocket(socket, limits.callBytesMax, (message) => {
    const call = decodeCall(message, () => socket.destroyed);
    open += 1;
    void execute(call, call.clusterId).then((ending) => {
      open -= 1;
      messages.send(encodeEnding(call.id, ending));
      regulate();
    });
    regulate();
  });
  socket.on('drain', regulate);
  socket.on('error', () => {}); // its end shows in 'close'
  socket.on('end', () => socket.destroy());
}
