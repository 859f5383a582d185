import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { MokvError } from '../shared/errors.ts';
import { type Authority, createAuthority, type Identity, issueIdentity } from './authority.ts';
import {
  authorityBase,
  certificatePaths,
  isPresent,
  readAuthority,
  writeCertificateAndKey,
} from './certificate-files.ts';
import { modelText, policyText } from './default-acl.ts';
import { makePrivateDirectory, writeNewFile } from './private-file.ts';
import type { Profiles } from './profiles.ts';

export interface IdentitySet {
  readonly directory: string;
  /** The node that `peer.pem` identifies. */
  readonly nodeId: string;
  /** The node's host names and addresses, added to the profiles' hosts. */
  readonly hosts: readonly string[];
  readonly profiles: Profiles;
  readonly now: Date;
  /** Skips fsync for files that need not outlive the process. */
  readonly isTemporary?: boolean | undefined;
}

export interface GeneratedFiles {
  /** Paths written, in order. */
  readonly made: readonly string[];
  /** Paths that already existed and were left unchanged. */
  readonly kept: readonly string[];
}

/**
 * Creates the files for a first node and its users, with Go mökv's file names: a CA, server and peer certificates,
 * client certificates for `root` and `nobody`, the ACL files and a gossip key. Existing files are kept. Rejects with
 * CONFIG if a certificate exists without its key or vice versa, or if the CA key is needed but missing.
 */
export async function createIdentitySet(
  set: IdentitySet,
  wanted: readonly LeafBase[] = leafBases,
): Promise<GeneratedFiles> {
  const { directory } = set;
  await makePrivateDirectory(directory);
  const plan = planIdentitySet(await filesPresent(directory), wanted);
  const made = plan.authority === 'not needed' ? [] : await issueCertificates(set, plan);
  for (const name of plan.files) made.push(await writePlainFile(set, name));
  return { made, kept: plan.kept.map((name) => join(directory, name)) };
}

const leafBases = ['server', 'peer', 'root-client', 'nobody-client'] as const;
export const plainFileNames = ['model.conf', 'policy.csv', 'gossip.key'] as const;

type LeafBase = (typeof leafBases)[number];
type PlainFile = (typeof plainFileNames)[number];

const plainFileTexts: Readonly<Record<PlainFile, () => string>> = {
  'model.conf': () => modelText,
  'policy.csv': () => policyText,
  'gossip.key': () => `${randomBytes(32).toString('base64')}\n`,
};

interface IdentityPlan {
  readonly authority: 'create' | 'load' | 'not needed';
  readonly leaves: readonly LeafBase[];
  readonly files: readonly PlainFile[];
  readonly kept: readonly string[];
}

/** Plans what has to be created, given the names of the existing files. */
export function planIdentitySet(
  present: ReadonlySet<string>,
  wanted: readonly LeafBase[] = leafBases,
): IdentityPlan {
  for (const base of wanted) assertCompletePair(base, present);
  const missing = wanted.filter((base) => !present.has(pairNames(base).certificate));
  const leaves = isNodeDirectory(present) ? [] : missing;
  return {
    authority: planAuthority(leaves, present),
    leaves,
    files: plainFileNames.filter((name) => !present.has(name)),
    kept: setFileNames().filter((name) => present.has(name)),
  };
}

/**
 * Whether the files are a single node's certificates, generated elsewhere. Such a directory has no CA key or client
 * certificates, and needs neither.
 */
function isNodeDirectory(present: ReadonlySet<string>): boolean {
  const hasCertificate = (base: string) => present.has(pairNames(base).certificate);
  return (
    [authorityBase, 'server', 'peer'].every(hasCertificate) &&
    !present.has(pairNames(authorityBase).key)
  );
}

function planAuthority(
  leaves: readonly LeafBase[],
  present: ReadonlySet<string>,
): IdentityPlan['authority'] {
  const { certificate, key } = pairNames(authorityBase);
  // The CA's key may be stored elsewhere as long as no certificate has to be issued.
  if (leaves.length === 0 && present.has(certificate)) return 'not needed';
  assertCompletePair(authorityBase, present);
  if (present.has(key)) return 'load';
  if (!leafBases.some((base) => present.has(pairNames(base).certificate))) return 'create';
  throw new MokvError(
    'CONFIG',
    `${certificate} and ${key} are missing, but certificates issued by that CA exist`,
    {
      hint: 'restore the CA files; or, on a standalone node only, move the remaining certificates elsewhere to generate a new CA',
    },
  );
}

function assertCompletePair(base: string, present: ReadonlySet<string>): void {
  const { certificate, key } = pairNames(base);
  if (present.has(certificate) === present.has(key)) return;
  const [existing, missing] = present.has(certificate) ? [certificate, key] : [key, certificate];
  throw new MokvError('CONFIG', `${existing} exists but ${missing} is missing`, {
    hint:
      base === authorityBase
        ? `restore ${missing}: the existing certificates were issued by this CA`
        : `restore ${missing}, or move ${existing} aside to regenerate both`,
  });
}

async function issueCertificates(set: IdentitySet, plan: IdentityPlan): Promise<string[]> {
  const { directory, profiles, now, isTemporary } = set;
  const made: string[] = [];
  let authority: Authority;
  if (plan.authority === 'create') {
    const created = await createAuthority(profiles.ca, now);
    const place = { directory, base: authorityBase, isTemporary };
    made.push(...(await writeCertificateAndKey(place, created, 'refuse')));
    authority = created.authority;
  } else {
    authority = await readAuthority(directory);
  }
  for (const base of plan.leaves) {
    const identity = identityOf(base, set);
    const issued = await issueIdentity(authority, identity, {
      profile: profiles[identity.type],
      now,
    });
    made.push(
      ...(await writeCertificateAndKey({ directory, base, isTemporary }, issued, 'refuse')),
    );
  }
  return made;
}

async function writePlainFile(
  { directory, isTemporary }: IdentitySet,
  name: PlainFile,
): Promise<string> {
  const path = join(directory, name);
  const access = name === 'gossip.key' ? 'private' : 'public';
  const text = plainFileTexts[name]();
  await writeNewFile({ path, text, access, ifPresent: 'refuse', isTemporary });
  return path;
}

function identityOf(base: LeafBase, { nodeId, hosts }: IdentitySet): Identity {
  switch (base) {
    case 'server':
      return { type: 'server', hosts };
    case 'peer':
      return { type: 'peer', nodeId, hosts };
    case 'root-client':
      return { type: 'client', user: 'root' };
    case 'nobody-client':
      return { type: 'client', user: 'nobody' };
  }
}

async function filesPresent(directory: string): Promise<Set<string>> {
  const present = new Set<string>();
  for (const name of setFileNames()) {
    if (await isPresent(join(directory, name))) present.add(name);
  }
  return present;
}

function setFileNames(): string[] {
  const pairs = [authorityBase, ...leafBases].map(pairNames);
  return [...pairs.flatMap(({ certificate, key }) => [certificate, key]), ...plainFileNames];
}

function pairNames(base: string) {
  return certificatePaths({ directory: '', base });
}
