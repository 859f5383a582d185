import { hostname } from 'node:os';
import { resolve } from 'node:path';
import type { Command } from 'commander';
import { createAuthority, type Identity, issueIdentity } from '../../../pki/authority.ts';
import {
  authorityBase,
  type CertificatePlace,
  certificatePaths,
  readAuthority,
  writeKeyedCertificate,
} from '../../../pki/certificate-files.ts';
import { type MadeFiles, makeIdentitySet } from '../../../pki/identity-set.ts';
import { readCertificateFile } from '../../../pki/inspect-certificate.ts';
import { makePrivateDirectory } from '../../../pki/private-file.ts';
import { MokvError } from '../../../shared/errors.ts';
import { anyServerName, nodeNameOfHost } from '../../../shared/names.ts';
import { createGroup, refuseUnknownSubcommand } from '../../arguments/subcommands.ts';
import type { CommandContext, SchemasOf } from '../../command-context.ts';
import { type OutputOptions, printResult } from '../../output/output.ts';
import { addOutputOptions } from '../../output/output-options.ts';
import {
  addDaysOption,
  addDirectoryCommand,
  addHostOption,
  addProfilesOption,
  type DirectoryOptions,
  dayMs,
  directoryOf,
  profilesOf,
} from './directory.ts';
import { expirySchemas, registerExpiry } from './expiry.ts';
import { inspectSchemas, registerInspect } from './inspect.ts';
import { registerKubernetes } from './kubernetes.ts';
import { registerNode } from './node.ts';
import { registerRenew, renewSchemas } from './renew.ts';
import { registerRevoke, revokeSchemas } from './revoke.ts';
import { registerRotateCa, rotateCaSchemas } from './rotate-ca.ts';

/** `mokv cert`: a small certificate authority in a directory, by default `~/.mokv`. */
export function register(program: Command, context: CommandContext): void {
  const cert = createGroup(program, 'cert', {
    sentence: 'Make and inspect the certificates of nodes and users.',
    examples: [
      'mokv cert init',
      'mokv cert node n1 n2 n3',
      'mokv cert client alice',
      'mokv cert inspect',
      'mokv cert expiry',
      'mokv cert renew',
      'mokv cert revoke alice-client.pem',
    ],
    exitCodes: [0, 2, 4, 5, 6, 8],
  });
  registerInit(cert, context);
  registerNode(cert, context);
  registerKubernetes(cert, context);
  registerAuthority(cert, context);
  registerServer(cert, context);
  registerPeer(cert, context);
  registerClient(cert, context);
  registerInspect(cert, context);
  registerExpiry(cert, context);
  registerRenew(cert, context);
  registerRevoke(cert, context);
  registerRotateCa(cert, context);
  refuseUnknownSubcommand(cert);
}

export const schemas: SchemasOf = (parts) => {
  const { z } = parts;
  const files = z.object({ made: z.array(z.string()), kept: z.array(z.string()) });

  return {
    'cert init': { json: files },
    'cert node': { json: files },
    'cert kubernetes': { json: files },
    'cert ca': { json: files },
    'cert server': { json: files },
    'cert peer': { json: files },
    'cert client': { json: files },
    ...inspectSchemas(parts),
    ...revokeSchemas(parts),
    ...expirySchemas(parts),
    ...renewSchemas(parts),
    ...rotateCaSchemas(parts),
  };
};

function registerInit(cert: Command, context: CommandContext): void {
  const command = addDirectoryCommand(cert, 'init', {
    sentence: 'Make what a first node needs: CA, certificates, access rules and a gossip key.',
    examples: ['mokv cert init', 'mokv cert init --host node1.example.com,10.0.0.1 --node-name n1'],
    exitCodes: [0, 2],
  });
  addHostOption(command);
  command.option(
    '--node-name <name>',
    "node that peer.pem is for (by default this machine's name)",
  );
  addProfilesOption(command);
  addOutputOptions(command);
  command.action((options: InitOptions) => initDirectory(context, options));
}

function registerAuthority(cert: Command, context: CommandContext): void {
  const command = addDirectoryCommand(cert, 'ca', {
    sentence: 'Make a certificate authority: ca.pem and ca-key.pem.',
    examples: ['mokv cert ca --dir ./certs'],
    exitCodes: [0, 2, 4],
  });
  addForceOption(command);
  addProfilesOption(command);
  addOutputOptions(command);
  command.action((options: IssueOptions) => makeAuthorityFiles(context, options));
}

function registerServer(cert: Command, context: CommandContext): void {
  const command = addDirectoryCommand(cert, 'server', {
    sentence: 'Make a certificate that a node shows to clients.',
    examples: ['mokv cert server --host node1.example.com,10.0.0.1 --force'],
    exitCodes: [0, 2, 4],
  });
  addHostOption(command);
  addIssueOptions(command, 'server');
  command.action((options: IssueOptions) =>
    issueCertificateFiles(context, options, {
      identity: { type: 'server', hosts: options.host ?? [] },
      base: 'server',
    }),
  );
}

