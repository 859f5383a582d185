import { readdir, rm } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { InvalidArgumentError } from 'commander';
import { type Document, parseDocument } from 'yaml';
import { systemCa } from '../../../client/contexts/connection-environment.ts';
import {
  contextFilePath,
  importFolder,
  readContextText,
} from '../../../client/contexts/context-file.ts';
import { membersFilePattern, membersPath } from '../../../client/contexts/members-file.ts';
import {
  isContextName,
  parseContexts,
  type SavedContexts,
} from '../../../client/contexts/parse-contexts.ts';
import { getContext } from '../../../client/contexts/resolve-connection.ts';
import { changeFile, makePrivateDirectory } from '../../../pki/private-file.ts';
import { MokvError } from '../../../shared/errors.ts';
import { followLinks } from '../../../shared/files/follow-links.ts';
import { splitEndpoints } from '../../../shared/net/host-port.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import { rejectSecret } from '../../../shared/text/secret-text.ts';
import { flag, type OptionsOf } from '../../framework/arguments/flags.ts';
import type { CommandContext, LocalRun } from '../../framework/command-context.ts';
import type { Environment } from '../../framework/environment.ts';
import { printResult } from '../../framework/output/output.ts';

export const addContextFlags = [
  flag('-e, --endpoints <list>', 'servers to try in order', splitList),
  flag('--cacert <file>', 'CA certificate'),
  flag('--cert <file>', 'client certificate'),
  flag('--key <file>', 'client private key'),
  flag('--token-file <file>', 'authenticate with a token instead of a certificate'),
  flag('--server-name <name>', 'name to expect in the server certificate'),
  flag('--insecure', 'disable TLS, for nodes that run with --insecure'),
  flag('--production', 'require typing the context name to confirm destructive commands'),
  flag('--force', 'overwrite an existing context'),
];

function splitList(text: string): readonly string[] {
  const parts = splitEndpoints(text);
  if (parts.every((part) => part !== '')) return parts;
  throw new InvalidArgumentError('Expected a comma-separated list of addresses.');
}

export async function addContext(
  run: LocalRun<typeof addContextFlags>,
  name: string,
): Promise<void> {
  checkName(name);
  const { endpoints, cacert, cert, key, tokenFile, serverName, insecure, production } = run.options;
  for (const [name, path] of Object.entries({ cacert, cert, key, 'token-file': tokenFile }))
    rejectSecret(path ?? '', `--${name}`);
  if (insecure) rejectTlsFlags(run.options);
  const file = (path: string | undefined) => (path === undefined ? undefined : resolve(path));
  const fields = {
    endpoints,
    cacert: tokenFile && cacert === systemCa ? cacert : file(cacert),
    cert: file(cert),
    key: file(key),
    tokenFile: file(tokenFile),
    serverName,
    insecure,
    production,
  };
  await changeContexts(run.environment, (document, saved) => {
    if (!run.options.force) rejectExistingContext(saved, name);
    const given = Object.entries(fields).filter(([, value]) => value !== undefined);
    document.setIn(['contexts', name], document.createNode(Object.fromEntries(given)));
    if (saved.current === undefined) document.setIn(['current'], name);
  });
  await printResult(run, { text: 'OK', record: { name } });
}

export async function useContext(run: LocalRun, name: string): Promise<void> {
  await changeContexts(run.environment, (document, saved) => {
    getContext(saved, name);
    document.setIn(['current'], name);
  });
  await printResult(run, { text: 'OK', record: { name } });
}

export async function removeContext(run: LocalRun, name: string): Promise<void> {
  await changeContexts(run.environment, (document, saved) => {
    getContext(saved, name);
    document.deleteIn(['contexts', name]);
    if (saved.current === name) document.deleteIn(['current']);
  });
  await printResult(run, { text: 'OK', record: { name } });
}

export async function renameContext(run: LocalRun, from: string, to: string): Promise<void> {
  checkName(to);
  await changeContexts(run.environment, (document, saved) => {
    getContext(saved, from);
    rejectExistingContext(saved, to);
    const fields = document.getIn(['contexts', from], true);
    document.deleteIn(['contexts', from]);
    document.setIn(['contexts', to], fields);
    if (saved.current === from) document.setIn(['current'], to);
  });
  await printResult(run, { text: 'OK', record: { name: to, from } });
}

