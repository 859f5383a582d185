import { dirname, resolve } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { race } from '../../shared/async/abort.ts';
import { MokvError, messageOf, withHint } from '../../shared/errors.ts';
import { errnoCodeOf, missingPathOf } from '../../shared/files/file-error.ts';
import { readTextFile } from '../../shared/files/small-file.ts';
import { refusal } from '../../shared/safety-checks.ts';
import { sh } from '../../shared/text/hint.ts';
import { checkAddresses } from '../config/check-addresses.ts';
import { checkTlsFiles } from '../config/check-tls-files.ts';
import { type ConfigKeyName, environmentNameOf, tlsFileKeys } from '../config/config-keys.ts';
import { withConfigSource } from '../config/error-source.ts';
import type { LoadedConfig } from '../config/load-config.ts';
import { readManagedEntries } from '../config/managed-file.ts';
import { foundsAlone, type NodeConfig, type NodeSecurity } from '../config/node-config.ts';
import { filesToProvision, provision } from '../config/provision.ts';
import { holdWarnings } from '../config/warnings.ts';
import { advertisedEndpoint } from '../gossip/addresses.ts';
import { lostDataError, readFoundingRecord } from '../membership/founding-record.ts';
import { rejectUnfinishedJoin } from '../membership/invitations/join-file.ts';
import type { Logger } from '../runtime/logger.ts';
import { rejectUnusableAuditFile } from '../security/audit/open-audit.ts';
import {
  checkRememberedData,
  markNewAuthority,
  renewAtStartup,
  type StartupRenewal,
} from '../security/managed/prepare-managed.ts';
import { Revocations } from '../security/tls/revocations.ts';
import { parseAclModel } from '../server/access/acl-model.ts';
import { policyCopyPath, readRules } from '../server/access/rule-files.ts';
import { checkAppending, checkDataDirectory, checkDirectory } from '../storage/check-access.ts';
import { exists } from '../storage/directory.ts';
import { readDataOwner, rejectForeignData } from '../storage/node-file.ts';
import { asidePath } from '../storage/set-aside.ts';
import { checkGossipKey } from './start-gossip.ts';

const limits = { backupDirectoryMs: 3000 } as const;

/**
 * Runs the preflight checks, renews a managed node's certificates and generates the first-start files. Resolves with
 * the paths of the latter only. Errors are prefixed with the offending config file line.
 */
export async function prepareStart(loaded: LoadedConfig, log: Logger): Promise<readonly string[]> {
  await checkPathsAndAddresses(loaded, log);
  await markNewAuthority(loaded);
  const renewal = await renewAtStartup(loaded.config, 'write', log);
  await checkProvisioning(loaded, []);
  const created = await provision(loaded, new Date());
  await checkFiles(loaded, log, [], renewal && { ...renewal, files: [] });
  if (renewal === undefined && created.length === 0) warnOfUnusedHosts(loaded, log);
  return created;
}

function warnOfUnusedHosts({ values }: LoadedConfig, log: Logger): void {
  if (values['tls-hosts'].length === 0) return;
  const warning =
    "tls-hosts has no effect on an unmanaged node: run 'mokv init', or issue a certificate with these names";
  log.warn({ warning }, 'TLS');
}

/**
 * Dry run of `prepareStart` that resolves with the paths it would create and renew. A port or data directory in use
 * is not an error, because the node may be running.
 */
export async function checkStart(
  loaded: LoadedConfig,
  log: Logger,
): Promise<Record<'missing' | 'due', readonly string[]>> {
  await checkPathsAndAddresses(loaded, log);
  const renewal = await renewAtStartup(loaded.config, 'dry run', log);
  const due = renewal?.files ?? [];
  const missing = await checkProvisioning(loaded, due);
  await checkFiles(loaded, log, missing, renewal);
  if (renewal === undefined && missing.length === 0) warnOfUnusedHosts(loaded, log);
  // Also resolve the advertised gossip address. A real startup defers this until health probes are being served,
  // because it may have to wait for DNS.
  const { bindAddress, advertised } = loaded.config;
  await advertisedEndpoint({ bindAddress, advertisedAddress: advertised.gossip, log }).catch(
    withConfigSource(loaded, ['advertise-addr']),
  );
  return { missing, due };
}

/**
 * Checks the directories and listen addresses. Runs first, so that no certificate is issued for a wrong name or
 * address.
 */
