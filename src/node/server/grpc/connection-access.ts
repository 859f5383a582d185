import type { Socket } from 'node:net';
import { retireConnection } from '../../runtime/retired-connection.ts';
import type { AuthContext } from '../access/authentication.ts';
import type { ConnectionUsers } from '../access/users/connection-users.ts';
import type { AccessChecks, Connection, TransportCall } from './transport-call.ts';
import { type ProtocolSocket, UnauthenticatedConnection } from './unauthenticated-connection.ts';
import type { UnauthenticatedConnections } from './unauthenticated-connections.ts';

const limits = {
  /** Grace period for in-flight calls after their credential becomes invalid. */
  graceMs: 2000,
} as const;

/** The pseudo-user charged for the memory of unauthenticated connections. Not a valid user name. */
export const noUser = '';

/**
 * Enforces credentials on one TLS connection and its calls. A proxy may multiplex many users over one connection, so an
 * expired or revoked token cancels only the calls that presented it.
 */
export class ConnectionAccess implements AccessChecks {
  readonly #connection: Connection;
  readonly #users: ConnectionUsers;
  readonly #socket: Socket;
  readonly #protocol: ProtocolSocket;
  readonly #all: UnauthenticatedConnections;
  #isRetired = false;

  constructor(
    connection: Connection,
    users: ConnectionUsers,
    { socket, protocol }: { readonly socket: Socket; readonly protocol: ProtocolSocket },
    all: UnauthenticatedConnections,
  ) {
    this.#connection = connection;
    this.#users = users;
    this.#socket = socket;
    this.#protocol = protocol;
    this.#all = all;
    if (!users.isAuthenticated) this.#restrict();
  }

  authenticate(token: string | undefined): AuthContext {
    const connection = this.#connection;
    const auth = this.#users.authenticate(token);
    if (connection.unauthenticated !== undefined && auth.token !== undefined) {
      connection.unauthenticated.release();
      connection.unauthenticated = undefined;
      this.#moveMemoryTo(auth.token.user);
    }
    return auth;
  }

  trackLogin(login: Promise<string | undefined>): void {
    const { unauthenticated } = this.#connection;
    if (unauthenticated === undefined) return;
    unauthenticated.loginStarted();
    login.then(
      (token) => {
        if (token === undefined) unauthenticated.loginFailed('wrong password');
        // Verify the new token, because a password change during the login would have invalidated it.
        else if (this.#socket.destroyed || this.authenticate(token).token === undefined)
          unauthenticated.loginFailed('unavailable');
      },
      () => unauthenticated.loginFailed('unavailable'),
    );
  }

  poll(nowMs: number): void {
    const { unauthenticated, tokenCalls } = this.#connection;
    unauthenticated?.poll(nowMs);
    if (this.#isRetired || this.#socket.destroyed) return;
    if (unauthenticated !== undefined || this.#users.isAuthenticated) this.#checkCredentials();
    else if (!tokenCalls?.size) {
      this.#moveMemoryTo(noUser);
      this.#restrict();
    }
  }

  #checkCredentials(): void {
    const reason = this.#users.reasonToClose();
    if (reason !== undefined) {
      this.#isRetired = true;
      retireConnection(this.#socket, reason);
      destroyAfter(this.#socket, limits.graceMs);
      return;
    }
    const reasons = this.#users.takeInvalidTokens();
    if (reasons === undefined) return;
    for (const call of [...(this.#connection.tokenCalls ?? [])]) {
      const why = reasons.get(call.getAuthContext().token?.hash ?? '');
      if (why !== undefined) this.#cancel(call, `${why}: retry with a valid credential`);
    }
  }

  /**
   * Cancels a call whose token is no longer valid. Uses the retryable status UNAVAILABLE, so that a client that has
   * obtained a new token can resume where it left off.
   */
  #cancel(call: TransportCall, reason: string): void {
    const connection = this.#connection;
    connection.endless.get(call)?.(reason);
    setTimeout(() => {
      if (connection.tokenCalls?.has(call)) call.abort(reason);
    }, limits.graceMs).unref();
  }

  #restrict(): void {
    const connection = this.#connection;
    const limited = new UnauthenticatedConnection(
      this.#all,
      this.#socket,
      this.#protocol,
      connection,
    );
    connection.unauthenticated = limited;
    if (connection.auth.refusal === undefined) this.#all.addEvictable(limited);
  }

  #moveMemoryTo(user: string): void {
    const connection = this.#connection;
    const { node, probe } = connection.memory;
    node.disconnect(connection.memory);
    connection.memory = node.connect(user, probe);
  }
}

export function destroyAfter(socket: Socket, ms: number): void {
  const timer = setTimeout(() => socket.destroy(), ms).unref();
  socket.on('close', () => clearTimeout(timer));
}
