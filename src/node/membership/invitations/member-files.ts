import { join } from 'node:path';
import type { mokv } from '../../../api/gen/messages.js';
import { installedFileName } from '../../../shared/cluster/names.ts';
import { readSmallFile } from '../../../shared/files/small-file.ts';
import { configKeys } from '../../config/config-keys.ts';
import type { NodeConfig } from '../../config/node-config.ts';
import { withConfigurationFile } from '../../runtime/spare-threads.ts';
import { inheritedState } from '../../security/managed/shared-policy.ts';
import type { SharedState } from '../../security/managed/shared-state.ts';
import type { Authorization } from '../../server/access/authorization.ts';
import { exists } from '../../storage/directory.ts';

/** The files that an invited node receives, by their field in the response. */
export const memberFileNames = {
  ca: 'ca.pem',
  caKey: 'ca-key.pem',
  policy: 'policy.csv',
  model: 'model.conf',
  gossipKeys: 'gossip.key',
  crl: 'crl.pem',
  installed: installedFileName,
} as const;

/** The files of a CA rotation in progress, which an invited node also receives. */
export const rotationFileNames = [
  'old.pem',
  'old-key.pem',
  'new.pem',
  'new-key.pem',
  'trusted',
].map((name) => `rotation/${name}`);

/** Settings that a new node takes from the leader, unless it has its own values. */
export const sharedKeys = [
  'election-timeout',
  'verify-every',
  'client-auth',
  'tls-min-version',
  'tls-ciphers',
] as const;

interface MemberFileSources {
  readonly config: NodeConfig;
  readonly configuration: Readonly<Record<string, string>>;
  readonly authorization: Pick<Authorization, 'files'>;
  readonly managed: { readonly directory: string };
}

/** Reads this node's copy of the secrets and settings that every member needs. */
export async function readMemberFiles(
  {
    config: { gossipKeyFile, security, audit },
    configuration,
    authorization,
    managed: { directory },
  }: MemberFileSources,
  shared: SharedState,
): Promise<mokv.v1.IRedeemInvitationResponse> {
  const inherited = await inheritedState(shared);
  const { policy, model } = inherited?.rules ?? (await authorization.files());
  // An explicit client-auth overrides `mokv token enable` even at its default value.
  const changed = sharedKeys.filter((key) =>
    key === 'client-auth'
      ? security?.acceptsTokens !== undefined
      : configuration[key] !== configKeys[key].default,
  );
  return {
    ...(await withConfigurationFile(directory, () =>
      readAuthorityFiles(directory, security?.crlFile),
    )),
    policy: Buffer.from(policy),
    model: Buffer.from(model),
    gossipKeys: await read(gossipKeyFile),
    installed: inherited ? Buffer.from(JSON.stringify(inherited.installed)) : null,
    settings: Object.fromEntries(changed.map((key) => [key, configuration[key] ?? ''])),
    auditReads: [...audit.reads],
    auditWrites: [...audit.writes],
  };
}

async function read(path: string | undefined): Promise<Buffer | null> {
  if (path === undefined) return null;
  return (await withConfigurationFile(path, () => readSmallFile(path))).bytes;
}

/** Read together, so that a rotation step cannot fall between them. */
async function readAuthorityFiles(directory: string, crlFile: string | undefined) {
  const readOwn = async (name: string) => (await readSmallFile(join(directory, name))).bytes;
  const rotationFiles: Record<string, Buffer> = {};
  for (const name of rotationFileNames)
    if (await exists(join(directory, name))) rotationFiles[name] = await readOwn(name);
  return {
    ca: await readOwn(memberFileNames.ca),
    caKey: await readOwn(memberFileNames.caKey),
    crl: crlFile === undefined ? null : (await readSmallFile(crlFile)).bytes,
    rotationFiles,
  };
}
