import { join } from 'node:path';
import type { LoadedAuthority } from '../../pki/authority.ts';
import { MokvError, messageOf } from '../../shared/errors.ts';
import {
  isRemembering,
  type ManagedFile,
  managedFileIn,
  readManagedFile,
  updateManagedFile,
} from '../config/managed-file.ts';
import type { ManagedConfig, NodeConfig } from '../config/node-config.ts';
import type { Alarms } from '../observability/alarms.ts';
import type { Logger } from '../runtime/logger.ts';
import { withConfigurationFile } from '../runtime/spare-threads.ts';
import { exists } from '../storage/directory.ts';
import type { Certificates } from '../tls/certificates.ts';
import {
  findOtherDataDir,
  localEndpoint,
  managesCertificates,
  renewalFailureHint,
  trialEndpoint,
  unmanagedError,
} from './managed-directory.ts';
import { planRenewal, type RenewalInput, reissue } from './own-certificates.ts';

const limits = {
  /** While a member is unreachable, new addresses are added to the remembered ones. */
  membersMax: 64,
} as const;

export interface ManagedNodeOptions {
  readonly config: NodeConfig;
  readonly log: Logger;
  readonly alarms: Pick<Alarms, 'raise' | 'clear'>;
  readonly certificates: Certificates | undefined;
}

/** What the running node knows about its cluster. */
export interface ClusterFacts extends Pick<RenewalInput, 'isRevoked' | 'advertisedHost'> {
  /** The other members' gossip addresses. */
  readonly members: readonly string[];
  /** Whether `members` lists all of them at addresses that have worked, so that other addresses can be dropped. */
  readonly isComplete: boolean;
  readonly hasCluster: boolean;
}

/** Keeps a node's certificates and managed.yaml current. On an unmanaged node, it never writes a file. */
export class ManagedNode {
  readonly #options: ManagedNodeOptions;
  #cluster: (() => ClusterFacts) | undefined;
  #isManaged = false;
  #foreign: readonly string[] = [];
  /** Whether managed.yaml held this node's settings at the last check. Undefined before the first check. */
  #wasRemembering: boolean | undefined;

  constructor(options: ManagedNodeOptions) {
    this.#options = options;
  }

  /** Can change while the node runs, for example after `mokv init`. */
  get isManaged(): boolean {
    return this.#isManaged;
  }

  /** The cert-dir. Only meaningful on a managed node. */
  get directory(): string {
    return this.#options.config.managed?.directory ?? '';
  }

  /** Whether the node is responsible for the certificate with this use, such as `server` or `ca`. */
  manages(use: string): boolean {
    return this.#isManaged && !this.#foreign.includes(use);
  }

  /** Enables writes to managed.yaml. Call it once the node has started, so that a bad flag is never remembered. */
  follow(cluster: () => ClusterFacts): void {
    this.#cluster = cluster;
  }

