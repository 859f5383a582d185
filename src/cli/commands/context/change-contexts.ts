import { readdir, rm } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { InvalidArgumentError } from 'commander';
import { type Alias, type Document, isAlias, type Node, parseDocument, visit } from 'yaml';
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
  type SavedContext,
  type SavedContexts,
} from '../../../client/contexts/parse-contexts.ts';
import { getContext } from '../../../client/contexts/resolve-connection.ts';
import { changeFile, makePrivateDirectory } from '../../../pki/private-file.ts';
import { MokvError } from '../../../shared/errors.ts';
import { followLinks } from '../../../shared/files/follow-links.ts';
import { splitEndpoints } from '../../../shared/net/host-port.ts';
import { advice, type Hint, sh } from '../../../shared/text/hint.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import { rejectSecret } from '../../../shared/text/secret-text.ts';
import { flag, type OptionsOf } from '../../framework/arguments/flags.ts';
import type { CommandContext, LocalRun } from '../../framework/command-context.ts';
import type { Environment } from '../../framework/environment.ts';
import { printResult } from '../../framework/output/output.ts';

export const productionFlag = flag(
  '--production',
  'require typing the context name to confirm destructive commands',
);

const fieldFlags = [
  flag('-e, --endpoints <list>', 'servers to try in order', splitList),
  flag('--cacert <file>', 'CA certificate'),
  flag('--cert <file>', 'client certificate'),
  flag('--key <file>', 'client private key'),
  flag('--token-file <file>', 'authenticate with a token instead of a certificate'),
  flag('--server-name <name>', 'name to expect in the server certificate'),
  flag('--insecure', 'disable TLS, for nodes that run with --insecure'),
  productionFlag,
];

export const addContextFlags = [...fieldFlags, flag('--force', 'replace an existing context')];

export const setContextFlags = [
  ...fieldFlags,
  flag('--no-production', 'confirm destructive commands with y again'),
  flag('--no-insecure', 'enable TLS'),
  flag('--no-server-name', "expect the endpoint's host in the server certificate"),
  flag('--no-pin', 'accept any cluster at the endpoints'),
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
  const fields = parseFields(run.options);
  await changeContexts(run.environment, (document, saved) => {
    if (!run.options.force) rejectExistingContext(saved, name, changeHint(name));
    rejectLoss(name, saved.contexts[name], fields);
    document.setIn(['contexts', name], document.createNode(fields));
    if (saved.current === undefined) document.setIn(['current'], name);
  });
  await printResult(run, { text: 'OK', record: { name } });
}

export async function setContext(
  run: LocalRun<typeof setContextFlags>,
  name: string,
): Promise<void> {
  await changeContexts(run.environment, (document, saved) => {
    const old = getContext(saved, name);
    const given = parseFields(run.options, old);
    const unpinned = run.options.pin ? {} : { cluster: false };
    const changes = { ...unpinned, ...displacedFields(old, given), ...given };
    if (Object.keys(changes).length === 0)
      throw new MokvError('USAGE', 'nothing to change', { hint: "run 'mokv context set --help'" });
    rejectLoss(name, old, { ...old, ...changes });
    for (const [field, value] of Object.entries(changes)) {
      if (value === false) document.deleteIn(['contexts', name, field]);
      else document.setIn(['contexts', name, field], document.createNode(value));
    }
  });
  // Close the REPL's pooled clients, which still have the previous settings.
  await run.clients?.close();
  await printResult(run, { text: 'OK', record: { name } });
}

/** A context has a token, a certificate or no TLS, so each replaces the others. */
function displacedFields(old: SavedContext, given: Fields): Fields {
  const { cacert, cert, key, tokenFile, serverName, insecure } = given;
  return {
    ...((cacert || cert || key || tokenFile || serverName) && { insecure: false }),
    ...((insecure || (cert && old.cacert === systemCa)) && { cacert: false }),
    ...(insecure && { serverName: false }),
    ...((insecure || tokenFile) && { cert: false, key: false }),
    ...((insecure || cert || key) && { tokenFile: false }),
  };
}

