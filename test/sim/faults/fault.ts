/** Selects a fault's target machine at injection time, by role or by a position in [0, 1) among all machines. */
export type Victim =
  | {
      readonly by: 'role';
      readonly role: 'leader' | 'follower' | 'candidate';
      readonly place: number;
    }
  | { readonly by: 'place'; readonly place: number };

/** Whether a fault affects only the victim, half of the machines including the victim, or all of them. */
export type Spread = 'one' | 'some' | 'all';

export type PartitionShape =
  /** Two halves that cannot reach each other. */
  | 'halves'
  /** One half can reach the other, but not the reverse. */
  | 'oneWay'
  | 'isolateOne'
  | 'isolateLeader'
  /** One node can only send (`deaf`) or only receive (`mute`). */
  | 'deaf'
  | 'mute'
  /** Every node can reach a majority, but no two nodes reach the same majority. */
  | 'ring'
  /** Two halves, and one node that reaches both. */
  | 'bridge';

/** One event in the fault schedule. Temporary faults include their duration in ms and heal themselves. */
export type Fault =
  | {
      readonly type: 'partition';
      readonly shape: PartitionShape;
      readonly place: number;
      readonly forMs: number;
    }
  | {
      readonly type: 'flapping';
      readonly shape: PartitionShape;
      readonly place: number;
      readonly forMs: number;
      readonly periodMs: number;
    }
  | { readonly type: 'swizzle'; readonly place: number; readonly forMs: number }
  | { readonly type: 'clog'; readonly from: number; readonly to: number; readonly forMs: number }
  | {
      readonly type: 'badNetwork';
      readonly quality: Partial<NetworkQuality>;
      readonly forMs: number;
    }
  | { readonly type: 'dropConnections'; readonly victim: Victim }
  /** The victim's links drop large packets, either to or from one machine or on every link. */
  | {
      readonly type: 'dropLarge';
      readonly victim: Victim;
      readonly other: Victim | 'all';
      readonly direction: 'out' | 'in' | 'both';
      readonly forMs: number;
    }
  | { readonly type: 'crash'; readonly victim: Victim; readonly downMs: number }
  | {
      readonly type: 'crashLoop';
      readonly victim: Victim;
      readonly times: number;
      readonly upMs: number;
    }
  | { readonly type: 'crashAll'; readonly downMs: number }
  | {
      readonly type: 'crashAt';
      readonly victim: Victim;
      readonly point: CrashPoint;
      readonly downMs: number;
    }
  | { readonly type: 'pause'; readonly victim: Victim; readonly forMs: number }
  | {
      readonly type: 'stutter';
      readonly victim: Victim;
      readonly forMs: number;
      readonly stallMs: number;
    }
  | {
      readonly type: 'lateTimers';
      readonly victim: Victim;
      readonly lateMs: number;
      readonly forMs: number;
    }
  | {
      readonly type: 'clockRate';
      readonly victim: Victim;
      readonly rate: number;
      readonly forMs: number;
    }
  | { readonly type: 'wallJump'; readonly victim: Victim; readonly byMs: number }
  | {
      readonly type: 'slowDisk';
      readonly victim: Victim;
      readonly spread: Spread;
      readonly syncMs: number;
      readonly forMs: number;
    }
  | {
      readonly type: 'stalledDisk';
      readonly victim: Victim;
      readonly spread: Spread;
      readonly forMs: number;
    }
  | ({ readonly type: 'diskError'; readonly victim: Victim } & DiskFailure)
  | ({ readonly type: 'rot'; readonly victim: Victim } & Corruption)
  /** The node replaces its log files while running. */
  | { readonly type: 'renewLog'; readonly victim: Victim }
  | { readonly type: 'loseDisk'; readonly victim: Victim }
  /** The node restarts immediately with the same name and an empty data directory. */
  | { readonly type: 'wipeDisk'; readonly victim: Victim }
  /**
   * The node restarts on a disk that it had before a wipe. With `isPowerCut`, all other nodes restart too, and the
   * leader comes back last.
   */
  | {
      readonly type: 'earlierDisk';
      readonly victim: Victim;
      readonly forMs: number;
      readonly isPowerCut: boolean;
    }
  /**
   * Like `wipeDisk`, but the new disk is an image of an earlier one that had not caught up. It is slow for `afterMs`,
   * and then the node or the leader crashes.
   */
  | {
      readonly type: 'reimage';
      readonly victim: Victim;
      readonly crashesLeader: boolean;
      readonly afterMs: number;
    }
  /** The node runs on a slow, empty disk for `forMs`. Unless it has caught up, it then gets its own disk back. */
  | {
      readonly type: 'missingVolume';
      readonly victim: Victim;
      readonly forMs: number;
      readonly downMs: number;
    }
  | {
      readonly type: 'gossip';
      readonly victim: Victim;
      readonly spread: Spread;
      readonly how: GossipDistortion;
      readonly forMs: number;
    }
  | {
      readonly type: 'drain';
      readonly victim: Victim;
      readonly spread: Spread;
      readonly drained: boolean;
    }
  /** Like `wipeDisk`, but the node bootstraps a new cluster before the old one reaches it. */
  | { readonly type: 'foundAgain'; readonly victim: Victim; readonly forMs: number }
  /** A second node with the same name runs on a copy of the victim's disk, at another address. */
  | { readonly type: 'copyDisk'; readonly victim: Victim; readonly forMs: number }
  /** A new cluster is recovered from a copy of the victim's disk while the original is still running. */
  | { readonly type: 'recover'; readonly victim: Victim; readonly forMs: number }
  /** The machine gets another address. */
  | { readonly type: 'move'; readonly victim: Victim; readonly downMs: number }
  /** All machines change address, either to new addresses or by swapping. */
  | { readonly type: 'moveAll'; readonly downMs: number; readonly exchangeAddresses: boolean }
  /** The node is upgraded or downgraded, keeping its disk. */
  | { readonly type: 'install'; readonly victim: Victim; readonly clusterVersion: number }
  | { readonly type: 'membership'; readonly change: MembershipChange; readonly place: number }
  | { readonly type: 'returnRemoved'; readonly place: number; readonly forMs: number }
  | {
      readonly type: 'transfer';
      readonly to: 'any' | 'lagging' | 'nonvoter';
      readonly place: number;
    }
  | { readonly type: 'burst'; readonly writes: number; readonly place: number };

