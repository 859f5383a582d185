import type { Duplex } from 'node:stream';

const retired = Symbol('retired');

/** Signals the connection's owner to drain it: finish in-flight work and start nothing new. */
export function retireConnection(socket: Duplex, reason: string): void {
  socket.emit(retired, reason);
}

export function onRetired(socket: Duplex, retire: (reason: string) => void): void {
  socket.once(retired, retire);
}
