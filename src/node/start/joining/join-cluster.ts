import { randomBytes } from 'node:crypto';
import { clusterVersions } from '../../../shared/cluster/cluster-identity.ts';
import { MokvError, withHint } from '../../../shared/errors.ts';
import { formatHostPort, parseEndpoint } from '../../../shared/net/host-port.ts';
import type { LoadedConfig } from '../../config/load-config.ts';
import { readManagedFile } from '../../config/managed-file.ts';
import {
  type Installation,
  type JoinFile,
  readJoinFile,
  removeJoinFile,
  writeJoinFile,
} from '../../membership/invitations/join-file.ts';
import {
  memberFileNames,
  rotationFileNames,
  sharedKeys,
} from '../../membership/invitations/member-files.ts';
import { checkDataDirectory, checkDirectory } from '../../storage/check-access.ts';
import { findFreeLabel, install } from './install.ts';
import {
  type ConfigLoader,
  checkPortsAreFree,
  type JoinerConfig,
  loadExplicitConfig,
  loadJoinerConfig,
} from './joiner-config.ts';
import { inspectPreviousNode, type JoinTarget, type PreviousNode } from './previous-node.ts';
import { checkValidity, type Redeemed, Redeemer } from './redeem-invitation.ts';

export interface JoinInput extends JoinTarget {
  readonly load: ConfigLoader;
  readonly signal: AbortSignal;
}

interface JoinPlan extends JoinerConfig {
  readonly previous: PreviousNode;
}

/**
 * Redeems an invitation and writes the files that the node starts with. Resolves with the directories that previous
 * files were moved to, or with undefined if the node has already joined with this invitation.
 */
export async function joinCluster(input: JoinInput): Promise<readonly string[] | undefined> {
  const { certDir, earlier, isDone } = await readProgress(input);
  if (isDone) return undefined;
  if (earlier?.installation !== undefined) {
    const moved = await install(certDir, earlier.installation);
    const { clusterId, replaces } = input.token;
    // An invitation from another cluster, or one that replaces this node, still has to be redeemed.
    if (earlier.installation.clusterId === clusterId && replaces === '') return moved;
    return [...moved, ...((await joinCluster(input)) ?? [])];
  }
  const plan = await planJoin(input, certDir, earlier);
  const { config } = plan.loaded;
  await checkPortsAreFree(config);
  const file = {
    attempt: earlier?.attempt ?? randomBytes(16).toString('hex'),
    name: config.nodeName,
  };
  await writeJoinFile(certDir, file);
  const redeemer = new Redeemer(input.token, input.signal);
  const redeemed = await redeemer
    .redeem({
      ...file,
      rpcAddr: formatHostPort(config.advertised.rpc),
      gossipAddr: formatHostPort(config.advertised.gossip),
      nonVoter: config.nonVoter,
      clusterVersion: clusterVersions.current,
    })
    .catch(async (error: unknown) => {
      if (earlier === undefined && !redeemer.mayBeRedeemed) await removeJoinFile(certDir);
      throw plan.previous.data === 'own' ? withRestartHint(error, config.nodeName) : error;
    });
  const installation = await toInstallation(input, plan, redeemed);
  await writeJoinFile(certDir, { ...file, installation });
  return install(certDir, installation);
}

/**
 * Dry run of `joinCluster` that contacts no member. Resolves with the configuration that the node would have, or with
 * undefined if it has already joined with this invitation.
 */
export async function checkJoin(input: JoinInput): Promise<LoadedConfig | undefined> {
  const { certDir, earlier, isDone } = await readProgress(input);
  if (isDone) return undefined;
  if (earlier?.installation !== undefined) return input.load(earlier.installation.managed);
  return (await planJoin(input, certDir, earlier)).loaded;
}

function withRestartHint(error: unknown, name: string): unknown {
  if (!(error instanceof MokvError)) return error;
  return withHint(
    error,
    [`if ${name} is still a member, start it without an invitation`, error.hint ?? []]
      .flat()
      .join('; otherwise, '),
  );
}

interface Progress {
  readonly certDir: string;
  readonly earlier: JoinFile | undefined;
  readonly isDone: boolean;
}

async function readProgress({ load, token }: JoinInput): Promise<Progress> {
  const certDir = (await loadExplicitConfig(load)).values['cert-dir'];
  const earlier = await readJoinFile(certDir);
  const isRedeemed =
    (await readManagedFile(certDir))?.invitation === token.certificate.serialNumber;
  return { certDir, earlier, isDone: isRedeemed && earlier?.installation === undefined };
}

async function planJoin(
  input: JoinInput,
  certDir: string,
  earlier: JoinFile | undefined,
): Promise<JoinPlan> {
  checkValidity(input.token, new Date());
  const { loaded, settings } = await loadJoinerConfig(input.load, input.token, earlier?.name);
  await checkDirectory(certDir);
  await checkDataDirectory(loaded.config.dataDir);
  return { loaded, settings, previous: await inspectPreviousNode(loaded.config, certDir, input) };
}

async function toInstallation(
  { token }: JoinInput,
  { loaded, settings, previous }: JoinPlan,
  { response, leaderHost }: Redeemed,
): Promise<Installation> {
  const { dataDir } = loaded.config;
  // A former member starts empty, because only an empty node asks to be added, and says whether it wants to vote.
  const movesData = previous.data === 'other' || (previous.data === 'own' && !response.isMember);
  const fields = Object.keys(memberFileNames) as (keyof typeof memberFileNames)[];
  const files = fields
    .filter((field) => response[field].length > 0 || field === 'policy')
    .map((field) => [memberFileNames[field], Buffer.from(response[field]).toString('base64')]);
  const rotationFiles = Object.entries(response.rotationFiles)
    .filter(([name]) => rotationFileNames.includes(name))
    .map(([name, bytes]) => [name, Buffer.from(bytes).toString('base64')]);
  // A newer leader may send settings that this version does not know.
  const shared = Object.entries(response.settings).filter(([key]) =>
    sharedKeys.some((known) => known === key),
  );
  return {
    clusterId: token.clusterId,
    aside: {
      label: await findFreeLabel(loaded.values['cert-dir'], dataDir, previous.clusterId),
      files: previous.files,
      dataDir: movesData ? dataDir : undefined,
    },
    files: Object.fromEntries([...files, ...rotationFiles]),
    managed: {
      settings: {
        ...Object.fromEntries(shared),
        ...(response.auditReads.length > 0 && { 'audit-reads': response.auditReads }),
        ...(response.auditWrites.length > 0 && { 'audit-writes': response.auditWrites }),
        ...(response.crl.length > 0 && { 'tls-crl-file': `./${memberFileNames.crl}` }),
        ...(response.gossipKeys.length === 0 && { 'insecure-gossip': 'true' }),
        ...settings,
      },
      members: withReachedHost(response.seeds, leaderHost),
      invitation: token.certificate.serialNumber,
      invitedBy: token.addresses.map(formatHostPort),
    },
  };
}

/**
 * Puts the only host that is known to work before the members' advertised gossip addresses. The response does not say
 * which of the gossip ports is the leader's, but usually they are all the same.
 */
function withReachedHost(seeds: readonly string[], host: string): string[] {
  const advertised = seeds.map(parseEndpoint);
  const known = advertised.filter((seed) => seed.host === host);
  const reached = known.length > 0 ? known : advertised.map(({ port }) => ({ host, port }));
  return [...new Set([...reached, ...advertised].map(formatHostPort))];
}
