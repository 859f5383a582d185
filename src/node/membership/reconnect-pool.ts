import { backoffMs } from '../../shared/async/backoff.ts';
import { messageOf } from '../../shared/errors.ts';
import { type HostPort, parseHostPort } from '../../shared/net/host-port.ts';
import type { Member } from '../gossip/core/output.ts';
import { ipOf } from '../gossip/transport/ip-address.ts';
import { serverOf } from '../raft/membership/configuration.ts';
import type { RaftStatus } from '../raft/status.ts';
import { Interval } from '../runtime/interval.ts';
import type { Logger } from '../runtime/logger.ts';
import type { Peer } from '../transport/dial-peer.ts';
import type { RaftTransport } from '../transport/raft-transport.ts';

const limits = {
  /** Longer than the poll of the reconciler, so that the tags of this node are up to date when others learn them. */
  pollMs: 500,
  /** A server behind a firewall stays absent. */
  retry: { initialMs: 2000, maxMs: 30_000 },
} as const;

export interface ReconnectOptions {
  readonly id: string;
  readonly raft: () => RaftStatus;
  readonly transport: Pick<RaftTransport, 'probe'>;
  readonly pool: {
    members(): readonly Member[];
    reconnect(address: HostPort): Promise<void>;
  };
  readonly log: Logger;
}

interface Contact extends Peer {
  /** The time since Raft last heard from it. */
  readonly silentMs: number | undefined;
}

/**
 * Reconnects to servers that Raft hears and that are not alive in the gossip pool. Gossip alone looks for a failed
 * member only every 30 s, and never for an unknown one. But a node that lost its disk has forgotten the pool, and does
 * not vote until the pool has carried its request to the leader. @returns a function that ends this.
 */
export function reconnectPool(options: ReconnectOptions): () => void {
  const absent = new Map<string, { readonly tryAt: number; readonly retries: number }>();
  const timer = new Interval(() => {
    const now = performance.now();
    const contacts = contactsToReconnect(options);
    for (const id of absent.keys()) {
      if (!contacts.some((contact) => contact.id === id)) absent.delete(id);
    }
    for (const { id, address, silentMs = Number.POSITIVE_INFINITY } of contacts) {
      const { tryAt, retries } = absent.get(id) ?? { tryAt: now, retries: 0 };
      // A server that has just stopped was also heard a moment ago, but not since it is absent.
      if (now - silentMs <= tryAt) {
        absent.set(id, { tryAt, retries });
        continue;
      }
      absent.set(id, { tryAt: now + backoffMs(limits.retry, retries), retries: retries + 1 });
      reconnect({ id, address }, options).catch((error: unknown) => {
        options.log.debug({ member: id, reason: messageOf(error) }, 'no gossip address was found');
      });
    }
  }, limits.pollMs);
  return () => timer.close();
}

/**
 * The followers of a leader that have failed in its pool, or are unknown to it. For a follower, the leader if that
 * has failed or if any server is unknown. A member that has left meant it.
 *
 * A blank node asks in its tags to become a voter. If an operator has added it as a non-voter, it must not enter the
 * pool before it has taken that back (reconciler.ts). Only the node itself knows when that is.
 */
function contactsToReconnect({ id: self, raft, pool }: ReconnectOptions): Contact[] {
  const { role, leader, leaderContactMs, peers, configuration, isBlank } = raft();
  const statuses = new Map(pool.members().map(({ name, status }) => [name, status]));
  if (role === 'leader') {
    return peers.flatMap(({ id, lastContactMs }) => {
      const server = serverOf(configuration, id);
      const isUnknownVoter = server?.suffrage === 'voter' && !statuses.has(id);
      const isAbsent = isUnknownVoter || statuses.get(id) === 'failed';
      return server !== undefined && isAbsent ? [{ ...server, silentMs: lastContactMs }] : [];
    });
  }
  const suffrage = serverOf(configuration, self)?.suffrage;
  const mayEnter = suffrage === 'voter' || (suffrage !== undefined && !isBlank);
  if (leader === undefined) return [];
  // Gossip brings news alone, so a node can have learned of its leader and not of the others.
  const lacksServer = mayEnter && configuration.servers.some(({ id }) => !statuses.has(id));
  return lacksServer || statuses.get(leader.id) === 'failed'
    ? [{ ...leader, silentMs: leaderContactMs }]
    : [];
}

/** Releases up to 0.2.0 do not tell where they gossip, and are tried where the pool last saw them. */
async function reconnect(peer: Peer, options: ReconnectOptions): Promise<void> {
  const { raft, transport, pool } = options;
  const { gossipAddress = '' } = await transport.probe(peer, raft().term);
  const known = pool.members().find(({ name }) => name === peer.id);
  const address =
    parseHostPort(gossipAddress) ?? (known && { host: ipOf(known.address), port: known.port });
  if (address !== undefined) await pool.reconnect(address);
}
