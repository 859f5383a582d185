import { type Command, Option } from 'commander';
import { makeSecrets } from '../../../pki/kubernetes-secrets.ts';
import { builtInProfiles } from '../../../pki/profiles.ts';
import { inClusterApi } from '../../../shared/kubernetes-api.ts';
import { parseWholeNumber } from '../../arguments/flags.ts';
import { addSubcommand } from '../../arguments/subcommands.ts';
import type { CommandContext } from '../../command-context.ts';
import { type OutputOptions, printResult } from '../../output/output.ts';
import { addOutputOptions } from '../../output/output-options.ts';
import { addDaysOption, addHostOption, dayMs } from './directory.ts';

export function registerKubernetes(cert: Command, context: CommandContext): void {
  const command = addSubcommand(cert, 'kubernetes', {
    sentence: 'In a pod: make the Secrets of a StatefulSet, and renew those that are due.',
    examples: [
      'mokv cert kubernetes mokv --host mokv.default.svc --users root,app',
      'mokv cert kubernetes mokv --gossip-only',
    ],
    exitCodes: [0, 2, 5, 6],
  });
  command.argument('<statefulset>', 'its name, with which the names of the Secrets begin');
  command.addOption(
    new Option('--pods <n>', 'how many pods get a certificate')
      .argParser(parseWholeNumber)
      .default(7),
  );
  command.option('--users <names>', 'users that get a certificate, separated by commas', 'root');
  addHostOption(command);
  addDaysOption(command);
  command.option(
    '--gossip-only',
    'make only the gossip key: somebody else issues the certificates',
  );
  addOutputOptions(command);
  command.action((name: string, options: KubernetesOptions) => makeAll(context, name, options));
}

interface KubernetesOptions extends OutputOptions {
  readonly pods: number;
  readonly users: string;
  readonly host?: readonly string[];
  readonly days?: number;
  readonly gossipOnly?: boolean;
}

async function makeAll(
  context: CommandContext,
  name: string,
  options: KubernetesOptions,
): Promise<void> {
  const { pods, users, host: hosts = [], days, gossipOnly } = options;
  const validityMs = days === undefined ? builtInProfiles.server.validityMs : days * dayMs;
  const certificates = gossipOnly
    ? undefined
    : { pods, hosts, users: users.split(','), validityMs };
  const secrets = await makeSecrets(inClusterApi(), { name, certificates, now: new Date() });
  const lines = Object.entries(secrets).filter(([, names]) => names.length > 0);
  const text = lines.map(([verb, names]) => `${verb} ${names.join(' ')}`).join('\n');
  await printResult(context, options, { text, record: secrets });
}