export async function checkPathsAndAddresses(loaded: LoadedConfig, log: Logger): Promise<void> {
  const { config } = loaded;
  const { dataDir, backup } = config;
  await rejectUnfinishedJoin(config);
  await checkDataDirectory(dataDir).catch(withConfigSource(loaded, ['data-dir']));
  await rejectInheritedInsecure(loaded);
  await rejectForeignData(dataDir, config.nodeName).catch(
    withConfigSource(loaded, ['data-dir', 'node-name']),
  );
  await checkRememberedData(config, log);
  await rejectLostData(config);
  for (const warning of holdWarnings(loaded)) log.warn({ warning }, 'hold-version');
  await checkAuditFile(config).catch(withConfigSource(loaded, ['audit-file']));
  if (backup !== undefined) {
    await checkBackupDirectory(backup.directory, log).catch(
      withConfigSource(loaded, ['backup-dir']),
    );
  }
  await checkAddresses(loaded, log);
  if (config.bootstrap) await checkEmptyInputs(loaded);
}

/** Runs before the directory is initialized, which would keep `mokv data restore` from using it. */
async function rejectLostData(config: NodeConfig): Promise<void> {
  if ((await readDataOwner(config.dataDir)) !== undefined) return;
  if ((await readFoundingRecord(config)) === 'alone') throw lostDataError(config);
}

/** The variable may have been exported for a client. Only a node with TLS has a copy of its policy, or managed.yaml. */
async function rejectInheritedInsecure({ config, values, sources }: LoadedConfig): Promise<void> {
  const { security, dataDir } = config;
  if (security !== undefined || sources.insecure.type !== 'environment') return;
  const certDir = values['cert-dir'];
  const managed = certDir ? await readManagedEntries(certDir) : undefined;
  const isManaged = managed?.some(
    ({ key, value }) => key === 'data-dir' && resolve(certDir, `${value}`) === dataDir,
  );
  const isAside = dataDir.startsWith(asidePath(dirname(dataDir), ''));
  const served = isAside ? [dataDir, dirname(dataDir)] : [dataDir];
  const copies = await Promise.all(served.map((dir) => exists(policyCopyPath(dir))));
  if (!isManaged && !copies.includes(true)) return;
  const message = `MOKV_INSECURE would disable TLS for ${dataDir}, which belongs to a node with TLS`;
  throw new MokvError('CONFIG', message, {
    hint: 'unset MOKV_INSECURE; to give anyone full access to this data, pass --insecure or set insecure in the config file',
  });
}

/**
 * Call this for a node that bootstraps. An empty variable counts as unset, but is often the output of a command that
 * failed, as in MOKV_JOIN="$(mokv invite -q)".
 */
export async function checkEmptyInputs(loaded: LoadedConfig): Promise<void> {
  const { config, sources } = loaded;
  const isIntended =
    foundsAlone(config) && (sources.bootstrap.type !== 'default' || config.founders.length > 0);
  // Even a node that is meant to bootstrap may already have its data in the directory that the variable should name.
  const empty = loaded.emptyInputs.filter(
    (name) => !isIntended || name === environmentNameOf('data-dir'),
  );
  if (empty.length === 0 || (await readDataOwner(config.dataDir)) !== undefined) return;
  const subject = `${empty.join(', ')} ${empty.length === 1 ? 'is' : 'are'} empty`;
  const message = `${subject}, so this node would create a new cluster in ${config.dataDir}`;
  const flag = empty.includes(environmentNameOf('data-dir')) ? '' : ' or pass --bootstrap';
  const hint = `to use an existing cluster, supply the value; to create one, unset it${flag}`;
  throw refusal({ check: 'empty-setting', message, hint }, 'CONFIG');
}

/** Resolves with the paths of the first-start files, after checking that they can be created. */
async function checkProvisioning(
  loaded: LoadedConfig,
  renewed: readonly string[],
): Promise<readonly string[]> {
  const missing = await filesToProvision(loaded, renewed);
  if (missing[0] !== undefined) await checkDirectory(dirname(missing[0]));
  return missing;
}

