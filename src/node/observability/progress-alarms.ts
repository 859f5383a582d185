import type { Currency, RaftStatus } from '../raft/status.ts';
import type { Alarm } from './alarms.ts';

const limits = {
  /** A write that waits this long hangs. One on a slow disk has three syncs of 5 s, but for a node's first. */
  hangMs: 20_000,
  /** A write that waits this long, or a commit, is worth a word before it has ended. */
  waitMs: 3000,
} as const;

/** Names each cause once, on the node that can see it. A silent peer and a missing leader are reported elsewhere. */
export function diagnose(status: RaftStatus): Alarm[] {
  const disk = diskAlarms(status);
  const isBehind = status.leader !== undefined && !status.isCurrent && status.lagMs !== undefined;
  const behind: Alarm = {
    kind: 'behind',
    message: `it is behind: ${lagText(status)}`,
    remedy:
      "if no other alarm of 'mokv doctor' names the cause, look at the node's processor and network",
  };
  return [
    ...commitAlarms(status),
    ...disk,
    ...linkAlarms(status),
    ...(isBehind && disk.length === 0 ? [behind] : []),
  ];
}

/** Why a node that knows a leader is not current. */
export function lagText({ lagMs }: Currency): string {
  if (lagMs === undefined) return 'it has not applied what the leader has committed';
  return `it has not applied what was committed ${seconds(lagMs)} ago`;
}

function diskAlarms({ disk: { writingMs, lastWriteMs, isSlow } }: RaftStatus): Alarm[] {
  const waiting = `a write to its disk has been waiting for ${seconds(writingMs)}`;
  if (writingMs >= limits.hangMs) {
    const remedy =
      'look at the device under data-dir (dmesg, iostat -x); if it is lost, replace the node';
    return [{ kind: 'disk-hangs', message: waiting, remedy }];
  }
  const remedy =
    'give data-dir a faster device, or one that it does not share (iostat -x shows the load)';
  if (writingMs >= Math.max(limits.waitMs, lastWriteMs))
    return [{ kind: 'disk-slow', message: waiting, remedy }];
  if (!isSlow) return [];
  return [
    {
      kind: 'disk-slow',
      message: `its disk is slow: the last write took ${seconds(lastWriteMs)}`,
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
      message: `entries do not reach ${id}, heartbeats do`,
      remedy: `the way to ${id} drops large packets or is too slow: compare the MTU along it (ping -M do -s 1472 HOST)`,
    }));
}

/** Slow disks and links still commit, so they get more time than a link that loses entries. */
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
    ...(writing.length > 0 ? [`it waits for the disk of ${writing.join(', ')}`] : []),
    ...(unreached.length > 0 ? [`entries do not reach ${unreached.join(', ')}`] : []),
  ];
  return [
    {
      kind: 'nothing-committed',
      message: [
        `it leads, and has committed nothing for ${seconds(uncommittedMs)}`,
        ...causes,
      ].join('; '),
      remedy: "no other node could do better: fix what the other findings of 'mokv doctor' name",
    },
  ];
}

function seconds(ms: number): string {
  return `${ms < 9950 ? (ms / 1000).toFixed(1) : Math.round(ms / 1000)} s`;
}
