/**
 * Which machine a fault hits. This is decided when it happens: by a role, or by a position in [0,
 * 1) among all machines.
 */
export type Victim =
  | {
      readonly by: 'role';
      readonly role: 'leader' | 'follower' | 'candidate';
      readonly place: number;
    }
  | { readonly by: 'place'; readonly place: number };

/** Whether a fault hits its victim alone, half of the machines with it, or all. */
export type Spread = 'one' | 'some' | 'all';

export type PartitionShape =
  /** Two halves that cannot reach each other. */
  | 'halves'
  /** One half can reach the other, but not the reverse. */
  | 'oneWay'
  | 'isolateOne'
  | 'isolateLeader'
  /** One node can only send, or can only receive. */
  | 'deaf'
  | 'mute'
  /** Every node reaches a majority, and no two nodes reach the same one. */
  | 'ring'
  /** Two halves, and one node that reaches both. */
  | 'bridge';

/**
 * One event of the schedule. A fault that lasts contains its duration in milliseconds, and its end.
 */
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
  /** Links of the victim drop large packets: those to or from one other machine, or all of them. */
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
  | ({ readonly type: 'rot'; readonly victim: Victim } & Damage)
  /** The node replaces the files of its log while it runs. */
  | { readonly type: 'renewLog'; readonly victim: Victim }
  | { readonly type: 'loseDisk'; readonly victim: Victim }
  /** The node starts again at once, under its name, with an empty directory. */
  | { readonly type: 'wipeDisk'; readonly victim: Victim }
  /** The same, but it bootstraps a cluster of its own before its old cluster reaches it. */
  | { readonly type: 'foundAgain'; readonly victim: Victim; readonly forMs: number }
  /** A copy of its disk runs at another address, under the same name. */
  | { readonly type: 'copyDisk'; readonly victim: Victim; readonly forMs: number }
  /** A cluster is recovered from a copy of its disk, although the other nodes are not lost. */
  | { readonly type: 'recover'; readonly victim: Victim; readonly forMs: number }
  /** The machine gets another address. */
  | { readonly type: 'move'; readonly victim: Victim; readonly downMs: number }
  /** All machines get other addresses, either new ones or those of each other. */
  | { readonly type: 'moveAll'; readonly downMs: number; readonly exchangeAddresses: boolean }
  /** Another program takes over its disk: a newer one, or that of the previous release. */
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
  | 'afterWriteBeforeAnswer'
  | 'afterSend'
  | 'snapshotSaved'
  | 'snapshotReceived'
  | 'whileSyncingLog'
  | 'whileSyncingSnapshot'
  | 'whileStarting';

export interface DiskFailure {
  /** A write is cut short; a sync fails and writes nothing; a sync fails although it has written. */
  readonly error: 'noSpace' | 'readWriteError' | 'syncError';
  readonly of: 'log' | 'snapshot';
}

export interface Damage {
  readonly what: 'segment' | 'database' | 'snapshot' | 'highWaterMark';
  /** One bit changes, the end of the file is lost, or all of it. */
  readonly how: 'flip' | 'cut' | 'remove';
  /** Only the high-water mark tells that the newest file of the log has lost its end. */
  readonly isNewest: boolean;
  /** Otherwise which file of the kind, and where in it, in [0, 1). */
  readonly place: number;
}

export type MembershipChange =
  | 'addNonvoter'
  | 'addVoter'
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
  /**
   * The chance that a connection becomes silent without an error. Nothing on it arrives any more.
   */
  readonly stallChance: number;
  /** The chance that a connection ends in the middle of a frame. */
  readonly truncateChance: number;
  /** The chance that a request arrives once more later, on a connection of its own. */
  readonly replayChance: number;
  /** Added to the latency in the profile. */
  readonly delayMeanMs: number;
  /** Now and then a message takes up to this long. */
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
  /** The position in the schedule of the seed. It stays the same when other faults are left out. */
  readonly id: number;
  readonly faultClass: string;
  /** The trial that it belongs to. Its time counts from the start of that trial. */
  readonly trial?: number;
  readonly timeMs: number;
  readonly fault: Fault;
}

export function describeFault({ id, trial, timeMs, fault }: ScheduledFault): string {
  const phase = trial === undefined ? '' : ` of trial ${trial}`;
  return `#${id} at ${(timeMs / 1000).toFixed(3)} s${phase}: ${JSON.stringify(fault)}`;
}