function registerPeer(cert: Command, context: CommandContext): void {
  const command = addDirectoryCommand(cert, 'peer', {
    sentence: 'Make a certificate that identifies a node to other nodes.',
    examples: ['mokv cert peer n2 --host 10.0.0.2', 'mokv cert peer n1 --name peer --force'],
    exitCodes: [0, 2, 4],
  });
  command.argument('<node>', 'name of the node');
  addHostOption(command);
  command.option(
    '--hosts-from <file>',
    'add the names of this certificate; nodes of mökv expect those of their server.pem',
  );
  addIssueOptions(command, '<node>-peer');
  command.action(async (nodeId: string, options: IssueOptions) => {
    const { host = [], hostsFrom } = options;
    const copied = hostsFrom === undefined ? [] : await hostsOf(resolve(hostsFrom));
    // With the name of all servers, clients would take the peer certificate for a server's.
    const hosts = [...host, ...copied.filter((name) => name !== anyServerName)];
    await issueCertificateFiles(context, options, {
      identity: { type: 'peer', nodeId, hosts },
      base: `${nodeId}-peer`,
    });
  });
}

function registerClient(cert: Command, context: CommandContext): void {
  const command = addDirectoryCommand(cert, 'client', {
    sentence: 'Make a certificate for a user; the access rules say what the user may do.',
    examples: ['mokv cert client alice'],
    exitCodes: [0, 2, 4],
  });
  command.argument('<user>', 'name of the user');
  addIssueOptions(command, '<user>-client');
  command.action((user: string, options: IssueOptions) =>
    issueCertificateFiles(context, options, {
      identity: { type: 'client', user },
      base: `${user}-client`,
    }),
  );
}

function addForceOption(command: Command): void {
  command.option('--force', 'replace what is there, which stays beside it as .old');
}

function addIssueOptions(command: Command, base: string): void {
  command.option('--name <name>', `files are <name>.pem and <name>-key.pem (default: ${base})`);
  addDaysOption(command);
  addForceOption(command);
  addProfilesOption(command);
  addOutputOptions(command);
}

interface IssueOptions extends DirectoryOptions {
  readonly profiles?: string;
  readonly host?: readonly string[];
  readonly hostsFrom?: string;
  readonly name?: string;
  readonly days?: number;
  readonly force?: boolean;
}

interface InitOptions extends DirectoryOptions {
  readonly profiles?: string;
  readonly host?: readonly string[];
  readonly nodeName?: string;
}

async function initDirectory(context: CommandContext, options: InitOptions): Promise<void> {
  const files = await makeIdentitySet({
    directory: directoryOf(context, options),
    nodeId: options.nodeName ?? nodeNameOfHost(hostname()),
    hosts: options.host ?? [],
    profiles: await profilesOf(options),
    now: new Date(),
  });
  await printFiles(context, options, files);
}

async function makeAuthorityFiles(context: CommandContext, options: IssueOptions): Promise<void> {
  const directory = directoryOf(context, options);
  const profiles = await profilesOf(options);
  const created = await createAuthority(profiles.ca, new Date());
  await makePrivateDirectory(directory);
  const place = { directory, base: authorityBase };
  const made = await writeKeyedCertificate(place, created, ifPresent(options));
  await printFiles(context, options, { made, kept: [] });
}

async function issueCertificateFiles(
  context: CommandContext,
  options: IssueOptions,
  { identity, base }: { readonly identity: Identity; readonly base: string },
): Promise<void> {
  const directory = directoryOf(context, options);
  const { [identity.type]: profile } = await profilesOf(options);
  const validityMs = options.days === undefined ? profile.validityMs : options.days * dayMs;
  const authority = await readAuthority(directory);
  const isRenewal = options.force === true && options.host === undefined;
  const hosts = isRenewal ? await hostsOfPair({ directory, base: options.name ?? base }) : [];
  const issued = await issueIdentity(
    authority,
    identity.type === 'client' ? identity : { ...identity, hosts: [...identity.hosts, ...hosts] },
    { profile: { ...profile, validityMs }, now: new Date() },
  );
  const place = { directory, base: checkedBase(options.name ?? base) };
  const made = await writeKeyedCertificate(place, issued, ifPresent(options));
  await printFiles(context, options, { made, kept: [] });
}

/**
 * A renewed certificate keeps the names of the old one. Without the name that clients use, nobody
 * would trust the node.
 */
function hostsOfPair(place: CertificatePlace): Promise<readonly string[]> {
  return hostsOf(certificatePaths(place).certificate).catch((error: unknown) => {
    // A missing or damaged certificate has no names; it is replaced anyway.
    if (error instanceof MokvError && error.code === 'CONFIG') return [];
    throw error;
  });
}

async function hostsOf(certificateFile: string): Promise<readonly string[]> {
  const [facts] = await readCertificateFile(certificateFile, new Date());
  const names = facts?.names ?? [];
  return names.filter(({ type }) => type !== 'uri').map(({ value }) => value);
}

function checkedBase(name: string): string {
  if (/^[A-Za-z0-9._@-]{1,100}$/.test(name)) return name;
  throw new MokvError('USAGE', `--name ${JSON.stringify(name)} is no file name`, {
    hint: 'use letters, digits and the characters . _ @ -',
  });
}

function ifPresent({ force }: IssueOptions): 'replace' | 'refuse' {
  return force ? 'replace' : 'refuse';
}

async function printFiles(
  context: CommandContext,
  options: OutputOptions,
  { made, kept }: MadeFiles,
): Promise<void> {
  const lines = [...kept.map((path) => `kept ${path}`), ...made.map((path) => `made ${path}`)];
  await printResult(context, options, { text: lines.join('\n'), record: { made, kept } });
}
