import type { CommandOutcome, LoggedCommand } from '../../../src/node/kv/commands/command.ts';
import type { RevisionChange } from '../../../src/node/kv/history/history.ts';
import type { AppliedEntry } from '../../../src/node/kv/store-state.ts';

/** The effects of one command in a log entry. */
export interface CommandChanges {
  readonly command: LoggedCommand;
  readonly outcome: CommandOutcome;
  /** Expired keys deleted since the previous change, by this command or by an earlier one that changed nothing else. */
  readonly expiries: readonly RevisionChange[];
  readonly change: RevisionChange | undefined;
}

/**
 * Attributes an entry's changes to its commands. A no-op or deduplicated command reports the revision of an earlier
 * change. Trailing expiries are attributed to the last command.
 */
export function changesByCommand(
  commands: readonly LoggedCommand[],
  { outcomes, changes }: Pick<AppliedEntry, 'outcomes' | 'changes'>,
): CommandChanges[] {
  const left = [...changes];
  const takeExpiries = (end: number): RevisionChange[] => {
    const count = left.findIndex((change) => change.revision >= end || !isExpiry(change));
    return left.splice(0, count === -1 ? left.length : count);
  };
  return commands.map((command, position) => {
    const outcome = outcomes[position] as CommandOutcome;
    const revision = 'revision' in outcome ? outcome.revision : 0;
    const endsKeys =
      (outcome.type === 'expired' || outcome.type === 'revoked') && outcome.deleted > 0;
    const expiries = takeExpiries(endsKeys ? revision : revision + 1);
    const change = left[0]?.revision === revision ? left.shift() : undefined;
    if (position === commands.length - 1) expiries.push(...takeExpiries(Number.POSITIVE_INFINITY));
    return { command, outcome, expiries, change };
  });
}

function isExpiry({ events }: RevisionChange): boolean {
  return events.length > 0 && events.parts.every(({ expired }) => expired);
}
