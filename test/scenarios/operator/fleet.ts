import type { RotationCommand } from '../../../src/shared/cluster/rotation-steps.ts';

export interface Machine {
  readonly name: string;
  readonly certDir: string;
  readonly isUp: boolean;
  readonly makesBackups: boolean;
}

/** `local` means that the command warned that the cluster has not recorded the change. */
export type ChangeOutcome = 'committed' | 'local' | 'failed';

export interface Advice {
  readonly code: string;
  readonly subjects: readonly string[];
  readonly fix: string;
}

/**
 * The machines of a managed cluster, as an operator controls them. Any command may fail, because members are down or
 * crash; only `start` and `settle` must succeed.
 */
export interface Fleet<Member extends Machine = Machine> extends AsyncDisposable {
  readonly members: readonly Member[];
  /** Adds a machine, or replaces the member with that name, which must be down. The new one makes no backups. */
  invite(name: string): Promise<boolean>;
  remove(member: Member): Promise<boolean>;
  stop(member: Member): Promise<void>;
  start(member: Member): Promise<void>;
  /** Makes the member crash just before one of its next changes to cert-dir. Undefined cancels that. */
  crashAfter(member: Member, writes: number | undefined): Promise<void>;
  transferLeadership(member: Member): Promise<void>;
  setPolicy(via: Member, policy: string): Promise<ChangeOutcome>;
  /** Resolves once a running member has loaded its edited policy file. */
  reload(member: Member): Promise<void>;
  changeKey(
    via: Member,
    operation: 'install' | 'use' | 'remove',
    key: Buffer,
  ): Promise<ChangeOutcome>;
  /** Skips the members that are down. */
  rotate(via: Member, step: RotationCommand): Promise<boolean>;
  saveBackup(via: Member): Promise<void>;
  restoreBackup(via: Member): Promise<void>;
  /** `share` is between -1 and 1, of the largest jump that the fleet supports. */
  jumpClock(member: Member, share: number): Promise<void>;
  /** Gives the members a moment, in which they may or may not catch up. */
  pause(): Promise<void>;
  /** Repeats `check` until it passes, and rejects with its error once the members have had time to catch up. */
  settle(check: () => Promise<void>): Promise<void>;
  /** The members that the leader reaches, starting with itself. Empty without a quorum. */
  connected(): Promise<readonly Member[]>;
  doctor(on: Member): Promise<readonly Advice[]>;
}
