import { joinVariable as variable } from '../../../node/config/config-keys.ts';
import { flag } from '../../framework/arguments/flags.ts';
import type { LocalRun } from '../../framework/command-context.ts';
import { takeVariable } from '../../framework/environment.ts';
import type { NodeFlags } from '../shared/nodes/child-node.ts';
import type { JoinOption } from './join.ts';

export const joinFlag = flag(
  '--join <invitation>',
  `join a cluster with a token from 'mokv invite'; @FILE reads a file and - reads stdin (also ${variable})`,
);

/** Also unsets the variable, so that backup-command and other child processes do not inherit the secret. */
export function takeJoinOption(flagValue: string | undefined): JoinOption | undefined {
  const value = takeVariable(variable);
  if (flagValue !== undefined) return { name: '--join', value: flagValue };
  return value === undefined ? undefined : { name: variable, value };
}

/** Redeems the invitation, if any. Resolves with the flags to start the node with, and notes for the operator. */
export async function joinIfInvited(
  run: LocalRun,
  flags: NodeFlags,
  option: JoinOption | undefined,
  dropPrivileges?: (certDir: string) => void,
): Promise<{ readonly flags: NodeFlags; readonly notes: readonly string[] }> {
  if (option === undefined) return { flags, notes: [] };
  const { join } = await import('./join.ts');
  // The join handles set-aside. On a cloned member, that ID would otherwise match the new data at every restart.
  return {
    notes: await join(run, flags, option, dropPrivileges),
    flags: { ...flags, 'set-aside': '' },
  };
}
