import { readdir } from 'node:fs/promises';
import type { CallLimits } from '../../../client/connection/call-limits.ts';
import { readContexts } from '../../../client/contexts/context-file.ts';
import { underPrefix } from '../../../client/keys/key-range.ts';
import type { RangeEntry } from '../../../client/kv-api.ts';
import type { KvClient } from '../../../client/kv-client.ts';
import { formatFieldPath, parseFieldPath } from '../../../shared/formats/field-path.ts';
import { commonPrefix } from '../../../shared/text/common-prefix.ts';
import { count, formatBytes } from '../../../shared/text/quantity.ts';
import { isPlainWord } from '../../../shared/text/shell-word.ts';
import { escapeLine } from '../../../terminal/escape-control.ts';
import { pathTo, resolvePath, splitPath } from '../../../terminal/key-path.ts';
import { withClient } from '../arguments/connection-options.ts';
import { type CommandContext, visibleCommands, withOptions } from '../command-context.ts';

const limits = {
  /** Timeout for fetching completions from the cluster. */
  clusterMs: 300,
  /**
   * Timeout for fetching completions in the REPL. It can be longer because a slow fetch continues in the background
   * without blocking the prompt, and the next completion reuses its connection.
   */
  clusterInReplMs: 2000,
  keysMax: 50,
} as const;

export interface Candidate {
  readonly word: string;
  readonly description: string;
}

interface CompletionTarget {
  /** The argument's placeholder without brackets, which determines the candidates. */
  readonly name: string;
  readonly choices: readonly string[];
  readonly current: string;
  readonly firstArgument?: string | undefined;
}

/** The candidates for the word at the cursor, and what the shell should do with them. */
export interface Completion {
  readonly candidates: readonly Candidate[];
  /** `nospace`: add no space after the word, which may continue. `files`: the shell completes file names. */
  readonly next: 'done' | 'nospace' | 'files';
  /**
   * Set only if matching names were left out: a prefix of all of them, listed or not. The candidates then must not
   * decide what Tab inserts.
   */
  readonly cutOffPrefix?: string;
}

/**
 * Completes the value of an argument or flag. `given` holds the flags before the cursor, which may select a different
 * cluster.
 */
export async function completeValue(
  context: CommandContext,
  given: Readonly<Record<string, string>>,
  { name, choices, current, firstArgument }: CompletionTarget,
): Promise<Completion> {
  if (choices.length > 0) return toCompletion(choices);
  switch (name) {
    case 'key':
    case 'keys':
    case 'new-key':
    case 'entry':
    case 'prefix':
      return keysUnder(context, given, current);
    case 'folder': {
      const all = await keysUnder(context, given, current);
      return { ...all, candidates: all.candidates.filter(({ word }) => word.endsWith('/')) };
    }
    case 'field':
      return fieldsOf(context, given, firstArgument ?? '', current);
    case 'name':
    case 'node':
      return queryCluster(context, given, nodeNames);
    case 'user':
    case 'role':
    case 'token-id':
      return queryCluster(context, given, (client, call) => accessNames(client, call, name));
    case 'guard':
      return queryCluster(context, given, async ({ guards }, call) => {
        const root = context.folder?.prefix ? '~/' : '';
        const names = (await guards.list(call)).map((guard) => guard.name).filter(isPlainWord);
        return toCompletion(names.map((one) => root + one));
      });
    case 'context':
      return toCompletion(await contextNames(context));
    case 'command':
      return { candidates: commandCandidates(context), next: 'done' };
    case 'source': {
      // A file or a key. The shell completes files, so the two cannot be offered together.
      const keys = (await startsFile(current))
        ? undefined
        : await keysUnder(context, given, current);
      return keys?.candidates.length ? keys : { candidates: [], next: 'files' };
    }
    case 'file':
    case 'files':
    case 'path':
    case 'dir':
    case 'directory':
      return { candidates: [], next: 'files' };
    default:
      return toCompletion([]);
  }
}

async function startsFile(typed: string): Promise<boolean> {
  const directory = typed.slice(0, typed.lastIndexOf('/') + 1);
  const names = await readdir(directory || '.').catch((): string[] => []);
  return names.some((name) => (directory + name).startsWith(typed));
}

export function commandCandidates(context: CommandContext): Candidate[] {
  return visibleCommands(context).map(({ name, summary }) => ({
    word: name,
    description: summary,
  }));
}

export function toCompletion(words: readonly string[]): Completion {
  return { candidates: words.map((word) => ({ word, description: '' })), next: 'done' };
}

async function keysUnder(
  context: CommandContext,
  given: Readonly<Record<string, string>>,
  typed: string,
): Promise<Completion> {
  if (context.environment.completeKeys === 'off') return toCompletion([]);
  return queryCluster(context, given, (client, call) =>
    context.folder === undefined
      ? completeKeys(client, typed, call)
      : completePaths(client, context.folder.prefix, typed, call),
  );
}

/** Offers the names in the map or list that `typed` has reached. A secret key's names may be part of the secret. */
async function fieldsOf(
  context: CommandContext,
  given: Readonly<Record<string, string>>,
  path: string,
  typed: string,
): Promise<Completion> {
  if (context.environment.completeKeys === 'off') return toCompletion([]);
  const { DocumentField } = await import('../../../shared/formats/field-document.ts');
  return queryCluster(context, given, async (client, call) => {
    const key = context.folder ? resolvePath(context.folder.prefix, path) : path;
    const [item, secrets] = await Promise.all([client.get(key, call), client.guards.secrets(call)]);
    if (secrets.hasKey(key)) return toCompletion([]);
    const lead = typed.slice(0, typed.lastIndexOf('.') + 1);
    const above = lead.length > 1 ? parseFieldPath(lead.slice(0, -1)) : [];
    const candidates = [...(new DocumentField(key, item.value, above).field?.fields ?? [])]
      .map(([name, { kind, fields }]) => ({
        word: lead + formatFieldPath([name]) + (fields?.size ? '.' : ''),
        description: kind,
      }))
      .filter(({ word }) => word.startsWith(typed));
    const next = candidates.some(({ word }) => word.endsWith('.')) ? 'nospace' : 'done';
    return offerOnly({ candidates, next }, (word, at) => at < limits.keysMax && isPlainWord(word));
  });
}

