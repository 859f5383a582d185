import type { Duplex } from 'node:stream';

const retired = Symbol('retired');

/** Asks whoever uses a connection to finish what is under way on it, and to begin nothing more there. */
export function retireConnection(socket: Duplex, reason: string): void {
  socket.emit(retired, reason);
}

export function onRetired(socket: Duplex, retire: (reason: string) => void): void {
  socket.once(retired, retire);
}
