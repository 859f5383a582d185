import { join, resolve } from 'node:path';
import { type Command, InvalidArgumentError, Option } from 'commander';
import { builtInProfiles, type Profiles, readProfiles } from '../../../pki/profiles.ts';
import { MokvError } from '../../../shared/errors.ts';
import { parseWholeNumber } from '../../arguments/flags.ts';
import { addSubcommand } from '../../arguments/subcommands.ts';
import type { CommandContext } from '../../command-context.ts';
import type { HelpTopic } from '../../help/command-help.ts';
import type { OutputOptions } from '../../output/output.ts';

export function addDirectoryCommand(cert: Command, name: string, topic: HelpTopic): Command {
  const command = addSubcommand(cert, name, topic);
  return command.option('--dir <dir>', 'directory of the certificates (default: ~/.mokv)');
}

export function addHostOption(command: Command): void {
  command.option(
    '--host <names>',
    'names and addresses of the node, separated by commas',
    splitHosts,
  );
}

export function addProfilesOption(command: Command): void {
  command.option(
    '--profiles <dir>',
    'take subjects, hosts and expiry from cfssl files of this directory',
  );
}

function splitHosts(text: string): readonly string[] {
  return text.split(',').map((host) => host.trim());
}

export async function profilesOf({ profiles }: { readonly profiles?: string }): Promise<Profiles> {
  return profiles === undefined ? builtInProfiles : readProfiles(resolve(profiles));
}

export function addDaysOption(command: Command, byDefault = 'default: 365'): void {
  command.addOption(
    new Option('--days <n>', `how long it is valid (${byDefault})`).argParser(parseDays),
  );
}

/** At most a century: later dates cannot be read everywhere. */
export function parseDays(text: string): number {
  const days = parseWholeNumber(text);
  if (days <= 36_500) return days;
  throw new InvalidArgumentError('It must be at most 36500 days.');
}

export interface DirectoryOptions extends OutputOptions {
  readonly dir?: string;
}

export function directoryOf({ environment }: CommandContext, { dir }: DirectoryOptions): string {
  if (dir !== undefined) return resolve(dir);
  if (environment.home !== undefined) return join(environment.home, '.mokv');
  throw new MokvError('CONFIG', 'HOME is not set, so there is no ~/.mokv', {
    hint: 'give the directory with --dir',
  });
}

export const dayMs = 24 * 60 * 60 * 1000;
