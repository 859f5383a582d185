import type { mokv } from '../../../api/gen/messages.js';
import type { ClusterClient } from '../../../client/administration/cluster-client.ts';
import type { CallLimits } from '../../../client/connection/call-limits.ts';
import { MokvError } from '../../../shared/errors.ts';
import { parseEndpoint } from '../../../shared/net/host-port.ts';
import { escapeLine } from '../../../terminal/escape-control.ts';
import { folderLabel } from '../../../terminal/folder-label.ts';
import { withDeadline } from '../../framework/arguments/connection-options.ts';
import type { Session } from '../session/session.ts';

const limits = { pollMs: 2000, statusMs: 1500, endpointMs: 600 } as const;

/** The connection state shown in the prompt. */
export type ConnectionStatus =
  | { readonly type: 'unknown' }
  | {
      readonly type: 'connected';
      readonly node: string;
      readonly role: NodeRole;
      readonly leaderId: string;
    }
  | { readonly type: 'lost' };

type NodeRole = 'leader' | 'follower' | 'candidate' | 'non-voter';

export interface PromptState {
  /** The name of the current context, if any. */
  readonly context: string | undefined;
  readonly production: boolean;
  readonly readOnly: boolean;
  readonly isInTransaction: boolean;
  readonly link: ConnectionStatus;
  /** The current folder; empty or absent at the root. */
  readonly folder?: string;
}

/** Derives the connection state from a server's status response. */
export function toConnectionStatus(status: mokv.v1.StatusResponse): ConnectionStatus {
  const { nodeId, leaderId, servers, role } = status;
  const isVoter = servers.find(({ id }) => id === nodeId)?.voter ?? false;
  return {
    type: 'connected',
    node: nodeId,
    role: isVoter ? parseRole(role) : 'non-voter',
    leaderId,
  };
}

function parseRole(role: string): NodeRole {
  return role === 'leader' || role === 'candidate' ? role : 'follower';
}

/**
 * Formats a prompt such as "prod n1* RO config/> ": the context, the connected node (starred if it is the leader), the
 * access mode, and the current folder.
 */
export function formatPrompt(state: PromptState): string {
  const { context, production, readOnly, isInTransaction, link, folder } = state;
  const access = readOnly ? ['RO'] : production ? ['RW'] : [];
  const transaction = isInTransaction ? ['(TXN)'] : [];
  const place = folder ? [folderLabel(folder)] : [];
  return `${[...(context === undefined ? [] : [context]), ...statusLabels(link), ...access, ...transaction, ...place].join(' ')}> `;
}

function statusLabels(link: ConnectionStatus): string[] {
  switch (link.type) {
    case 'unknown':
      return ['mokv'];
    case 'lost':
      return ['(no connection)'];
    case 'connected': {
      const { node, role, leaderId } = link;
      const isPlain = role === 'leader' || role === 'follower';
      return [
        `${escapeLine(node)}${role === 'leader' ? '*' : ''}`,
        ...(isPlain ? [] : [`(${role})`]),
        ...(leaderId === '' ? ['(no leader)'] : []),
      ];
    }
  }
}

type WatchedSession = Pick<Session, 'context' | 'connection'>;

/** Polls the server for its node name and current leader. */
export class ConnectionMonitor {
  readonly #session: WatchedSession;
  readonly #onChange: (now: ConnectionStatus, before: ConnectionStatus) => void;
  readonly #timer: NodeJS.Timeout;
  readonly #closed = new AbortController();
  #link: ConnectionStatus = { type: 'unknown' };
  /** Index of the endpoint that last responded. */
  #endpoint = 0;
  #isPolling = false;
  #failure: MokvError | undefined;
  /**
   * The connection whose status request was denied, if any. It is not polled again, because each denial creates an
   * audit record and a cluster event.
   */
  #denied: Session['connection'] | undefined;

  constructor(
    session: WatchedSession,
    onChange: (now: ConnectionStatus, before: ConnectionStatus) => void,
  ) {
    this.#session = session;
    this.#onChange = onChange;
    this.#timer = setInterval(() => void this.refresh(), limits.pollMs);
  }

  get link(): ConnectionStatus {
    return this.#link;
  }

  /** Why the last request failed. */
  get failure(): MokvError | undefined {
    return this.#failure;
  }

  /** Polls once. Resolves when the server responds or the request times out. */
  async refresh(): Promise<void> {
    if (this.#isPolling || this.#denied === this.#session.connection) return;
    this.#isPolling = true;
    const link = await this.#request();
    this.#isPolling = false;
    const before = this.#link;
    this.#link = link;
    if (this.#closed.signal.aborted) return;
    if (JSON.stringify(link) !== JSON.stringify(before)) this.#onChange(link, before);
  }

  close(): void {
    clearInterval(this.#timer);
    this.#closed.abort();
  }

  async #request(): Promise<ConnectionStatus> {
    const { connection } = this.#session;
    const options = { timeout: limits.statusMs };
    const run = { ...this.#session.context, signal: this.#closed.signal, options };
    try {
      const status = await withDeadline(run, (client, call) =>
        this.#fetchStatus(client.cluster, call),
      );
      return toConnectionStatus(status);
    } catch (error) {
      if (!(error instanceof MokvError)) throw error;
      this.#failure = error;
      if (error.code === 'PERMISSION_DENIED') this.#denied = connection;
      const isStatusRejected = error.code === 'PERMISSION_DENIED' || error.code === 'UNIMPLEMENTED';
      return { type: isStatusRejected ? 'unknown' : 'lost' };
    }
  }

  /**
   * Tries the endpoint that last responded, then the other endpoints, then any server known to the client. Prefers one
   * that has a leader.
   */
  async #fetchStatus(cluster: ClusterClient, call: CallLimits): Promise<mokv.v1.StatusResponse> {
    const endpoints = this.#session.connection.endpoints.value.map(parseEndpoint);
    for (let attempt = 0; attempt < endpoints.length; attempt += 1) {
      const at = endpoints[this.#endpoint % endpoints.length];
      const perfDeadline = Math.min(call.perfDeadline, performance.now() + limits.endpointMs);
      try {
        const status = await cluster.status({ ...call, perfDeadline, at });
        if (status.leaderId !== '' || endpoints.length === 1) return status;
        break;
      } catch (error) {
        if (!(error instanceof MokvError) || error.code === 'PERMISSION_DENIED') throw error;
        this.#endpoint += 1;
      }
    }
    return cluster.status(call);
  }
}