  /** Resolves with the CA to sign with. Rejects with CONDITION_FAILED if the node is unmanaged. */
  async requireAuthority(holders: 'nodes' | 'users' = 'nodes'): Promise<LoadedAuthority> {
    const { config } = this.#options;
    const { readAuthority } = await import('../../pki/certificate-files.ts');
    const { readUserAuthority } = await import('../../pki/ca-directory.ts');
    const authority = await this.#withFile(async ({ directory }, file) => {
      if (!this.#isManaged) return undefined;
      // A trial CA that has issued node directories may be a production cluster's offline CA.
      if (!isRemembering(file) && (await exists(join(directory, 'nodes'))))
        throw offlineAuthorityError(config, directory);
      return holders === 'users' ? readUserAuthority(directory) : readAuthority(directory);
    });
    if (authority === undefined) throw unmanagedError(config);
    return authority;
  }

  /** Starts remembering the node's settings. */
  async remember(): Promise<void> {
    await this.#withFile((managed) => this.#save(managed, true));
  }

  /** Reissues the certificates that are due, and loads the TLS files. */
  async renew(): Promise<void> {
    await this.#withFile((managed, file) => this.#reissue(managed, file));
    await this.#reload();
  }

  /** Updates managed.yaml and the certificates. Never rejects: a failure raises an alarm. */
  async check(): Promise<void> {
    const { log, alarms } = this.#options;
    try {
      const hasChanged = await this.#withFile(async (managed, file) => {
        const isConverted = this.#wasRemembering === false && isRemembering(file);
        return (await this.#reissue(managed, file)) || isConverted;
      });
      if (hasChanged) await this.#reload();
      alarms.clear('renewal-failed');
    } catch (error) {
      alarms.raise({
        kind: 'renewal-failed',
        message: `cannot renew its certificates: ${messageOf(error)}`,
        remedy: renewalFailureHint(error, this.directory),
      });
    }
    // Last, because `mokv init` takes this write to mean that the node is ready.
    await this.#withFile((managed, file) => this.#save(managed, isRemembering(file))).catch(
      (error: unknown) => log.warn({ reason: messageOf(error) }, 'settings not remembered'),
    );
  }

  /** Rereads managed.yaml, and runs `work` unless the file is missing or belongs to another node. */
  async #withFile<Result>(
    work: (managed: ManagedConfig, file: ManagedFile) => Promise<Result>,
  ): Promise<Result | undefined> {
    const { managed } = this.#options.config;
    if (managed === undefined) return undefined;
    return withConfigurationFile(managedFileIn(managed.directory), async () => {
      const file = await readManagedFile(managed.directory);
      const isOwn = file !== undefined && !(await this.#isClaimedByOther(file));
      this.#isManaged = isOwn && (await managesCertificates(managed, file));
      if (isOwn) return work(managed, file);
      this.#wasRemembering = false;
      return undefined;
    });
  }

  /** Whether another node that shares cert-dir has started remembering its own settings. */
  async #isClaimedByOther(file: ManagedFile): Promise<boolean> {
    const { config } = this.#options;
    if (!isRemembering(file)) return false;
    if (file.settings['node-name'] !== config.nodeName) return true;
    return (
      this.#wasRemembering === false &&
      (await findOtherDataDir(config, this.directory, file)) !== undefined
    );
  }

  async #save(managed: ManagedConfig, remembers: boolean): Promise<void> {
    const { config } = this.#options;
    if (this.#cluster === undefined) return;
    const { members, isComplete, hasCluster } = this.#cluster();
    const isStart = this.#wasRemembering === undefined;
    await updateManagedFile(managed.directory, (file) => {
      if (!remembers) return isStart && this.#isManaged ? trialEndpoint(config, managed) : {};
      return {
        settings: this.#mergeSettings(managed, file),
        members: isComplete
          ? members
          : [...new Set([...file.members, ...members])].slice(-limits.membersMax),
        invitedBy: hasCluster ? [] : file.invitedBy,
        mayBootstrap: file.mayBootstrap && !hasCluster,
        hadData: file.hadData || hasCluster,
        endpoint: localEndpoint(config),
      };
    });
    this.#wasRemembering = remembers;
  }

  /** The most recent choice wins: this start's flags, or a later `mokv init` or edit. */
  #mergeSettings({ settings: own }: ManagedConfig, file: ManagedFile): ManagedFile['settings'] {
    const { settings: stored } = file;
    if (this.#wasRemembering === undefined || !isRemembering(file)) return { ...stored, ...own };
    if (this.#wasRemembering) return stored;
    // `mokv init` has converted the running node without knowing its flags.
    const { 'data-dir': _guessed, ...chosen } = stored;
    return { ...own, ...chosen };
  }

  /** Resolves with whether any certificate was issued. */
  async #reissue(managed: ManagedConfig, file: ManagedFile): Promise<boolean> {
    if (!this.#isManaged) return false;
    const { config, log } = this.#options;
    const input = {
      ...this.#cluster?.(),
      nodeName: config.nodeName,
      managed,
      file: isRemembering(file) ? { ...file, settings: this.#mergeSettings(managed, file) } : file,
      now: new Date(),
    };
    const { due, foreign } = await planRenewal(input);
    for (const base of foreign.filter((one) => !this.#foreign.includes(one))) {
      const hint =
        'it is from another CA or for another name; renew it yourself, or delete it to have it reissued';
      log.warn(
        { file: join(managed.directory, `${base}.pem`), hint },
        'certificate is not renewed automatically',
      );
    }
    this.#foreign = foreign;
    await reissue(due, input, log);
    return due.length > 0;
  }

  async #reload(): Promise<void> {
    await this.#options.certificates?.server.reload();
    await this.#options.certificates?.peer.reload();
  }
}

function offlineAuthorityError({ nodeName }: NodeConfig, directory: string): MokvError {
  return new MokvError(
    'CONDITION_FAILED',
    `the CA on ${nodeName} has also issued the node certificates in ${join(directory, 'nodes')}`,
    {
      hint: `run 'mokv init' on ${nodeName} to confirm that this cluster may use and share the CA key, or keep using 'mokv cert node NAME'`,
    },
  );
}
