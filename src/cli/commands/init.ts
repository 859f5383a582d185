import { existsSync, statSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { defaultCertDir, systemCertDir } from '../../client/contexts/local-node.ts';
import { readConfigFile } from '../../node/config/config-file.ts';
import { configFileKey, configKeyNames, environmentNameOf } from '../../node/config/config-keys.ts';
import type { ConfigInput } from '../../node/config/config-source.ts';
import type { LoadedConfig } from '../../node/config/load-config.ts';
import { managedFileIn, readManagedFile } from '../../node/config/managed-file.ts';
import { findExistingName, type InitResult, initNode } from '../../node/start/init-node.ts';
import { MokvError } from '../../shared/errors.ts';
import { formatHostPort } from '../../shared/net/host-port.ts';
import { sh } from '../../shared/text/hint.ts';
import { shellWord } from '../../shared/text/shell-word.ts';
import { defineCommand, type LocalRun } from '../framework/command-context.ts';
import { configVariables } from '../framework/environment.ts';
import { printNote, printResult, printWarning } from '../framework/output/output.ts';
import { createWarningPrinter } from './serve/check-config.ts';
import { configFlags, settingsOf } from './serve/config-flags.ts';
import { joinFlag, joinIfInvited, takeJoinOption } from './serve/join-option.ts';
import { loadNodeConfig, loadWithLastHold } from './serve/node-config.ts';
import type { NodeFlags } from './shared/nodes/child-node.ts';

const limits = {
  /** How long to wait for a running node to notice managed.yaml, which takes up to two seconds. */
  noticeMs: 3000,
  pollMs: 100,
} as const;

const systemConfigFile = '/etc/mokv/mokv.yaml';

type Flags = ConfigInput['flags'];

const initFlags = [joinFlag, ...configFlags];

export const command = defineCommand({
  sentence: 'Set up a node that renews its certificates and remembers its settings.',
  examples: [
    'mokv init --bind-addr 0.0.0.0:8401',
    'mokv init --join @invitation',
    'mokv init --tls-hosts kv.example.com',
  ],
  exitCodes: [0, 2, 6],
  notes: `Prepares cert-dir and exits; 'mokv serve' then needs no flags. Creates a CA if there is none,
unless --join fetches the cluster's.
To convert an existing node, put its CA's ca-key.pem in cert-dir first. The node may be running.
As root, reads ${systemConfigFile} if it exists, and acts as the owner of cert-dir.`,
  flags: initFlags,
  formats: ['plain', 'json'],
  connection: 'none',
  schema: ({ z }) =>
    z.object({
      node: z.string(),
      cert_dir: z.string(),
      data_dir: z.string(),
      new_ca: z.boolean().describe('whether a CA was created'),
    }),
  action: init,
});

async function init(run: LocalRun<typeof initFlags>): Promise<void> {
  const cliDirectory = defaultCertDir(run.environment);
  const hasDefaultCa = existsSync(`${cliDirectory}/ca.pem`);
  const given = withSystemConfig(settingsOf(run.options), hasDefaultCa);
  await rejectOverriddenFlags(given);
  const { flags, notes } = await joinIfInvited(
    run,
    given,
    takeJoinOption(run.options.join),
    becomeOwnerOf,
  );
  for (const note of notes) await printNote(run, note);
  const directory = (await loadNodeConfig(run, flags)).values['cert-dir'];
  const hasOtherDefault = cliDirectory !== directory && hasDefaultCa;
  becomeOwnerOf(directory);
  const loaded = await loadWithExistingName(run, flags);
  const result = await initNode(loaded, createWarningPrinter(run));
  const isRunning = await awaitConversion(directory, result);
  // A running node has added the flags that it was started with.
  const { nodeName, dataDir } = (await loadNodeConfig(run, flags)).config;
  await printResult(run, {
    lines: [
      `OK ${nodeName} manages its certificates in ${directory}${result.hasNewAuthority ? ', with a new CA' : ''}`,
      `its settings are in ${managedFileIn(directory)}`,
      isRunning
        ? 'the running node is now managed; only changed settings need a restart'
        : formatNextStep(loaded, flags, result),
    ],
    record: {
      node: nodeName,
      cert_dir: directory,
      data_dir: dataDir,
      new_ca: result.hasNewAuthority,
    },
  });
  if (
    hasOtherDefault ||
    (directory !== cliDirectory && directory !== systemCertDir && !run.environment.certDir)
  ) {
    await printWarning(
      run,
      `other mokv commands look for certificates in ${cliDirectory}`,
      `export MOKV_CERT_DIR=${shellWord(directory)}`,
    );
  }
}

/** As root or the service's user, defaults to the systemd service's config file. */
function withSystemConfig(flags: NodeFlags, hasOwnNode: boolean): NodeFlags {
  const isChosen = ([configFileKey, 'cert-dir'] as const).some(
    (key) => flags[key] !== undefined || configVariables()[environmentNameOf(key)],
  );
  if (isChosen || !existsSync(systemConfigFile)) return flags;
  const owner = statSync(systemCertDir, { throwIfNoEntry: false })?.uid;
  if ([0, owner].includes(process.getuid?.()))
    return { ...flags, [configFileKey]: systemConfigFile };
  if (hasOwnNode) return flags;
  // A forgotten sudo would otherwise spend the invitation on a directory that the service never reads.
  throw new MokvError('USAGE', 'setting up the mokv service requires root', {
    hint: 'run the command with sudo, or pass --cert-dir ~/.mokv for a node that you start yourself',
  });
}

/** The config file takes precedence over remembered settings, so the node would ignore a flag that contradicts it. */
async function rejectOverriddenFlags(flags: NodeFlags): Promise<void> {
  const path = flags[configFileKey] ?? configVariables()[environmentNameOf(configFileKey)];
  // cert-dir is never remembered, so the node gets that flag again.
  const entries = path
    ? (await readConfigFile(String(path))).filter(({ key }) => key !== 'cert-dir')
    : [];
  const entry = entries.find(({ key, value }) => String(flags[key] ?? value) !== String(value));
  if (entry === undefined) return;
  throw new MokvError('USAGE', `${path} would override --${entry.key} when the node starts`, {
    hint: `change ${entry.key} in that file instead`,
  });
}

/** Drops root privileges for good, so that the node's user owns the new files and the checks use its permissions. */
function becomeOwnerOf(directory: string): void {
  if (process.getuid?.() !== 0 || !existsSync(directory)) return;
  const { uid, gid } = statSync(directory);
  if (uid === 0) return;
  process.setgroups?.([]);
  process.setgid?.(gid);
  process.setuid?.(uid);
}

async function loadWithExistingName(run: LocalRun, flags: Flags): Promise<LoadedConfig> {
  const loaded = await loadWithLastHold(run, flags);
  if (loaded.sources['node-name'].type !== 'default') return loaded;
  return loadWithLastHold(run, { ...flags, 'node-name': await findExistingName(loaded) });
}

/** Resolves with whether a running node has just become managed, so that a following `mokv invite` finds it ready. */
async function awaitConversion(directory: string, { isConversion }: InitResult): Promise<boolean> {
  if (!isConversion) return false;
  for (let waitedMs = 0; waitedMs < limits.noticeMs; waitedMs += limits.pollMs) {
    await delay(limits.pollMs);
    if ((await readManagedFile(directory))?.hadData) return true;
  }
  return false;
}

function formatNextStep(
  { config }: LoadedConfig,
  flags: Flags,
  { hasData, file }: InitResult,
): string {
  const needed = ([configFileKey, ...configKeyNames] as const)
    .filter(
      (key) => (flags[key] ?? '') !== '' && !(key in file.settings) && key !== 'start-join-addrs',
    )
    .map((key) => ` ${sh`--${key}=${String(flags[key])}`}`);
  const isSystem = flags[configFileKey] === systemConfigFile;
  const service = hasData ? 'sudo systemctl restart mokv' : 'sudo systemctl enable --now mokv';
  const start = isSystem ? service : `mokv serve${needed.join('')}`;
  const when = hasData
    ? 'changed settings other than tls-hosts apply at the next start'
    : 'start the node';
  return `${when} (on ${formatHostPort(config.rpcAddress)}): ${start}`;
}
