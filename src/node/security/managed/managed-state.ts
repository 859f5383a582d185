import {
  applyChanges,
  isRemembering,
  type ManagedFile,
  type RememberedSettings,
} from '../../config/managed-file.ts';
import type { ManagedConfig, NodeConfig } from '../../config/node-config.ts';
import { localEndpoint, trialEndpoint } from './managed-directory.ts';

const limits = {
  /** While a member is unreachable, new addresses are added to the remembered ones. */
  membersMax: 64,
} as const;

/**
 * How the running node relates to managed.yaml. The state is never stored: after a crash, the node is `starting` again
 * and derives every write from the file, its flags and the cluster.
 *
 * - `starting`: it has not saved this start's flags yet.
 * - `detached`: the file is missing or belongs to another node, so the node writes nothing.
 * - `trial`: the file remembers no settings, so several nodes may share it.
 * - `remembering`: the file holds this node's settings, and any later change to them is the operator's.
 */
export type ManagedState = 'starting' | 'detached' | 'trial' | 'remembering';

/** What the running node knows about its cluster's members. */
export interface Membership {
  /** The other members' gossip addresses. */
  readonly members: readonly string[];
  /** Whether `members` lists all of them at addresses that have worked, so that other addresses can be dropped. */
  readonly isComplete: boolean;
  readonly hasCluster: boolean;
}

/** What the node found in cert-dir. */
export interface DirectoryFacts {
  readonly file: ManagedFile;
  /** See `managesCertificates`. */
  readonly managesCertificates: boolean;
  /** Whether the file names another data directory that holds a node's data. */
  readonly hasOtherData: boolean;
}

export interface StepInput {
  readonly config: NodeConfig;
  readonly managed: ManagedConfig;
  /** Undefined if there is no managed.yaml. */
  readonly directory: DirectoryFacts | undefined;
  /** Undefined until the node has started, so that a bad flag is never remembered. */
  readonly cluster: Membership | undefined;
  /** `remember` makes a trial node remember its settings. */
  readonly request: 'check' | 'remember';
}

export interface ManagedStep {
  /** The state once `write` is on disk. */
  readonly state: ManagedState;
  /** The contents that managed.yaml should have. */
  readonly write?: ManagedFile;
  /** The file, with this start's settings, to renew the certificates for. Absent on an unmanaged node. */
  readonly renew?: ManagedFile;
  /** Whether to load the TLS files even if none is due, because `mokv init` may have just replaced them. */
  readonly reload?: boolean;
}

export function planManagedStep(state: ManagedState, input: StepInput): ManagedStep {
  const { config, managed, directory, cluster, request } = input;
  if (directory === undefined) return { state: 'detached' };
  const { file, managesCertificates } = directory;
  const isConverted = isRemembering(file) && !wasRemembering(state, managed);
  const owner = file.settings['node-name'] ?? config.nodeName;
  if (owner !== config.nodeName || (isConverted && directory.hasOtherData))
    return { state: 'detached' };
  const settings = isConverted
    ? convertSettings(managed, file)
    : mergeSettings(state, managed, file);
  const action = {
    ...(managesCertificates && { renew: isRemembering(file) ? { ...file, settings } : file }),
    ...(isConverted && { reload: true }),
  };
  if (cluster === undefined) return { ...action, state };
  if (isRemembering(file) || request === 'remember') {
    const write = { ...withMembership(file, cluster), settings, endpoint: localEndpoint(config) };
    return { ...action, state: 'remembering', write };
  }
  if (state !== 'starting' || !managesCertificates) return { ...action, state: 'trial' };
  return { ...action, state: 'trial', write: { ...file, ...trialEndpoint(config, managed) } };
}

function wasRemembering(state: ManagedState, { storedSettings }: ManagedConfig): boolean {
  return state === 'starting' ? 'node-name' in storedSettings : state === 'remembering';
}

/** `mokv init` has converted the running node without knowing its flags, and has guessed its data directory. */
function convertSettings({ settings: own }: ManagedConfig, file: ManagedFile): RememberedSettings {
  const { 'data-dir': _guessed, ...chosen } = file.settings;
  return { ...own, ...chosen };
}

/** The most recent choice wins: this start's flags, or a later `mokv init` or edit. */
function mergeSettings(
  state: ManagedState,
  { settings: own, storedSettings }: ManagedConfig,
  file: ManagedFile,
): RememberedSettings {
  if (!isRemembering(file)) return { ...file.settings, ...own };
  if (state === 'remembering') return file.settings;
  return applyChanges(storedSettings, { ...storedSettings, ...own }, file.settings);
}

function withMembership(file: ManagedFile, cluster: Membership): ManagedFile {
  const { members, isComplete, hasCluster } = cluster;
  return {
    ...file,
    members: isComplete
      ? members
      : [...new Set([...file.members, ...members])].slice(-limits.membersMax),
    invitedBy: hasCluster ? [] : file.invitedBy,
    mayBootstrap: file.mayBootstrap && !hasCluster,
    hadData: file.hadData || hasCluster,
  };
}
