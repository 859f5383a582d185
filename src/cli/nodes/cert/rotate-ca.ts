import { join } from 'node:path';
import { resolveConnection } from '../../../client/contexts/resolve-connection.ts';
import { authorityPaths, type Rotation, readRotation } from '../../../pki/ca-directory.ts';
import { isPresent } from '../../../pki/certificate-files.ts';
import { readCertificates } from '../../../pki/inspect-certificate.ts';
import {
  dropOldAuthority,
  issueFromNewAuthority,
  rejectOldCertificates,
  trustNewAuthority,
} from '../../../pki/rotation.ts';
import { MokvError } from '../../../shared/errors.ts';
import { withClient } from '../../arguments/connection-options.ts';
import { argument, flag } from '../../arguments/flags.ts';
import { defineCommand, type Run, withOptions } from '../../command-context.ts';
import { hasCode, wrapError } from '../../errors.ts';
import { printResult } from '../../output/output.ts';
import { rootFilesIn } from '../root-files.ts';
import { dirFlag, resolveCertDir } from './directory.ts';
import { awaitProgress, type NodeProgress, type RotationTarget } from './rotation-progress.ts';

const steps = ['trust', 'issue', 'drop'] as const;

type Step = (typeof steps)[number];

const flags = [
  dirFlag,
  flag('--force', 'skip checking that the nodes have applied the previous step'),
];

export const rotateCaCommand = defineCommand({
  sentence: 'Rotate to a new CA in three steps, or show the progress.',
  examples: [
    'mokv cert rotate-ca trust   # then copy nodes/NAME/*.pem to each node',
    'mokv cert rotate-ca issue   # then copy them again',
    'mokv cert rotate-ca drop    # then copy them again',
    'mokv cert rotate-ca',
  ],
  exitCodes: [0, 2, 5, 6, 8],
  arguments: [
    argument(
      '[step]',
      'rotation step: trust both CAs, issue certificates from the new CA, or drop the old CA',
    ).choices(steps),
  ],
  flags,
  timeout: '10s',
  schema: ({ z }) => {
    const node = z.object({
      id: z.string(),
      lacks: z
        .string()
        .nullable()
        .describe('why the node has not applied the step, or null if it has'),
      old_connections: z
        .array(z.string())
        .describe('users connected with a certificate from the old CA'),
    });
    return z.object({
      step: z.enum([...steps, 'none']).describe('last step completed in the certificate directory'),
      made: z.array(z.string()),
      nodes: z
        .array(node)
        .describe('node states before this step; empty if the nodes were not checked'),
    });
  },
  action: (run, step: Step | undefined) =>
    step === undefined ? showProgress(run) : runStep(run, step),
});

async function runStep(run: Run<typeof flags>, step: Step): Promise<void> {
  const directory = resolveCertDir(run);
  const rotation = await readRotation(directory);
  checkStepOrder(step, rotation);
  if (rotation === undefined && !run.options.force) await requireCaKey(directory);
  const now = new Date();
  if (step === 'drop' && rotation) await rejectOldCertificates(directory, rotation, now);
  // Check that the nodes have applied the previous rotation step. Skip the check when rerunning the current step, e.g.
  // after an interruption, because steps are idempotent.
  const mustCheck = rotation !== undefined && rotation.step !== step && !run.options.force;
  const nodes = mustCheck ? await checkNodes(run, rotation).catch(rethrowUnreachable) : [];
  requireAllApplied(nodes, directory, '; --force continues anyway, but locks those nodes out');
  const made = await writeStep(directory, step, rotation, now);
  const lines = [
    ...made.map((path) => `made ${path}`),
    ...oldConnectionsText(nodes),
    `next: copy ${join(directory, 'nodes/NAME/*.pem')} to each node, ${forClients[step]}`,
    `then: ${nextCommand[step]}`,
  ];
  await printResult(run, { lines, record: { step, made, nodes } });
}

/**
 * Throws if the directory has no CA key. Node and user directories also contain a ca.pem, so this check prevents
 * creating a new CA in one of them by mistake.
 */
async function requireCaKey(directory: string): Promise<void> {
  const { key } = authorityPaths(directory);
  if (await isPresent(key)) return;
  throw new MokvError('CONFIG', `not a CA directory: ${key} not found`, {
    hint: 'specify the CA directory with --dir, or pass --force if the CA key is lost',
  });
}

function rethrowUnreachable(error: unknown): never {
  if (!hasCode(error, 'UNAVAILABLE')) throw error;
  throw wrapError(error, {
    hint: 'cannot verify that the nodes applied the previous step: specify a node with -e, or skip the check with --force',
  });
}