async function nodeNames({ cluster }: KvClient, call: CallLimits): Promise<Completion> {
  const { servers } = await cluster.status(call);
  return toCompletion(servers.map(({ id }) => id ?? '').filter(isPlainWord));
}

async function accessNames(
  { access }: KvClient,
  call: CallLimits,
  kind: string,
): Promise<Completion> {
  const { subjects } = await access.listSubjects(call);
  const names = subjects
    .filter(({ isRole }) => isRole === (kind === 'role'))
    .flatMap(({ name, tokens }) =>
      kind === 'token-id' ? (tokens ?? []).map(({ id }) => id ?? '') : (name ?? ''),
    );
  return toCompletion(names.filter(isPlainWord));
}

/** Fetches candidates from the cluster. Ignores errors, which would garble the line that the user is typing. */
async function queryCluster(
  context: CommandContext,
  given: Readonly<Record<string, string>>,
  query: (client: KvClient, call: CallLimits) => Promise<Completion>,
): Promise<Completion> {
  const timeout = context.host.name === 'shell' ? limits.clusterMs : limits.clusterInReplMs;
  try {
    // Compute the deadline only after the client library has loaded, because loading it can take longer than the
    // timeout on a busy machine.
    return await withClient(withOptions(context, { ...given, timeout }), (client, { signal }) =>
      query(client, { perfDeadline: performance.now() + timeout, signal }),
    );
  } catch {
    return toCompletion([]);
  }
}

/** Lists the saved contexts. Ignores a malformed file, since the command reports it when it runs. */
async function contextNames({ environment }: CommandContext): Promise<string[]> {
  try {
    return Object.keys((await readContexts(environment)).contexts);
  } catch {
    return [];
  }
}

const delimiter = '/';

/** Returns the keys with this prefix, truncated after the next delimiter: for `cf`, the key `cfg/a/x` yields `cfg/`. */
export async function completeKeys(
  client: KvClient,
  prefix: string,
  call: CallLimits,
): Promise<Completion> {
  // Keys that need quotes are not offered, because each shell quotes differently.
  return offerOnly(await namesUnder(client, prefix, call), isPlainWord);
}

/** Completes a path in the REPL, which quotes the candidates itself. */
async function completePaths(
  client: KvClient,
  folder: string,
  typed: string,
  call: CallLimits,
): Promise<Completion> {
  if (typed === '..' || typed === '~') return toCompletion([`${typed}/`]);
  // Treat a lone dot as the start of a name such as `.env`, not as the current folder.
  const { base, rest } = typed === '.' ? { base: folder, rest: typed } : splitPath(folder, typed);
  const start = typed.slice(0, typed.length - rest.length);
  const toPath = (name: string): string =>
    typed === '' && name !== base ? pathTo(folder, name) : start + name.slice(base.length);
  const { candidates, next, cutOffPrefix } = await namesUnder(client, base + rest, call);
  const paths = candidates
    .filter(({ word }) => word !== base)
    .map((one) => ({ ...one, word: toPath(one.word) }));
  const cutOff = cutOffPrefix === undefined ? {} : { cutOffPrefix: toPath(cutOffPrefix) };
  return offerOnly({ candidates: paths, next, ...cutOff }, canBeTyped);
}

/** Whether a name has neither control characters nor invalid UTF-8. */
export function canBeTyped(name: string): boolean {
  return name === escapeLine(name) && !name.includes('\ufffd');
}

/** Leaves out candidates, which still limit what Tab inserts. */
export function offerOnly(
  all: Completion,
  isOffered: (word: string, index: number) => boolean,
): Completion {
  const words = all.candidates.map(({ word }) => word);
  const candidates = all.candidates.filter(({ word }, index) => isOffered(word, index));
  if (candidates.length === words.length) return all;
  if (candidates.length === 0) return toCompletion([]);
  return { ...all, candidates, cutOffPrefix: all.cutOffPrefix ?? commonPrefix(words) };
}

async function namesUnder(client: KvClient, prefix: string, call: CallLimits): Promise<Completion> {
  const range = underPrefix(prefix);
  const read = { ...call, consistency: 'stale' } as const;
  // A truncated value comes with its size, which `keysOnly` omits.
  const page = { ...read, limit: limits.keysMax, valueBytesMax: 1, delimiter };
  const { entries, more } = await client.range(range, page);
  const candidates = entries.map(toCandidate);
  const next = candidates.some(({ word }) => word.endsWith(delimiter)) ? 'nospace' : 'done';
  if (!more) return { candidates, next };
  // Names are sorted, so the first and the last one determine what all of them share.
  const last = await client.range(range, { ...read, limit: 1, keysOnly: true, reverse: true });
  const words = [...candidates, ...last.entries.map(toCandidate)].map(({ word }) => word);
  return { candidates, next, cutOffPrefix: commonPrefix(words) };
}

function toCandidate(entry: RangeEntry): Candidate {
  return entry.type === 'item'
    ? { word: entry.key, description: formatBytes(entry.valueBytes ?? entry.value.length) }
    : { word: entry.prefix, description: count(entry.keys, 'key') };
}
