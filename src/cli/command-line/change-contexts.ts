import { realpath, rm } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { InvalidArgumentError } from 'commander';
import { type Document, parseDocument } from 'yaml';
import { publicAuthorities } from '../../client/contexts/connection-environment.ts';
import { contextFilePath, readContextText } from '../../client/contexts/context-file.ts';
import {
  isContextName,
  parseContexts,
  type SavedContexts,
} from '../../client/contexts/parse-contexts.ts';
import { contextNamed } from '../../client/contexts/resolve-connection.ts';
import { makePrivateDirectory, writeNewFile } from '../../pki/private-file.ts';
import { MokvError } from '../../shared/errors.ts';
import { splitEndpoints } from '../../shared/net/host-port.ts';
import { quoted } from '../../shared/text/quoted.ts';
import { refuseSecret } from '../../shared/text/secret-text.ts';
import { flag, type OptionsOf } from '../arguments/flags.ts';
import type { CommandContext, LocalRun } from '../command-context.ts';
import type { Environment } from '../environment.ts';
import { printResult } from '../output/output.ts';

export const addContextFlags = [
  flag('-e, --endpoints <list>', 'servers to try in order', splitList),
  flag('--cacert <file>', 'CA of the servers'),
  flag('--cert <file>', 'your certificate'),
  flag('--key <file>', 'its key'),
  flag('--token-file <file>', 'your token, in place of a certificate'),
  flag('--server-name <name>', 'name in the certificate of the server'),
  flag('--insecure', 'no TLS: for nodes that run with --insecure'),
  flag('--production', 'questions before a removal want the name of the context as the answer'),
  flag('--force', 'replace what is there'),
];

function splitList(text: string): readonly string[] {
  const parts = splitEndpoints(text);
  if (parts.every((part) => part !== '')) return parts;
  throw new InvalidArgumentError('It must be addresses, separated by commas.');
}

export async function addContext(
  run: LocalRun<typeof addContextFlags>,
  name: string,
): Promise<void> {
  checkName(name);
  const { endpoints, cacert, cert, key, tokenFile, serverName, insecure, production } = run.options;
  refuseSecret(tokenFile ?? '', '--token-file');
  if (insecure) refuseIdentity(run.options);
  const file = (path: string | undefined) => (path === undefined ? undefined : resolve(path));
  const fields = {
    endpoints,
    cacert: tokenFile && cacert === publicAuthorities ? cacert : file(cacert),
    cert: file(cert),
    key: file(key),
    tokenFile: file(tokenFile),
    serverName,
    insecure,
    production,
  };
  await changeContexts(run.environment, (document, saved) => {
    if (!run.options.force) refuseIfThere(saved, name);
    const given = Object.entries(fields).filter(([, value]) => value !== undefined);
    document.setIn(['contexts', name], document.createNode(Object.fromEntries(given)));
    if (saved.current === undefined) document.setIn(['current'], name);
  });
  await printResult(run, { text: 'OK', record: { name } });
}

export async function useContext(run: LocalRun, name: string): Promise<void> {
  await changeContexts(run.environment, (document, saved) => {
    contextNamed(saved, name);
    document.setIn(['current'], name);
  });
  await printResult(run, { text: 'OK', record: { name } });
}

export async function removeContext(run: LocalRun, name: string): Promise<void> {
  await changeContexts(run.environment, (document, saved) => {
    contextNamed(saved, name);
    document.deleteIn(['contexts', name]);
    if (saved.current === name) document.deleteIn(['current']);
  });
  await printResult(run, { text: 'OK', record: { name } });
}

export async function renameContext(run: LocalRun, from: string, to: string): Promise<void> {
  checkName(to);
  await changeContexts(run.environment, (document, saved) => {
    contextNamed(saved, from);
    refuseIfThere(saved, to);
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
  throw new MokvError('USAGE', `the name ${quoted(name)} of a context must be ${expected}`);
}

function refuseIdentity({
  cacert,
  cert,
  key,
  serverName,
}: OptionsOf<typeof addContextFlags>): void {
  const flags = { '--cacert': cacert, '--cert': cert, '--key': key, '--server-name': serverName };
  const given = Object.entries(flags).find(([, value]) => value !== undefined);
  if (given === undefined) return;
  throw new MokvError('USAGE', `--insecure and ${given[0]} contradict each other`, {
    hint: 'without TLS there are no certificates: give the one or the other',
  });
}

function refuseIfThere({ contexts }: SavedContexts, name: string): void {
  if (!Object.hasOwn(contexts, name)) return;
  throw new MokvError('ALREADY_EXISTS', `there is a context ${quoted(name)} already`, {
    hint: "'mokv context add --force' replaces one",
  });
}

/** Ties a context to the cluster with this id, so that the context refuses any other cluster. */
export async function pinContext(
  { environment, clients }: CommandContext,
  name: string | undefined,
  clusterId: string,
): Promise<void> {
  if (name === undefined) {
    throw new MokvError('USAGE', 'there is no context to tie to the cluster', {
      hint: "make one with 'mokv context add'",
    });
  }
  if (clusterId === '') {
    throw new MokvError('CONDITION_FAILED', 'the cluster has no id to tie a context to', {
      hint: 'it gets one when all of its members run a release that knows ids',
    });
  }
  await changeContexts(environment, (document, saved) => {
    contextNamed(saved, name);
    document.setIn(['contexts', name, 'cluster'], clusterId);
  });
  // The open clients of a shell are tied to the previous cluster.
  await clients?.close();
}

/**
 * Changes the file of contexts and keeps its comments. `change` gets the YAML document and its parsed contexts.
 * The result is checked before it replaces the whole file, which only its owner can read. Imported files that no
 * context names any more are removed.
 */
export async function changeContexts(
  environment: Environment,
  change: (document: Document, saved: SavedContexts) => void,
): Promise<void> {
  const path = requiredPath(environment);
  const place = { path, home: environment.home };
  const text = readContextText(path) ?? '';
  const saved = parseContexts(text, place);
  const document = parseDocument(text);
  change(document, saved);
  const changed = document.toString();
  const kept = filesOf(parseContexts(changed, place));
  await makePrivateDirectory(dirname(path));
  // The file may be a link into a collection of dotfiles.
  const target = await realpath(path).catch(() => path);
  await writeNewFile({ path: target, text: changed, access: 'private', ifPresent: 'replace' });
  for (const file of filesOf(saved)) {
    const isImported = dirname(file) === importDirectory(environment);
    if (isImported && !kept.includes(file)) await rm(file, { force: true });
  }
}

function filesOf({ contexts }: SavedContexts): string[] {
  return Object.values(contexts)
    .flatMap(({ cacert, cert, key, tokenFile }) => [cacert, cert, key, tokenFile])
    .filter((file) => file !== undefined);
}

export function importDirectory(environment: Environment): string {
  return resolve(dirname(requiredPath(environment)), 'imported');
}

function requiredPath(environment: Environment): string {
  const path = contextFilePath(environment);
  if (path !== undefined) return path;
  throw new MokvError('CONFIG', 'there is no home directory to keep contexts in', {
    hint: 'set HOME or XDG_CONFIG_HOME',
  });
}
