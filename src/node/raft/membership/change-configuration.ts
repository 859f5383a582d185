import { appendAsLeader } from '../append.ts';
import { entryTypes, noBytes } from '../entry.ts';
import type { ChangeRejection, Proposed, RaftRejection } from '../output.ts';
import { syncPeers } from '../replication.ts';
import type { Leadership, RaftState } from '../state.ts';
import { isRaisingVersion } from './cluster.ts';
import { encodeConfiguration } from './configuration.ts';
import { withDirectoryRecorded } from './directory.ts';
import { findMissingQuorum } from './gate.ts';
import {
  type ConfigurationChange,
  type ConfigurationResult,
  configurationAfter,
} from './membership.ts';
import { expulsion } from './removed-members.ts';

/**
 * Whether every earlier change is committed (Raft thesis §4.1). Until an entry from this term commits, a previous
 * leader's change may still be uncommitted.
 */
export function mayChangeConfiguration(state: RaftState, { startIndex }: Leadership): boolean {
  return state.commitIndex >= Math.max(state.membership.latest.configurationIndex, startIndex);
}

/** Returns why the change cannot or should not be proposed now, if there is a reason. */
export function checkChange(
  state: RaftState,
  leadership: Leadership,
  change: ConfigurationChange,
): ChangeRejection | undefined {
  const after = configurationFor(state, leadership, change);
  return after.type === 'changed'
    ? findMissingQuorum(state, leadership, after.configuration)
    : after;
}

function configurationFor(
  state: RaftState,
  leadership: Leadership,
  change: ConfigurationChange,
): ConfigurationResult {
  if (!mayChangeConfiguration(state, leadership)) return { type: 'changeInProgress' };
  // Wait for a pending version upgrade, because the caller validates a new server against the committed cluster
  // version.
  if (change.type === 'addNonvoter' && isRaisingVersion(state, leadership))
    return { type: 'changeInProgress' };
  return change.type === 'recordDirectory'
    ? withDirectoryRecorded(state, leadership, change.id)
    : configurationAfter(state.membership.configuration, change);
}

/** Appends the changed configuration, which takes effect immediately. */
export function changeConfiguration(
  state: RaftState,
  leadership: Leadership,
  change: ConfigurationChange,
): Proposed | RaftRejection {
  const after = configurationFor(state, leadership, change);
  if (after.type !== 'changed') return after;
  const data = encodeConfiguration(after.configuration);
  const extensions = change.type === 'removeServer' && change.isExpulsion ? expulsion : noBytes;
  const type = entryTypes.configuration;
  const index = appendAsLeader(state, leadership, [{ type, data, extensions }]);
  leadership.gate.askedAt.clear();
  syncPeers(state, leadership);
  return { type: 'proposed', term: state.persistence.term, index };
}
