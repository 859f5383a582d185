import type { CallLimits } from '../../../client/connection/call-limits.ts';
import { readContexts } from '../../../client/contexts/context-file.ts';
import { underPrefix } from '../../../client/keys/key-range.ts';
import type { KvClient } from '../../../client/kv-client.ts';
import { isPlainWord } from '../../../shared/text/shell-word.ts';
import { escapeLine } from '../../../terminal/escape-control.ts';
import { pathTo, splitPath } from '../../../terminal/key-path.ts';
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
}

/** The candidates for the word at the cursor, and what the shell should do with them. */
export interface Completion {
  readonly candidates: readonly Candidate[];
  /** `nospace`: add no space after the word, which may continue. `files`: the shell completes file names. */
  readonly next: 'done' | 'nospace' | 'files';
}

/**
 * Completes the value of an argument or flag. `given` holds the flags before the cursor, which may select a different
 * cluster.
 */
export async function completeValue(
  context: CommandContext,
  given: Readonly<Record<string, string>>,
  { name, choices, current }: CompletionTarget,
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
      const { candidates, next } = await keysUnder(context, given, current);
      return { candidates: candidates.filter(({ word }) => word.endsWith('/')), next };
    }
    case 'name':
    case 'node':
      return toCompletion(await queryCluster(context, given, nodeNames));
    case 'user':
    case 'role':
    case 'token-id':
      return toCompletion(
        await queryCluster(context, given, (client, call) => accessNames(client, call, name)),
      );
    case 'context':
      return toCompletion(await contextNames(context));
    case 'command':
      return toCompletion(visibleCommands(context).map((entry) => entry.name));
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

function toCompletion(words: readonly string[]): Completion {
  return { candidates: words.map((word) => ({ word, description: '' })), next: 'done' };
}

async function keysUnder(
  context: CommandContext,
  given: Readonly<Record<string, string>>,
  typed: string,
): Promise<Completion> {
  if (context.environment.completeKeys === 'off') return toCompletion([]);
  const keys = await queryCluster(context, given, (client, call) =>
    context.folder === undefined
      ? completeKeys(client, typed, call)
      : completePaths(client, context.folder.prefix, typed, call),
  );
  return {
    ...toCompletion(keys),
    next: keys.some((key) => key.endsWith('/')) ? 'nospace' : 'done',
  };
}

async function nodeNames({ cluster }: KvClient, call: CallLimits): Promise<string[]> {
  const { servers } = await cluster.status(call);
  return servers.map(({ id }) => id ?? '').filter(isPlainWord);
}

async function accessNames(
  { access }: KvClient,
  call: CallLimits,
  kind: string,
): Promise<string[]> {
  const { subjects } = await access.listSubjects(call);
  return subjects
    .filter(({ isRole }) => isRole === (kind === 'role'))
    .flatMap(({ name, tokens }) =>
      kind === 'token-id' ? (tokens ?? []).map(({ id }) => id ?? '') : (name ?? ''),
    )
    .filter(isPlainWord);
}

/** Fetches candidates from the cluster. Ignores errors, which would garble the line that the user is typing. */
async function queryCluster(
  context: CommandContext,
  given: Readonly<Record<string, string>>,
  query: (client: KvClient, call: CallLimits) => Promise<string[]>,
): Promise<string[]> {
  const timeout = context.clients === undefined ? limits.clusterMs : limits.clusterInReplMs;
  try {
    // Compute the deadline only after the client library has loaded, because loading it can take longer than the
    // timeout on a busy machine.
    return await withClient(withOptions(context, { ...given, timeout }), (client, { signal }) =>
      query(client, { deadline: Date.now() + timeout, signal }),
    );
  } catch {
    return [];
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
): Promise<string[]> {
  // Keys that need quotes are not offered, because each shell quotes differently.
  return (await namesUnder(client, prefix, call)).filter(isPlainWord);
}

/** Completes a path in the REPL, which quotes the candidates itself. */
async function completePaths(
  client: KvClient,
  folder: string,
  typed: string,
  call: CallLimits,
): Promise<string[]> {
  if (typed === '..' || typed === '~') return [`${typed}/`];
  // Treat a lone dot as the start of a name such as `.env`, not as the current folder.
  const { base, rest } = typed === '.' ? { base: folder, rest: typed } : splitPath(folder, typed);
  const start = typed.slice(0, typed.length - rest.length);
  const names = await namesUnder(client, base + rest, call);
  return names
    .filter((name) => name !== base)
    .map((name) => (typed === '' ? pathTo(folder, name) : start + name.slice(base.length)))
    .filter((path) => path === escapeLine(path) && !path.includes('\ufffd'));
}

async function namesUnder(client: KvClient, prefix: string, call: CallLimits): Promise<string[]> {
  const { entries } = await client.range(underPrefix(prefix), {
    ...call,
    consistency: 'stale',
    limit: limits.keysMax,
    keysOnly: true,
    delimiter,
  });
  return entries.map((entry) => (entry.type === 'item' ? entry.key : entry.prefix));
}