/** Validates the files by loading them as the node will. Files listed in `missing` are allowed not to exist. */
async function checkFiles(
  loaded: LoadedConfig,
  log: Logger,
  missing: readonly string[],
  renewal: StartupRenewal | undefined,
): Promise<void> {
  const check = async (keys: readonly ConfigKeyName[], reading: Promise<unknown>) => {
    await reading.catch((error: unknown) => {
      if (!missing.includes(missingPathOf(error) ?? '')) withConfigSource(loaded, keys)(error);
    });
  };
  const { config } = loaded;
  const { security } = config;
  await check(tlsFileKeys, checkCertificates(config, log, renewal));
  await check(['gossip-key-file'], checkGossipKey(config));
  if (security === undefined) return;
  await check(['acl-model-file'], checkModel(security.acl.modelFile));
  await check(['acl-policy-file'], checkPolicy(security, config.dataDir));
  await check(['tls-crl-file'], checkRevocations(security, missing));
}

async function checkCertificates(
  config: NodeConfig,
  log: Logger,
  renewal: StartupRenewal | undefined,
): Promise<void> {
  const { files, failure } = renewal ?? {};
  const warnings = await checkTlsFiles(config, new Date(), files).catch((error: unknown) => {
    if (failure === undefined || !(error instanceof MokvError))
      throw withClusterHint(error, config);
    throw withHint(error, `${failure.message}; ${failure.hint}`);
  });
  if (failure !== undefined) log.warn({ warning: `${failure.message}; ${failure.hint}` }, 'TLS');
  for (const warning of warnings) log.warn({ warning }, 'TLS');
}

/** Adds a hint for missing certificates in a multi-node cluster, where they must come from a shared CA. */
function withClusterHint(error: unknown, config: NodeConfig): unknown {
  const { nodeName, founders, startJoinAddresses } = config;
  const isAlone = founders.length === 0 && startJoinAddresses.length === 0;
  if (isAlone || !(error instanceof MokvError) || missingPathOf(error) === undefined) return error;
  const instruction = founders.includes(nodeName)
    ? `run '${sh`mokv cert node ${founders}`}' on one machine`
    : `run '${sh`mokv cert node ${nodeName}`}' on the machine with the cluster's CA key`;
  const hint = `${instruction}, then copy ~/.mokv/nodes/${nodeName} from that machine to this node's cert-dir`;
  const invitation =
    founders.length > 0
      ? ''
      : "; or run 'mokv invite' on a member, and use the command that it prints";
  return withHint(error, hint + invitation);
}

async function checkModel(file: string): Promise<void> {
  parseAclModel(await readTextFile(file), file);
}

/** Validates the ACL policy file. `checkModel` has already validated the model file, so any error is in the policy. */
async function checkPolicy({ acl }: NodeSecurity, dataDir: string): Promise<void> {
  await readRules(acl).catch(async (error: unknown) => {
    const copy = policyCopyPath(dataDir);
    if (!(error instanceof MokvError) || !(await exists(copy))) throw error;
    const hints = [`the last active policy is saved in ${copy}`, error.hint ?? []].flat();
    throw withHint(error, hints.join('; '));
  });
}

async function checkRevocations(
  { crlFile, serverTls, peerTls }: NodeSecurity,
  missing: readonly string[],
): Promise<void> {
  if (crlFile === undefined) return;
  // Skip CA files that don't exist yet, since they cannot have signed a CRL.
  const caFiles = [serverTls.caFile, peerTls.caFile].filter((file) => !missing.includes(file));
  await new Revocations(crlFile, caFiles, () => undefined).load();
}

async function checkAuditFile({ audit: { file }, dataDir }: NodeConfig): Promise<void> {
  if (file === 'stdout' || file === 'stderr') return;
  await checkAppending(file).catch((error: unknown) => {
    const isCreatedAtStartup = `${dataDir}/`.startsWith(`${dirname(file)}/`);
    if (!isCreatedAtStartup || errnoCodeOf(error) !== 'ENOENT')
      rejectUnusableAuditFile(file, error);
  });
}

/**
 * Checks backup-dir, failing only if the path can never be a directory. An unmounted, read-only or hung volume must not
 * block startup, because all voters may share it. Backups keep reporting the problem until it is fixed.
 */
async function checkBackupDirectory(directory: string, log: Logger): Promise<void> {
  const checking = checkDirectory(directory).then(
    () => undefined,
    (error: unknown) => {
      if (error instanceof MokvError && error.code === 'CONFIG') throw error;
      return messageOf(error);
    },
  );
  const hanging = delay(limits.backupDirectoryMs, `timed out accessing ${directory}`, {
    ref: false,
  });
  const reason = await race(checking, hanging);
  if (reason !== undefined) log.warn({ reason }, 'backup-dir cannot be used');
}
