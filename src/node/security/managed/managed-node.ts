import { join } from 'node:path';
import type { LoadedAuthority } from '../../../pki/authority.ts';
import { findOpenPermissions } from '../../../pki/secret-file.ts';
import { MokvError, messageOf } from '../../../shared/errors.ts';
import {
  changeManagedFile,
  isRemembering,
  type ManagedFile,
  managedFileIn,
  readManagedFile,
} from '../../config/managed-file.ts';
import type { ManagedConfig, NodeConfig } from '../../config/node-config.ts';
import type { Alarms } from '../../observability/alarms.ts';
import type { Logger } from '../../runtime/logger.ts';
import { withConfigurationFile } from '../../runtime/spare-threads.ts';
import { exists } from '../../storage/directory.ts';
import type { Certificates } from '../tls/certificates.ts';
import {
  findOtherDataDir,
  managesCertificates,
  renewalFailureHint,
  unmanagedError,
} from './managed-directory.ts';
import {
  type ManagedState,
  type ManagedStep,
  type Membership,
  planManagedStep,
  type StepInput,
} from './managed-state.ts';
import { planRenewal, type RenewalInput, reissue, restrictKeys } from './own-certificates.ts';

export interface ManagedNodeOptions {
  readonly config: NodeConfig;
  readonly log: Logger;
  readonly alarms: Pick<Alarms, 'raise' | 'clear'>;
  readonly certificates: Certificates | undefined;
}

/** What the running node knows about its cluster. */
export type ClusterFacts = Membership & Pick<RenewalInput, 'isRevoked' | 'advertisedHost'>;

/** Who renews the certificates. `foreign` lists those that the operator has installed on a managed node. */
type Renewer =
  { readonly type: 'operator' } | { readonly type: 'node'; readonly foreign: readonly string[] };

/**
 * Keeps a node's certificates and managed.yaml current, by carrying out the steps that `planManagedStep` returns. On an
 * unmanaged node, it never writes a certificate.
 */
export class ManagedNode {
  readonly #options: ManagedNodeOptions;
  #readCluster: () => ClusterFacts | undefined = () => undefined;
  #state: ManagedState = 'starting';
  #renewer: Renewer = { type: 'operator' };
  #caKeyWarning = '';

  constructor(options: ManagedNodeOptions) {
    this.#options = options;
  }

  /** Can change while the node runs, for example after `mokv init`. */
  get isManaged(): boolean {
    return this.#renewer.type === 'node';
  }

