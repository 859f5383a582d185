import { electionTimeouts } from '../../shared/cluster/election-timeout.ts';
import { serverOf } from './membership/configuration.ts';
import type { AppendEntries, RaftResponse } from './messages.ts';
import { withElectionTimeout } from './settings.ts';
import type { Leadership, RaftState } from './state.ts';

// A cluster runs by the longest election timeout that any member is configured with. Each response tells that of its
// sender, and each heartbeat the longest (docs/internals/decisions.md, "The longest election timeout counts").

/** The form for a message, which leaves the default out. */
export function timeoutToTell(electionTimeoutMs: number): number | undefined {
  return electionTimeoutMs > electionTimeouts.defaultMs ? electionTimeoutMs : undefined;
}

/** A candidate learns from its voters, or it could win and then lose its leadership before any answer has come. */
export function onToldTimeout(state: RaftState, response: RaftResponse): void {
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

/** A peer that has not answered this leader may be the one that needs the present timeout. */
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
