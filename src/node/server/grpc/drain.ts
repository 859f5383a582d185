import type { Socket } from 'node:net';
import type { CallServer } from './call-server.ts';

const limits = {
  pollMs: 50,
  /** Minimum traffic that counts as progress during shutdown, so that pings alone do not keep a connection open. */
  progressBytesMin: 1024,
} as const;

/** How long calls may continue after the server has stopped accepting new ones. */
export interface GracePeriod {
  /** A connection is destroyed after this time without progress. */
  readonly idleMs: number;
  /** Whether calls are waiting on the cluster, in which case idle connections are kept open. */
  isBusy?(): boolean;
  /** Whether the grace period has expired. If so, all connections are destroyed, but no sooner than `idleMs`. */
  isExpired?(): boolean;
}

/** Resolves when all connections are closed. */
export async function drain(
  server: Pick<CallServer, 'close'>,
  sockets: ReadonlySet<Socket>,
  { idleMs, isBusy, isExpired }: GracePeriod,
): Promise<void> {
  // This does not use events.once, which rejects if the client resets its connection.
  const closed = [...sockets].map(
    (socket) => new Promise<void>((resolve) => socket.once('close', () => resolve())),
  );
  const startedMs = performance.now();
  const progress = new Map<Socket, { readonly bytes: number; readonly atMs: number }>();
  const destroyIdle = (): void => {
    const nowMs = performance.now();
    const isOver = nowMs - startedMs >= idleMs && isExpired?.();
    const mayBeWaiting = isBusy?.();
    for (const socket of sockets) {
      const bytes = socket.bytesRead + socket.bytesWritten;
      const last = progress.get(socket);
      if (isOver) socket.destroy();
      else if (last === undefined || mayBeWaiting || bytes - last.bytes >= limits.progressBytesMin)
        progress.set(socket, { bytes, atMs: nowMs });
      else if (nowMs - last.atMs >= idleMs) socket.destroy();
    }
  };
  const timer = setInterval(destroyIdle, limits.pollMs);
  server.close();
  await Promise.all(closed);
  clearInterval(timer);
}