  /** Whether the node is managed and has cert-dir to itself, which `mokv init` or an invitation ensures. */
  get isMember(): boolean {
    if (this.#state !== 'starting') return this.isManaged && this.#state === 'remembering';
    // The node serves calls before its first check, so rely on the file that it started with.
    const { managed, nodeName } = this.#options.config;
    return managed?.exclusion === undefined && managed?.storedSettings['node-name'] === nodeName;
  }

  /** The cert-dir. Only meaningful on a managed node. */
  get directory(): string {
    return this.#options.config.managed?.directory ?? '';
  }

  /** Why other users can access the CA key in cert-dir, and the fix. Empty if they cannot, or if there is no key. */
  get caKeyWarning(): string {
    return this.#caKeyWarning;
  }

  /** Whether the node is responsible for the certificate with this use, such as `server` or `ca`. */
  manages(use: string): boolean {
    return this.#renewer.type === 'node' && !this.#renewer.foreign.includes(use);
  }

  /** Enables writes to managed.yaml. Call it once the node has started, so that a bad flag is never remembered. */
  follow(cluster: () => ClusterFacts): void {
    this.#readCluster = cluster;
  }

  /** Resolves with the CA to sign with. Rejects with CONDITION_FAILED if the node is unmanaged. */
  async requireAuthority(holders: 'nodes' | 'users' = 'nodes'): Promise<LoadedAuthority> {
    const { config } = this.#options;
    const { readAuthority } = await import('../../../pki/certificate-files.ts');
    const { readUserAuthority } = await import('../../../pki/ca-directory.ts');
    const authority = await this.#inDirectory(async (managed) => {
      const { directory } = managed;
      const { renew: file } = await this.#plan(managed, await readManagedFile(directory));
      if (file === undefined) return undefined;
      // A trial CA that has issued node directories may be a production cluster's offline CA.
      if (!isRemembering(file) && (await exists(join(directory, 'nodes'))))
        throw offlineAuthorityError(config, directory);
      return holders === 'users' ? readUserAuthority(directory) : readAuthority(directory);
    });
    if (authority === undefined) throw unmanagedError(config);
    return authority;
  }

  /** Starts remembering the node's settings. */
  remember(): Promise<void> {
    return this.#save('remember');
  }

  /** Reissues the certificates that are due, and loads the TLS files. */
  async renew(): Promise<void> {
    await this.#inDirectory((managed) => this.#reissue(managed));
    await this.#reload();
  }

  /** Updates managed.yaml and the certificates. Never rejects: a failure raises an alarm. */
  async check(): Promise<void> {
    const { log, alarms } = this.#options;
    try {
      if (await this.#inDirectory((managed) => this.#reissue(managed))) await this.#reload();
      alarms.clear('renewal-failed');
    } catch (error) {
      alarms.raise({
        kind: 'renewal-failed',
        message: `cannot renew its certificates: ${messageOf(error)}`,
        remedy: renewalFailureHint(error, this.directory),
      });
    }
    await this.#inDirectory((managed) => this.#checkCaKey(managed));
    // Last, because `mokv init` takes this write to mean that the node is ready.
    await this.#save('check').catch((error: unknown) =>
      log.warn({ reason: messageOf(error) }, 'settings not remembered'),
    );
  }

  /** Runs `work` after all earlier work has finished, unless the node has no cert-dir of its own. */
  async #inDirectory<Result>(
    work: (managed: ManagedConfig) => Promise<Result>,
  ): Promise<Result | undefined> {
    const { managed } = this.#options.config;
    return managed && withConfigurationFile(managedFileIn(managed.directory), () => work(managed));
  }

  /** Reports a key that the node does not manage or could not make private. It must still start with one. */
  async #checkCaKey({ directory }: ManagedConfig): Promise<void> {
    const error = await findOpenPermissions(join(directory, 'ca-key.pem'));
    const warning = error ? `${error.message}; ${error.hint}` : '';
    if (error && warning !== this.#caKeyWarning) this.#options.log.warn({ warning }, 'TLS');
    this.#caKeyWarning = warning;
  }

  /** Gathers the facts for the next step, and notes who renews the certificates. */
  async #plan(
    managed: ManagedConfig,
    file: ManagedFile | undefined,
    request: StepInput['request'] = 'check',
  ): Promise<ManagedStep> {
    const { config } = this.#options;
    const directory = file && {
      file,
      managesCertificates: await managesCertificates(managed, file),
      hasOtherData: (await findOtherDataDir(config, managed.directory, file)) !== undefined,
    };
    const cluster = this.#readCluster();
    const step = planManagedStep(this.#state, { config, managed, directory, cluster, request });
    if (step.renew === undefined) this.#renewer = { type: 'operator' };
    else if (!this.isManaged) this.#renewer = { type: 'node', foreign: [] };
    return step;
  }

  async #save(request: StepInput['request']): Promise<void> {
    await this.#inDirectory(async (managed) => {
      let next = this.#state;
      await changeManagedFile(managed.directory, async (file) => {
        const { state, write } = await this.#plan(managed, file, request);
        next = state;
        return write;
      });
      this.#state = next;
    });
  }

  /** Resolves with whether the TLS files must be loaded again. */
  async #reissue(managed: ManagedConfig): Promise<boolean> {
    const { config, log } = this.#options;
    const { renew: file, reload = false } = await this.#plan(
      managed,
      await readManagedFile(managed.directory),
    );
    if (file === undefined) return reload;
    const { nodeName } = config;
    const input = { ...this.#readCluster(), nodeName, managed, file, now: new Date() };
    const { due, foreign } = await planRenewal(input);
    for (const base of foreign.filter((one) => this.manages(one))) {
      const hint =
        'it is from another CA or for another name; renew it yourself, or delete it to have it reissued';
      log.warn(
        { file: join(managed.directory, `${base}.pem`), hint },
        'certificate is not renewed automatically',
      );
    }
    this.#renewer = { type: 'node', foreign };
    await restrictKeys(managed.directory, foreign, log);
    await reissue(due, input, log);
    return reload || due.length > 0;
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
