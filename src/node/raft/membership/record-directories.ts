import { clusterVersions } from '../../../shared/cluster/cluster-identity.ts';
import { isResponsive } from '../freshness.ts';
import type { Progress } from '../progress.ts';
import type { Leadership, RaftState } from '../state.ts';
import { appendConfiguration, mayChangeConfiguration } from './change-configuration.ts';
import type { Server } from './configuration.ts';
import { hasQuorum } from './quorum.ts';

/**
 * Appends the next configuration that is needed to record each member's data directory (directory.ts).
 *
 * A voter that returns with an empty disk takes three entries: it is demoted, its new directory is recorded, and it is
 * promoted once it has caught up. Swapping the ID in one entry would be unsafe, because {n1, new n3} and {n2, old n3}
 * would both be majorities. The configuration holds all the state, so any leader can continue.
 */
export function recordDirectories(state: RaftState, leadership: Leadership): void {
  const { cluster, versionIndex, transfer } = leadership;
  if (cluster === undefined || cluster.version < clusterVersions.directories) return;
  if (transfer !== undefined || state.commitIndex < versionIndex) return;
  const { servers } = state.membership.configuration;
  // A single node keeps its bootstrap configuration, which shows that it has never had other members.
  if (servers.length === 1 || !mayChangeConfiguration(state, leadership)) return;
  for (const server of servers) {
    const next = nextState(state, leadership, server);
    if (next === undefined) continue;
    const changed = servers.map((one) => (one === server ? next : one));
    appendConfiguration(state, leadership, { servers: changed });
    const hadDirectory = server.directoryId !== undefined || server.isReturning;
    if (hadDirectory && next.directoryId !== server.directoryId)
      state.outbox.report({ type: 'peerReplaced', peer: server.id });
    return;
  }
}

/** Returns the server as the next configuration should list it, or undefined if it needs no change now. */
function nextState(state: RaftState, leadership: Leadership, server: Server): Server | undefined {
  const peer = leadership.peers.get(server.id);
  const directoryId = server.id === state.id ? state.directoryId : peer?.directoryId;
  if (directoryId === undefined) return undefined;
  if (directoryId === server.directoryId)
    return server.isReturning && peer && hasCaughtUp(state, peer) ? promoted(server) : undefined;
  if (peer?.isBlank) {
    if (server.suffrage === 'nonvoter') return { ...server, directoryId };
    const demoted = { ...server, suffrage: 'nonvoter', isReturning: true } as const;
    return othersCanCommit(state, leadership, server) ? demoted : undefined;
  }
  // Recording a first ID only narrows what counts, so it is safe for a voter. Wait until the peer has stored the
  // version entry: until then, 0.4 and earlier can open its directory and may drop the ID.
  const isFinal = !peer || (peer.acceptsHeartbeats && peer.matchIndex >= leadership.versionIndex);
  return server.directoryId === undefined && isFinal ? { ...server, directoryId } : undefined;
}

function hasCaughtUp(state: RaftState, peer: Progress): boolean {
  return isResponsive(state, peer) && peer.matchIndex >= state.membership.latest.configurationIndex;
}

function promoted({ isReturning: _, ...server }: Server): Server {
  return { ...server, suffrage: 'voter' };
}

/**
 * Whether the other voters can commit this voter's demotion. An uncommitted demotion would take effect anyway, and the
 * voter could no longer restore the quorum by returning with its old directory.
 */
function othersCanCommit(state: RaftState, { peers }: Leadership, voter: Server): boolean {
  const servers = state.membership.configuration.servers.filter((one) => one !== voter);
  return hasQuorum({ servers }, (id) => {
    const peer = peers.get(id);
    return id === state.id || (peer !== undefined && isResponsive(state, peer));
  });
}