/** A point during a start, a write, an install or a send at which a machine crashes. */
export type CrashPoint =
  | 'beforeWrite'
  | 'afterWriteBeforeResponse'
  | 'afterSend'
  | 'snapshotSaved'
  | 'snapshotReceived'
  | 'whileSyncingLog'
  | 'whileSyncingSnapshot'
  | 'whileStarting';

export interface DiskFailure {
  /** Respectively: a short write, a failed sync that persists nothing, and a failed sync that persists the data. */
  readonly error: 'noSpace' | 'readWriteError' | 'syncError';
  readonly of: 'log' | 'snapshot';
}

export interface Corruption {
  readonly what: 'segment' | 'database' | 'snapshot' | 'highWaterMark';
  /** Whether to flip a bit, truncate the file or delete it. */
  readonly how: 'flip' | 'cut' | 'remove';
  /** Targets the newest file. Truncation of the newest log file is detectable only through the high-water mark. */
  readonly isNewest: boolean;
  /** A number in [0, 1) that selects the offset and, unless `isNewest` is set, the file. */
  readonly place: number;
}

/** A node's view of the gossip pool stops changing, shows no other member, or shows all others as failed. */
export type GossipDistortion = 'frozen' | 'alone' | 'allFailed';

export type MembershipChange =
  | 'addNonvoter'
  | 'addVoter'
  | 'addByCommand'
  | 'invite'
  | 'leave'
  | 'promote'
  | 'demote'
  | 'remove'
  | 'removeLeader'
  | 'replace'
  | 'demoteLeader';

/** The quality of every link between two machines. */
export interface NetworkQuality {
  /** The chance that a message is lost together with its connection. */
  readonly breakChance: number;
  /** The chance that a connection silently stops delivering data. */
  readonly stallChance: number;
  /** The chance that a connection ends in the middle of a frame. */
  readonly truncateChance: number;
  /** The chance that a request is delivered again later, on a separate connection. */
  readonly replayChance: number;
  /** Added to the latency in the profile. */
  readonly delayMeanMs: number;
  /** The maximum delay of an occasional latency spike. */
  readonly delayPeakMs: number;
  readonly delayPeakChance: number;
}

export const goodNetwork: NetworkQuality = {
  breakChance: 0,
  stallChance: 0,
  truncateChance: 0,
  replayChance: 0,
  delayMeanMs: 0,
  delayPeakMs: 0,
  delayPeakChance: 0,
};

export interface ScheduledFault {
  /** The position in the seed's full schedule. Stable when other faults are omitted. */
  readonly id: number;
  readonly faultClass: string;
  /** The liveness trial this fault belongs to. If set, `timeMs` is relative to the start of the trial. */
  readonly trial?: number;
  readonly timeMs: number;
  readonly fault: Fault;
}

export function describeFault({ id, trial, timeMs, fault }: ScheduledFault): string {
  const phase = trial === undefined ? '' : ` of trial ${trial}`;
  return `#${id} at ${(timeMs / 1000).toFixed(3)} s${phase}: ${JSON.stringify(fault)}`;
}
