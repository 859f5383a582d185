import { makeSecrets } from '../../../pki/kubernetes-secrets.ts';
import { builtInProfiles } from '../../../pki/profiles.ts';
import { inClusterApi } from '../../../shared/net/kubernetes-api.ts';
import { argument, flag, parseWholeNumber } from '../../arguments/flags.ts';
import { defineCommand, type LocalRun } from '../../command-context.ts';
import { printResult } from '../../output/output.ts';
import { daysFlag, filesSchema, hostFlag, validityMsOf } from './directory.ts';

const flags = [
  flag('--pods <n>', 'how many pods get a certificate', parseWholeNumber).default(7),
  flag('--users <names>', 'users that get a certificate, separated by commas').default('root'),
  hostFlag,
  daysFlag(),
  flag('--gossip-only', 'make only the gossip key: somebody else issues the certificates'),
];

export const kubernetesCommand = defineCommand({
  sentence: 'In a pod: create or renew the Secrets of a StatefulSet.',
  examples: [
    'mokv cert kubernetes mokv --host mokv.default.svc --users root,app',
    'mokv cert kubernetes mokv --gossip-only',
  ],
  exitCodes: [0, 2, 5, 6],
  arguments: [argument('<statefulset>', 'its name, with which the names of the Secrets begin')],
  flags,
  connection: 'none',
  schema: filesSchema,
  action: makeAll,
});

async function makeAll(run: LocalRun<typeof flags>, name: string): Promise<void> {
  const { pods, users, host: hosts = [], gossipOnly } = run.options;
  const validityMs = validityMsOf(run.options) ?? builtInProfiles.server.validityMs;
  const certificates = gossipOnly
    ? undefined
    : { pods, hosts, users: users.split(','), validityMs };
  const secrets = await makeSecrets(inClusterApi(), { name, certificates, now: new Date() });
  const lines = Object.entries(secrets).filter(([, names]) => names.length > 0);
  const text = lines.map(([verb, names]) => `${verb} ${names.join(' ')}`).join('\n');
  await printResult(run, { text, record: secrets });
}
