import { ensureSecrets } from '../../../pki/kubernetes-secrets.ts';
import { builtInProfiles } from '../../../pki/profiles.ts';
import { inClusterApi } from '../../../shared/net/kubernetes-api.ts';
import { argument, flag, parseWholeNumber } from '../../framework/arguments/flags.ts';
import { defineCommand, type LocalRun } from '../../framework/command-context.ts';
import { printResult } from '../../framework/output/output.ts';
import { daysFlag, filesSchema, hostFlag, validityMsOf } from './directory.ts';

const flags = [
  flag('--pods <n>', 'number of pods to issue certificates for', parseWholeNumber).default(7),
  flag('--users <names>', 'comma-separated users to issue certificates for').default('root'),
  hostFlag,
  daysFlag(),
  flag('--gossip-only', 'generate only the gossip key, if certificates are issued externally'),
];

export const kubernetesCommand = defineCommand({
  sentence: "Create or renew a StatefulSet's Secrets from inside a pod.",
  examples: [
    'mokv cert kubernetes mokv --host mokv.default.svc --users root,app',
    'mokv cert kubernetes mokv --gossip-only',
  ],
  exitCodes: [0, 2, 5, 6],
  arguments: [
    argument('<statefulset>', 'StatefulSet name, used as the prefix of the Secret names'),
  ],
  flags,
  connection: 'none',
  schema: filesSchema,
  action: provisionSecrets,
});

async function provisionSecrets(run: LocalRun<typeof flags>, name: string): Promise<void> {
  const { pods, users, host: hosts = [], gossipOnly } = run.options;
  const validityMs = validityMsOf(run.options) ?? builtInProfiles.server.validityMs;
  const certificates = gossipOnly
    ? undefined
    : { pods, hosts, users: users.split(','), validityMs };
  const secrets = await ensureSecrets(inClusterApi(), { name, certificates, now: new Date() });
  const lines = Object.entries(secrets).filter(([, names]) => names.length > 0);
  const text = lines.map(([verb, names]) => `${verb} ${names.join(' ')}`).join('\n');
  await printResult(run, { text, record: secrets });
}
