import { backoffMs } from '../../shared/async/backoff.ts';
import { messageOf } from '../../shared/errors.ts';
import { type HostPort, parseHostPort } from '../../shared/net/host-port.ts';
import type { Member } from '../gossip/core/output.ts';
import { formatIp } from '../gossip/transport/ip-address.ts';
import { serverOf } from '../raft/membership/configuration.ts';
import type { RaftStatus } from '../raft/status.ts';
import type { Peer } from '../replica/transport/dial-peer.ts';
import type { RaftTransport } from '../replica/transport/raft-transport.ts';
import { Interval } from '../runtime/interval.ts';
import type { Logger } from '../runtime/logger.ts';

const limits = {
  /**
   * Interval between checks for servers to reconnect to. Longer than the poll interval in reconciler.ts, so that the
   * reconciler updates this node's gossip tags before a reconnect exposes them to other nodes.
   */
  pollMs: 500,
  /** Back off, because a firewall may block a server's gossip port indefinitely. */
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
  /** Time since the last Raft contact. */
  readonly silentMs: number | undefined;
}

/**
 * Reconnects gossip to servers that are reachable over Raft but not alive in the pool. Gossip itself retries failed
 * members only every 30 s, and unknown ones never. A node that lost its disk has no pool state, and cannot vote until
 * gossip delivers its join request to the leader.
 * @returns a function that stops polling.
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
      // Reconnect only if the server has had Raft contact since it went missing from gossip. Earlier contact proves
      // nothing, because the server may have just stopped.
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
 * Returns the servers with which to re-establish gossip. A leader picks followers that gossip reports as failed, and
 * voters that are missing from gossip. A follower picks the leader if gossip reports it as failed, or if any server is
 * missing. Members that left gracefully are skipped.
 *
 * The leader skips missing non-voters, which connect on their own. A manually added non-voter must first drop its
 * `join` tag (own-tags.ts), or entering the gossip pool would get it promoted to voter.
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
  // Also reconnect to the leader if any Raft server is missing from this node's gossip member list. Gossip only
  // broadcasts changes, so this node may have discovered the leader without learning of the other servers.
  const lacksServer = mayEnter && configuration.servers.some(({ id }) => !statuses.has(id));
  return lacksServer || statuses.get(leader.id) === 'failed'
    ? [{ ...leader, silentMs: leaderContactMs }]
    : [];
}

/**
 * Re-establishes gossip with a peer. Go mökv nodes don't report their gossip address, so the last known
 * address is used for them.
 */
async function reconnect(peer: Peer, options: ReconnectOptions): Promise<void> {
  const { raft, transport, pool } = options;
  const { gossipAddress = '' } = await transport.probe(peer, raft().term);
  const known = pool.members().find(({ name }) => name === peer.id);
  const address =
    parseHostPort(gossipAddress) ?? (known && { host: formatIp(known.address), port: known.port });
  if (address !== undefined) await pool.reconnect(address);
}