export function checkName(name: string): void {
  const expected = isContextName(name);
  if (expected === undefined) return;
  throw new MokvError('USAGE', `invalid context name ${quoted(name)}: must be ${expected}`);
}

function rejectTlsFlags({
  cacert,
  cert,
  key,
  serverName,
}: OptionsOf<typeof addContextFlags>): void {
  const flags = { '--cacert': cacert, '--cert': cert, '--key': key, '--server-name': serverName };
  const given = Object.entries(flags).find(([, value]) => value !== undefined);
  if (given === undefined) return;
  throw new MokvError('USAGE', `--insecure and ${given[0]} are mutually exclusive`, {
    hint: 'certificate flags require TLS; pass only one of the two',
  });
}

function rejectExistingContext({ contexts }: SavedContexts, name: string): void {
  if (!Object.hasOwn(contexts, name)) return;
  throw new MokvError('ALREADY_EXISTS', `context ${quoted(name)} already exists`, {
    hint: "use 'mokv context add --force' to overwrite it",
  });
}

/** Pins a context to a cluster ID, so that connections to any other cluster are rejected. */
export async function pinContext(
  { environment, clients }: CommandContext,
  name: string | undefined,
  clusterId: string,
): Promise<void> {
  if (name === undefined) {
    throw new MokvError('USAGE', 'no context to pin to the cluster', {
      hint: "create one with 'mokv context add'",
    });
  }
  if (clusterId === '') {
    throw new MokvError('CONDITION_FAILED', 'cannot pin the context: the cluster has no ID yet', {
      hint: 'an ID is assigned once all members run a version that supports cluster IDs',
    });
  }
  await changeContexts(environment, (document, saved) => {
    getContext(saved, name);
    document.setIn(['contexts', name, 'cluster'], clusterId);
  });
  // Close the REPL's pooled clients, which are still pinned to the previous cluster.
  await clients?.close();
}

/**
 * Edits the contexts file, preserving its comments. `change` receives the YAML document and the parsed contexts, and
 * runs again if another process changes the file. The result is validated before it replaces the file, which only its
 * owner can read. Imported files and remembered members that no context uses any more are deleted.
 */
export async function changeContexts(
  environment: Environment,
  change: (document: Document, saved: SavedContexts) => void,
): Promise<void> {
  const path = requiredPath(environment);
  const place = { path, home: environment.home };
  let saved: SavedContexts = { contexts: {} };
  let remaining = saved;
  await changeFile(
    () => readContextText(path) ?? '',
    async (old) => {
      saved = parseContexts(old, place);
      const document = parseDocument(old);
      change(document, saved);
      const text = document.toString();
      remaining = parseContexts(text, place);
      await makePrivateDirectory(dirname(path));
      // Follow symlinks, since the file may live in a dotfiles repository.
      return { path: await followLinks(path), text, access: 'private', ifPresent: 'replace' };
    },
  );
  const kept = referencedFiles(remaining);
  for (const file of referencedFiles(saved)) {
    const isImported = dirname(file) === importDirectory(environment);
    if (isImported && !kept.includes(file)) await rm(file, { force: true });
  }
  await removeUnusedMembers(path, remaining);
}

async function removeUnusedMembers(path: string, { contexts }: SavedContexts): Promise<void> {
  const used = Object.values(contexts).map((context) => membersPath(path, context));
  for (const name of await readdir(dirname(path))) {
    const file = join(dirname(path), name);
    if (membersFilePattern.test(name) && !used.includes(file)) await rm(file, { force: true });
  }
}

function referencedFiles({ contexts }: SavedContexts): string[] {
  return Object.values(contexts)
    .flatMap(({ cacert, cert, key, tokenFile }) => [cacert, cert, key, tokenFile])
    .filter((file) => file !== undefined);
}

export function importDirectory(environment: Environment): string {
  return resolve(dirname(requiredPath(environment)), importFolder);
}

function requiredPath(environment: Environment): string {
  const path = contextFilePath(environment);
  if (path !== undefined) return path;
  throw new MokvError('CONFIG', 'cannot save contexts: no home directory', {
    hint: 'set HOME or XDG_CONFIG_HOME',
  });
}
