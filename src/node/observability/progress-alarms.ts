import type { NodeFreshness, RaftStatus } from '../raft/status.ts';
import type { Alarm } from './alarms.ts';

const limits = {
  /**
   * A disk write pending this long is reported as hung. A disk that is merely slow finishes sooner: every write but the
   * node's first needs at most three fsyncs of up to 5 s each.
   */
  hangMs: 20_000,
  /**
   * How long a disk write may be pending before it is reported as slow. A leader that cannot commit because its entries
   * are not reaching followers raises an alarm after twice this time.
   */
  waitMs: 3000,
} as const;

/**
 * Returns the alarms for slow disks, stalled replication and lost entries. Each problem is reported only by the node
 * that observes it. Unreachable peers and leader loss are reported elsewhere.
 */
export function diagnose(status: RaftStatus): Alarm[] {
  const disk = diskAlarms(status);
  const isBehind = status.leader !== undefined && !status.isCurrent && status.lagMs !== undefined;
  const behind: Alarm = {
    kind: 'behind',
    message: `behind${status.role === 'leader' ? '' : ' the leader'}: ${lagText(status)}`,
    remedy: "if 'mokv doctor' shows no other cause, check the node's CPU and network",
  };
  return [
    ...rollbackAlarms(status),
    ...commitAlarms(status),
    ...disk,
    ...linkAlarms(status),
    ...(isBehind && disk.length === 0 ? [behind] : []),
  ];
}

/** Describes how far a node is behind its leader. */
export function lagText({ lagMs }: NodeFreshness): string {
  if (lagMs === undefined) return 'it has not applied what the leader has committed';
  return `it has not applied what was committed ${seconds(lagMs)} ago`;
}

function rollbackAlarms({ holdsLostEntries, missingCommit, leader }: RaftStatus): Alarm[] {
  if (holdsLostEntries) {
    const message =
      'it may hold the only copy of acknowledged writes, and no longer follows the leader, which lacks them: other members went back to earlier disks';
    const remedy =
      "do not remove or wipe this node yet: stop it, run 'mokv data save FILE' there, and write the lost keys back from FILE; then rebuild the node";
    return [{ kind: 'only-copy', message, remedy }];
  }
  if (missingCommit === undefined || leader !== undefined) return [];
  const message = `entry ${missingCommit} was committed, but is missing here, so this node votes only for one that has it`;
  const remedy =
    'reconnect this node if it is cut off; if the cluster has no leader, start the last one, or another member that was up to date';
  return [{ kind: 'commit-missing', message, remedy }];
}

function diskAlarms({ disk: { writingMs, lastWriteMs, isSlow } }: RaftStatus): Alarm[] {
  const waiting = `a disk write has been pending for ${seconds(writingMs)}`;
  if (writingMs >= limits.hangMs) {
    const remedy =
      'check the data-dir device (dmesg, iostat -x); if it has failed, replace the node';
    return [{ kind: 'disk-hangs', message: waiting, remedy }];
  }
  const remedy = 'move data-dir to a faster or dedicated device (iostat -x shows the load)';
  if (writingMs >= Math.max(limits.waitMs, lastWriteMs))
    return [{ kind: 'disk-slow', message: waiting, remedy }];
  if (!isSlow) return [];
  return [
    {
      kind: 'disk-slow',
      message: `disk is slow: the last write took ${seconds(lastWriteMs)}`,
      remedy,
    },
  ];
}

function linkAlarms({ peers }: RaftStatus): Alarm[] {
  return peers
    .filter(({ unreachedMs }) => unreachedMs > 0)
    .map(({ id }) => ({
      kind: 'entries-not-delivered',
      subject: id,
      message: `${id} receives heartbeats but no log entries`,
      remedy: `the network path to ${id} drops large packets or is too slow: check its MTU (ping -M do -s 1472 HOST)`,
    }));
}

/**
 * Returns an alarm if the leader has stopped committing entries. The threshold is short if entries are not reaching
 * followers, and longer otherwise, because commits still complete on a slow disk or network.
 */
function commitAlarms({ uncommittedMs, peers, disk, leader }: RaftStatus): Alarm[] {
  const unreached = peers.filter(({ unreachedMs }) => unreachedMs > 0).map(({ id }) => id);
  const writing = [{ id: leader?.id, ...disk }, ...peers]
    .filter(({ writingMs }) => writingMs > 0)
    .map(({ id }) => id);
  if (
    uncommittedMs <
    (unreached.length > 0 && writing.length === 0 ? 2 * limits.waitMs : limits.hangMs)
  )
    return [];
  const causes = [
    ...(writing.length > 0 ? [`waiting for disk writes on ${writing.join(', ')}`] : []),
    ...(unreached.length > 0 ? [`log entries are not reaching ${unreached.join(', ')}`] : []),
  ];
  return [
    {
      kind: 'nothing-committed',
      message: [`the leader has committed nothing for ${seconds(uncommittedMs)}`, ...causes].join(
        '; ',
      ),
      remedy: "a different leader would not help: fix the other problems reported by 'mokv doctor'",
    },
  ];
}

function seconds(ms: number): string {
  return `${ms < 9950 ? (ms / 1000).toFixed(1) : Math.round(ms / 1000)} s`;
}
