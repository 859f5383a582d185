import { dirname, resolve } from 'node:path';
import type { Command } from 'commander';
import { type Renewal, renewCertificates } from '../../../pki/renewal.ts';
import { escapeLine } from '../../../terminal/escape-control.ts';
import type { CommandContext, SchemasOf } from '../../command-context.ts';
import { printResult } from '../../output/output.ts';
import { addOutputOptions } from '../../output/output-options.ts';
import {
  addDaysOption,
  addDirectoryCommand,
  type DirectoryOptions,
  dayMs,
  directoryOf,
} from './directory.ts';

export function registerRenew(cert: Command, context: CommandContext): void {
  const command = addDirectoryCommand(cert, 'renew', {
    sentence: 'Give certificates in the last third of their life a new key and new dates.',
    examples: [
      'mokv cert renew -q     # every day, by cron',
      'mokv cert renew --force ~/.mokv/nodes/n1/peer.pem',
    ],
    exitCodes: [0, 2],
  });
  command.argument('[files...]', 'certificates (by default all of the directory and of its nodes)');
  addDaysOption(command, 'by default as long as the old one');
  command.option('--force', 'also those that are not due; the old files stay beside them as .old');
  addOutputOptions(command);
  command.action((files: string[], options: RenewOptions) => renew(context, files, options));
}

export const renewSchemas: SchemasOf = ({ z, unixMs }) => {
  const certificate = z.object({
    file: z.string(),
    state: z.enum(['renewed', 'not due', 'revoked', 'of another CA', 'ends with its CA']),
    expiry_ms: unixMs,
  });

  return { 'cert renew': { json: z.object({ certificates: z.array(certificate) }) } };
};

interface RenewOptions extends DirectoryOptions {
  readonly days?: number;
  readonly force?: boolean;
}

async function renew(
  context: CommandContext,
  files: readonly string[],
  options: RenewOptions,
): Promise<void> {
  const directory = directoryOf(context, options);
  const renewals = await renewCertificates({
    directory,
    files: files.map((file) => resolve(file)),
    isForced: options.force === true,
    validityMs: options.days === undefined ? undefined : options.days * dayMs,
    now: new Date(),
  });
  const certificates = renewals.map(({ path, state, notAfter }) => ({
    ...{ file: path, state, expiry_ms: notAfter.getTime() },
  }));
  const lines = [...renewals.map(renewalText), nextText(renewals, directory)];
  await printResult(context, options, {
    text: lines.map(escapeLine).join('\n'),
    record: { certificates },
  });
}

function renewalText({ path, state, notAfter }: Renewal): string {
  const until = `until ${notAfter.toISOString().slice(0, 10)}`;
  return state === 'renewed' ? `renewed ${path}, ${until}` : `kept ${path}, ${until}: ${state}`;
}

function nextText(renewals: readonly Renewal[], directory: string): string {
  if (renewals.some(({ state }) => state === 'renewed')) {
    const isHere = renewals.every(({ path }) => dirname(path) === directory);
    const what = isHere
      ? 'each new file and its key to where it is used'
      : `${directory}/nodes/NAME/*.pem to each node, and to each user their two files`;
    return `next: copy ${what}; nodes and clients take them by themselves`;
  }
  return renewals.some(({ state }) => state === 'ends with its CA')
    ? "no certificate outlives its CA: 'mokv cert rotate-ca' leads to a new one"
    : 'nothing is due; --force renews anyway';
}
