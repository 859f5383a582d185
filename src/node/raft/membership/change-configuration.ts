import { appendAsLeader } from '../append.ts';
import { entryTypes, noBytes } from '../entry.ts';
import { syncPeers } from '../replication.ts';
import type { Leadership, RaftState } from '../state.ts';
import { type Configuration, encodeConfiguration } from './configuration.ts';

/**
 * Whether every earlier change is committed (Raft thesis §4.1). Until an entry from this term commits, a previous
 * leader's change may still be uncommitted.
 */
export function mayChangeConfiguration(state: RaftState, { startIndex }: Leadership): boolean {
  return state.commitIndex >= Math.max(state.membership.latest.configurationIndex, startIndex);
}

/** Appends a configuration, which takes effect immediately, and returns its index. */
export function appendConfiguration(
  state: RaftState,
  leadership: Leadership,
  configuration: Configuration,
  extensions: Uint8Array = noBytes,
): number {
  const data = encodeConfiguration(configuration);
  const type = entryTypes.configuration;
  const index = appendAsLeader(state, leadership, [{ type, data, extensions }]);
  syncPeers(state, leadership);
  return index;
}
