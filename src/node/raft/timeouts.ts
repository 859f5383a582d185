import { electionTimeouts } from '../../shared/cluster/election-timeout.ts';
import { serverOf } from './membership/configuration.ts';
import type { AppendEntries, RaftResponse } from './messages.ts';
import { withElectionTimeout } from './settings.ts';
import type { Leadership, RaftState } from './state.ts';

// A cluster uses the longest election timeout configured on any member. Each response carries its sender's timeout, and
// each heartbeat carries the longest. Settings differ during a rolling change, and a node whose timeout is too short
// for the network would keep winning elections and stepping down. The shared value is not persisted. Gossip probes and
// bootstrapping start before any Raft contact, so they use the node's own setting.

/** Returns the election timeout to send to peers, or undefined if it does not exceed the default. */
export function advertisedTimeout(electionTimeoutMs: number): number | undefined {
  return electionTimeoutMs > electionTimeouts.defaultMs ? electionTimeoutMs : undefined;
}

/**
 * Handles the election timeout that a peer reports in a response. A candidate adopts a longer timeout immediately.
 * Otherwise, on a slow network, it could win the election and then step down before the first heartbeat response
 * arrives.
 */
export function onReportedTimeout(state: RaftState, response: RaftResponse): void {
  const { role, membership, settings } = state;
  const { from, electionTimeoutMs = 0 } = response;
  if (role.type === 'leader') {
    const peer = role.peers.get(from);
    if (peer !== undefined) peer.electionTimeoutMs = electionTimeoutMs;
  } else if (serverOf(membership.configuration, from) !== undefined) {
    adopt(state, Math.max(settings.electionTimeoutMs, electionTimeoutMs));
  }
}

export function followLeaderTimeout(state: RaftState, heartbeat: AppendEntries): void {
  adopt(state, heartbeat.electionTimeoutMs ?? 0);
}

/**
 * Adopts the longest timeout of any peer. A peer that has not responded to this leader yet is assumed to need the
 * current timeout.
 */
export function adoptLongestTimeout(state: RaftState, { peers }: Leadership): void {
  let longestMs = 0;
  for (const { electionTimeoutMs = state.settings.electionTimeoutMs } of peers.values()) {
    longestMs = Math.max(longestMs, electionTimeoutMs);
  }
  adopt(state, longestMs);
}

function adopt(state: RaftState, othersMs: number): void {
  const { ownSettings, settings } = state;
  const electionTimeoutMs = Math.max(
    ownSettings.electionTimeoutMs,
    Math.min(othersMs, electionTimeouts.msMax),
  );
  if (electionTimeoutMs === settings.electionTimeoutMs) return;
  state.settings = withElectionTimeout(ownSettings, electionTimeoutMs);
  state.outbox.report({ type: 'electionTimeoutChanged', electionTimeoutMs });
}