/** False removes a field. */
type Fields = { readonly [Field in keyof SavedContext]?: SavedContext[Field] | boolean };

/** Returns only the fields whose flags were given, with absolute paths. */
function parseFields(
  options: Partial<OptionsOf<typeof setContextFlags>>,
  old?: SavedContext,
): Fields {
  const { endpoints, cacert, cert, key, tokenFile, serverName, insecure, production } = options;
  for (const [name, path] of Object.entries({ cacert, cert, key, 'token-file': tokenFile })) {
    if (path === '') throw new MokvError('USAGE', `--${name} is empty`);
    rejectSecret(path ?? '', `--${name}`);
  }
  if (insecure) rejectTlsFlags(options);
  const file = (path: string | undefined) => path && resolve(path);
  const hasToken = tokenFile ?? (cert ? undefined : old?.tokenFile);
  const fields = {
    endpoints,
    cacert: hasToken && cacert === systemCa ? cacert : file(cacert),
    cert: file(cert),
    key: file(key),
    tokenFile: file(tokenFile),
    serverName,
    insecure,
    production,
  };
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined));
}

/** Without its own endpoints or credentials, a context uses the local node or root's certificate. Imported keys have no other copy. */
function rejectLoss(name: string, old: SavedContext | undefined, next: Fields): void {
  const lacks = (field: 'cert' | 'key') =>
    (old?.[field] ?? old?.tokenFile) && !next[field] && !next.tokenFile;
  const lost = [
    ...(old?.endpoints && !next.endpoints ? ['endpoints'] : []),
    ...(lacks('cert') || lacks('key') ? ['credentials'] : []),
  ];
  if (lost.length === 0) return;
  const message = `context ${quoted(name)} would lose its ${lost.join(' and ')}`;
  throw new MokvError('USAGE', message, {
    hint: advice`${changeHint(name)}; to start over, first run '${sh`mokv context remove ${name}`}'`,
  });
}

function changeHint(name: string): Hint {
  return advice`'${sh`mokv context set ${name}`}' changes only the settings that you pass`;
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
    rejectExistingContext(saved, to, 'choose another name');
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

function rejectTlsFlags({ cacert, cert, key, serverName }: Fields): void {
  const flags = { '--cacert': cacert, '--cert': cert, '--key': key, '--server-name': serverName };
  const given = Object.entries(flags).find(([, value]) => value);
  if (given === undefined) return;
  throw new MokvError('USAGE', `--insecure and ${given[0]} are mutually exclusive`, {
    hint: 'certificate flags require TLS; pass only one of the two',
  });
}

export function rejectExistingContext({ contexts }: SavedContexts, name: string, hint: Hint): void {
  if (!Object.hasOwn(contexts, name)) return;
  throw new MokvError('ALREADY_EXISTS', `context ${quoted(name)} already exists`, { hint });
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
      const document = parseDocument(old, { uniqueKeys: false });
      withAliasesExpanded(document, () => change(document, saved));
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

/** Keeps a change to one context from affecting another. Each alias that still has the right value is put back. */
function withAliasesExpanded(document: Document, change: () => void): void {
  const aliases = new Map<Node, Alias>();
  const replaceNodes = (replace: (node: Node, anchors: Map<unknown, Node>) => Node | undefined) => {
    const anchors = new Map<unknown, Node>();
    visit(document, { Node: (_, node) => replace(node, anchors.set(node.anchor, node)) });
  };
  replaceNodes((node, anchors) => {
    if (!isAlias(node)) return undefined;
    const copy = document.createNode(anchors.get(node.source)?.toJSON());
    aliases.set(copy, node);
    return copy;
  });
  change();
  replaceNodes((node, anchors) => {
    const alias = aliases.get(node);
    return alias && `${anchors.get(alias.source)}` === `${node}` ? alias : undefined;
  });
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
