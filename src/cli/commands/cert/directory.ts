import { resolve } from 'node:path';
import { InvalidArgumentError } from 'commander';
import { defaultCertDir } from '../../../client/contexts/local-node.ts';
import { builtInProfiles, type Profiles, readProfiles } from '../../../pki/profiles.ts';
import { MokvError } from '../../../shared/errors.ts';
import { durationToMs } from '../../../shared/text/quantity.ts';
import { flag, type OptionsOf, parseWholeNumber } from '../../framework/arguments/flags.ts';
import type { LocalRun } from '../../framework/command-context.ts';
import type { SchemaParts } from '../../framework/output/schema-parts.ts';

export const dirFlag = flag('--dir <dir>', 'certificate directory (default: ~/.mokv)');

export const hostFlag = flag(
  '--host <names>',
  'comma-separated hostnames and IP addresses of the node',
  (text) => text.split(',').map((host) => host.trim()),
);

export const profilesFlag = flag(
  '--profiles <dir>',
  'read subjects, hosts and expiry from the cfssl files in this directory',
);

export function daysFlag(byDefault = 'default: 365') {
  return flag('--days <n>', `validity in days (${byDefault})`, parseDays);
}

export const dayMs = 24 * 60 * 60 * 1000;

export function validityMsOf({ days }: OptionsOf<ReturnType<typeof daysFlag>>): number | undefined {
  return days === undefined ? undefined : days * dayMs;
}

export async function loadProfiles({
  profiles,
}: OptionsOf<typeof profilesFlag>): Promise<Profiles> {
  return profiles === undefined ? builtInProfiles : readProfiles(resolve(profiles));
}

/**
 * Parses a day count or a duration such as `21d`. Capped at 100 years, because not all software can read later dates.
 */
export function parseDays(text: string): number {
  const durationMs = durationToMs(text);
  const days = parseWholeNumber(durationMs % dayMs === 0 ? `${durationMs / dayMs}` : text);
  if (days <= 36_500) return days;
  throw new InvalidArgumentError('Expected at most 36500 days.');
}

export function resolveCertDir({
  environment,
  options: { dir },
}: LocalRun<typeof dirFlag>): string {
  if (dir !== undefined) return resolve(dir);
  const directory = defaultCertDir(environment);
  if (directory !== undefined) return directory;
  throw new MokvError('CONFIG', 'cannot locate ~/.mokv: HOME is not set', {
    hint: 'specify the directory with --dir',
  });
}

export function filesSchema({ z }: SchemaParts) {
  return z.object({ made: z.array(z.string()), kept: z.array(z.string()) });
}