function writeStep(
  directory: string,
  step: Step,
  rotation: Rotation | undefined,
  now: Date,
): Promise<string[]> {
  if (step === 'trust' || rotation === undefined) return trustNewAuthority(directory, now);
  if (step === 'issue') return issueFromNewAuthority(directory, now);
  return dropOldAuthority(directory, rotation, now);
}

const forClients: Readonly<Record<Step, string>> = {
  trust: 'and ca.pem to every client: clients without it will reject the nodes after the next step',
  issue: 'and send each user their new certificate and key',
  drop: 'and ca.pem to every client',
};

const nextCommand: Readonly<Record<Step, string>> = {
  trust: 'mokv cert rotate-ca issue',
  issue: 'mokv cert rotate-ca drop',
  drop: "run 'mokv cert rotate-ca' to check that all nodes have dropped the old CA",
};

function checkStepOrder(step: Step, rotation: Rotation | undefined): void {
  const next = rotation === undefined ? 'trust' : rotation.step === 'trust' ? 'issue' : 'drop';
  if (step === next || step === rotation?.step) return;
  const state =
    rotation === undefined ? 'no CA rotation is in progress' : `the last step was ${rotation.step}`;
  throw new MokvError('CONFIG', `${step} is not the next step: ${state}`, {
    hint: `mokv cert rotate-ca ${next}`,
  });
}

async function showProgress(run: Run<typeof flags>): Promise<void> {
  const directory = resolveCertDir(run);
  const rotation = await readRotation(directory);
  const nodes = await checkNodes(run, rotation);
  const step = rotation?.step ?? 'none';
  const isApplied = nodes.every(({ lacks }) => lacks === null);
  const done = rotation === undefined ? 'has the CAs of ca.pem' : `has taken the step ${step}`;
  const next =
    rotation === undefined
      ? "no CA rotation is in progress; start one with 'mokv cert rotate-ca trust'"
      : `next: ${nextCommand[rotation.step]}`;
  const lines = [
    ...nodes.map(({ id, lacks }) => `${id} ${lacks ?? done}`),
    ...oldConnectionsText(nodes),
    ...(isApplied ? [next] : []),
  ];
  await printResult(run, { lines, record: { step, made: [], nodes } });
  requireAllApplied(nodes, directory, '');
}

function oldConnectionsText(nodes: readonly NodeProgress[]): string[] {
  const names = new Set(nodes.flatMap(({ old_connections }) => old_connections));
  if (names.size === 0) return [];
  return [
    `still connected with a certificate of the old CA: ${[...names].join(', ')}; users without a new certificate lose access when the old CA is dropped`,
  ];
}

function requireAllApplied(
  nodes: readonly NodeProgress[],
  directory: string,
  orElse: string,
): void {
  const lagging = nodes.filter(({ lacks }) => lacks !== null);
  if (lagging.length === 0) return;
  throw new MokvError('UNHEALTHY', lagging.map(({ id, lacks }) => `${id} ${lacks}`).join('; '), {
    hint: `copy ${join(directory, 'nodes/NAME/*.pem')} to each of these nodes${orElse}`,
  });
}

async function checkNodes(
  run: Run<typeof flags>,
  rotation: Rotation | undefined,
): Promise<NodeProgress[]> {
  const directory = resolveCertDir(run);
  const goal = await readGoal(directory, rotation);
  const asRoot = withOptions(run, { ...run.options, ...(await defaultIdentity(run, directory)) });
  return withClient(asRoot, ({ cluster }, call) => awaitProgress(cluster, goal, call));
}

async function readGoal(
  directory: string,
  rotation: Rotation | undefined,
): Promise<RotationTarget> {
  if (rotation !== undefined) {
    return {
      step: rotation.step,
      old: rotation.old.fingerprint256,
      new: rotation.new.fingerprint256,
    };
  }
  const trusted = await readCertificates(authorityPaths(directory).certificate);
  return { step: 'none', trusted: trusted.map(({ fingerprint256 }) => fingerprint256) };
}

/**
 * Returns the default credentials for connecting to the cluster: the root user's files in the CA directory, which each
 * rotation step keeps up to date. Flags, environment variables and contexts take precedence.
 */
async function defaultIdentity(run: Run<typeof flags>, directory: string) {
  const { environment, options } = run;
  const { security } = await resolveConnection(
    { ...environment, home: environment.home ?? directory },
    options,
  );
  if (security.type !== 'tls') return {};
  const files = rootFilesIn(directory);
  const names = ['cacert', 'cert', 'key'] as const;
  return Object.fromEntries(
    names.filter((name) => security[name].source === 'default').map((name) => [name, files[name]]),
  );
}
