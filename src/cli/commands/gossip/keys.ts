import type { mokv } from '../../../api/gen/messages.js';
import type { CallLimits } from '../../../client/connection/call-limits.ts';
import type { KvClient } from '../../../client/kv-client.ts';
import { MokvError } from '../../../shared/errors.ts';
import { orFailure } from '../../../shared/failures.ts';
import { count } from '../../../shared/text/quantity.ts';
import { escapeLine } from '../../../terminal/escape-control.ts';
import { withDeadline } from '../../framework/arguments/connection-options.ts';
import { argument } from '../../framework/arguments/flags.ts';
import { readDocument } from '../../framework/arguments/read-input.ts';
import {
  type CommandContext,
  type Declaration,
  defineCommand,
  type GroupDeclaration,
  type Run,
} from '../../framework/command-context.ts';
import { printNote, printResult, printWarning, writeLines } from '../../framework/output/output.ts';
import type { SchemaParts } from '../../framework/output/schema-parts.ts';

export const keysCommand: GroupDeclaration = {
  sentence: 'Manage gossip encryption keys on all members.',
  examples: [
    'NEW=$(openssl rand -base64 32)',
    'echo $NEW | mokv gossip keys install -',
    'echo $NEW | mokv gossip keys use -',
    'echo $OLD | mokv gossip keys remove -',
  ],
  subcommands: {
    list: defineCommand({
      sentence: 'List the keys and the number of members that have each one.',
      examples: ['mokv gossip keys list', 'mokv gossip keys list -j'],
      exitCodes: [0, 2, 4, 5, 6, 7, 8],
      timeout: '20s',
      schema: keysSchema,
      action: listKeys,
    }),
    install: changeCommand(
      'install',
      'Install a new key, which members can then use for decryption.',
    ),
    use: changeCommand('use', 'Make an installed key the primary encryption key.'),
    remove: changeCommand('remove', 'Remove a key that is not in use.'),
  },
};

type Operation = 'install' | 'use' | 'remove';

function changeCommand(operation: Operation, sentence: string): Declaration {
  return defineCommand({
    sentence,
    examples: [`mokv gossip keys ${operation} -`, `mokv gossip keys ${operation} - < KEY_FILE`],
    exitCodes: [0, 2, 4, 5, 6, 7, 8],
    arguments: [argument('<key>', 'Base64-encoded key of 16, 24 or 32 bytes, or - for stdin')],
    timeout: '20s',
    schema: keysSchema,
    traits: { keyArgument: 'none' },
    action: async (run: Run, key: string) => changeKey(run, operation, await readKey(run, key)),
  });
}

type KeyResponses = readonly mokv.v1.IKeyAnswer[];

interface Member {
  readonly name: string;
  /** The member's gossip status, or `absent` if it is not in the pool. */
  readonly status: string;
}

interface Outcome {
  readonly operation: Operation | 'list';
  readonly responses: KeyResponses;
  /** Whether managed members that are down will get the keys. */
  readonly isShared: boolean;
  /** Whether a managed node could not commit the change, and the user has been told so. */
  readonly isLocal: boolean;
  /** Members that weren't queried because they are not alive in the gossip pool. Null if unknown. */
  readonly skipped: readonly Member[] | null;
}

/** Lists each key with the number of members that have it installed and that use it as their primary key. */
async function listKeys(run: Run): Promise<void> {
  const outcome = await callMembers(run, 'list', new Uint8Array());
  const { responses } = outcome;
  const lines = keyUses(responses).map(({ key, members, primary }) => {
    const uses = primary === 0 ? '' : `\tprimary on ${primary}`;
    return `${escapeLine(key)}\ton ${members} of ${count(responses.length, 'member')}${uses}`;
  });
  await report(run, outcome, lines.join('\n'));
}

async function changeKey(run: Run, operation: Operation, key: Uint8Array): Promise<void> {
  const outcome = await callMembers(run, operation, key);
  const lines = outcome.responses.map(({ name, ok, message }) =>
    escapeLine(`${name}: ${ok ? 'OK' : message || 'failed'}`),
  );
  await report(run, outcome, lines.join('\n'));
}

function callMembers(run: Run, operation: Outcome['operation'], key: Uint8Array): Promise<Outcome> {
  return withDeadline(run, async (client, call) => {
    const { gossip } = client;
    if (operation === 'use' || operation === 'remove')
      rejectPartialChange(operation, key, await gossip.keys('list', new Uint8Array(), call));
    const result = await gossip.keysWithDetails(operation, key, call);
    const { answers: responses, shared: isShared, commitFailure } = result;
    const outcome = { operation, responses, isShared, isLocal: commitFailure !== '' };
    if (outcome.isLocal)
      await printWarning(
        run,
        `only the members that responded have this change: ${commitFailure}`,
        "with a quorum, run 'mokv gossip keys use -' on a member that has the correct keys, with its primary key on stdin",
      );
    // The operation has already completed, so a failed membership lookup must not fail the command.
    const membership = await orFailure(readMembers(client, call));
    if (membership instanceof MokvError) {
      await printWarning(run, `cannot check for skipped members: ${membership.message}`);
      return { ...outcome, skipped: null };
    }
    const { members, nonMembers } = membership;
    // Warn about removed nodes that are still in the gossip pool. They have the old key, so they can decrypt the
    // message that distributes the new key.
    if (operation === 'install' && nonMembers.length > 0) {
      const warning = `the key was also sent to ${nonMembers.join(', ')} (in the gossip pool, but not in the cluster)`;
      await writeLines(run.stderr, [`warning: ${warning}`]);
    }
    const skipped = members.filter(({ name }) => !responses.some((one) => one.name === name));
    return { ...outcome, skipped };
  });
}

/**
 * Rejects a change that only some members can apply, because it would split the gossip pool. This happens when a member
 * missed the previous rotation step, e.g. because its key file is read-only.
 */
function rejectPartialChange(
  operation: 'use' | 'remove',
  key: Uint8Array,
  responses: KeyResponses,
): void {
  const text = Buffer.from(key).toString('base64');
  const known = responses.filter(({ ok }) => ok);
  const unready = known.filter(({ keys, primaryKey }) =>
    operation === 'use' ? !keys?.includes(text) : primaryKey === text,
  );
  if (unready.length === 0 || unready.length === known.length) return;
  const names = unready.map(({ name }) => name).join(', ');
  const [state, first] =
    operation === 'use'
      ? ['not installed', 'install it']
      : ['still in use', 'switch to another key'];
  throw new MokvError('UNHEALTHY', `the key is ${state} on ${names}; nothing was changed`, {
    hint: `${first} on those members first; run 'mokv gossip keys list' to see the installed keys`,
  });
}

/**
 * Returns the cluster members and any other live nodes in the gossip pool. Without a Raft configuration, every node in
 * the pool counts as a member.
 */
async function readMembers(
  { cluster, gossip }: KvClient,
  call: CallLimits,
): Promise<{ members: Member[]; nonMembers: string[] }> {
  const [{ servers }, pool] = await Promise.all([cluster.status(call), gossip.members(call)]);
  const statuses = new Map(pool.members.map(({ name, status }) => [name ?? '', status]));
  const inPool = [...statuses.keys()].filter((name) => statuses.get(name) !== 'left');
  const names = servers.length > 0 ? servers.map(({ id }) => id ?? '') : inPool;
  return {
    members: names.toSorted().map((name) => ({ name, status: statuses.get(name) ?? 'absent' })),
    nonMembers: inPool.filter((name) => statuses.get(name) === 'alive' && !names.includes(name)),
  };
}

const consequences = {
  list: 'its keys are not listed, and it cannot gossip if it missed a key rotation',
  install:
    'it did not receive the key, so it cannot gossip once the other members switch to that key',
  use: 'it keeps its primary key, and cannot gossip if it lacks the new key or the old one is removed',
  remove: 'it keeps its keys, and cannot gossip if it still encrypts with the removed key',
} as const;

async function warnOfSkipped(
  run: Run,
  { operation, responses, isShared, isLocal, skipped }: Outcome,
): Promise<void> {
  if (skipped === null || isLocal) return;
  // Pick a node for the hint to recommend as the source of the key file, but only if a majority of members responded. A
  // minority may have missed a key rotation, so copying from one of them could restore a retired key.
  const trusted = responses.length > skipped.length ? responses.find(({ ok }) => ok) : undefined;
  for (const { name, status } of skipped) {
    const why = status === 'absent' ? 'not in the gossip pool' : `gossip status: ${status}`;
    if (isShared) {
      await printNote(
        run,
        `${name} was not reached (${why}); a managed member fetches the current keys by itself`,
      );
      continue;
    }
    await printWarning(
      run,
      `${name} was not reached (${why}): ${consequences[operation]}`,
      trusted
        ? `after the last key change, copy the gossip-key-file (gossip.key) from ${trusted.name} to ${name}, then start or restart ${name}`
        : 'the members that responded may have outdated keys: copy the gossip-key-file (gossip.key) with the ' +
            'newest key to each member that lacks it, then start or restart that member',
    );
  }
}

/** Prints all responses, then throws UNHEALTHY if a member failed. Skipped members only produce a warning. */
async function report(run: Run, outcome: Outcome, text: string): Promise<void> {
  const { responses, skipped } = outcome;
  const members = responses.map(({ name, ok, message, keys, primaryKey }) => ({
    name,
    ok,
    message,
    keys,
    primary_key: primaryKey || null,
  }));
  await printResult(run, { text, record: { keys: keyUses(responses), members, skipped } });
  await warnOfSkipped(run, outcome);
  const failed = responses.filter(({ ok }) => !ok).map(({ name }) => name);
  if (failed.length === 0) return;
  const all = count(responses.length, 'member');
  throw new MokvError('UNHEALTHY', `${failed.length} of ${all} failed: ${failed.join(', ')}`, {
    hint: 'fix the reported errors and rerun the command; members that succeeded are not affected',
  });
}

function keyUses(responses: KeyResponses) {
  const keys = new Set(responses.flatMap((answer) => answer.keys ?? []));
  return Array.from(keys, (key) => ({
    key,
    members: responses.filter((answer) => answer.keys?.includes(key)).length,
    primary: responses.filter((answer) => answer.primaryKey === key).length,
  }));
}

/** Parses a key argument. `-` reads the key from stdin, which keeps it out of `ps` output. */
async function readKey(context: CommandContext, argument: string): Promise<Uint8Array> {
  const text = (argument === '-' ? await readDocument(context, '-') : argument).trim();
  const key = Buffer.from(text, 'base64');
  const isKey = key.toString('base64') === text;
  if (isKey && [16, 24, 32].includes(key.length)) return key;
  throw new MokvError('USAGE', 'invalid gossip key: expected 16, 24 or 32 bytes in Base64', {
    hint: 'generate one with: openssl rand -base64 32',
  });
}

function keysSchema({ z }: SchemaParts) {
  return z.object({
    keys: z.array(
      z.object({
        key: z.string(),
        members: z.int().describe('number of members that have the key'),
        primary: z.int().describe('number of members that use it as their primary key'),
      }),
    ),
    members: z.array(
      z.object({
        name: z.string(),
        ok: z.boolean(),
        message: z.string(),
        keys: z.array(z.string()),
        primary_key: z.string().nullable(),
      }),
    ),
    skipped: z
      .array(z.object({ name: z.string(), status: z.string() }))
      .nullable()
      .describe('unreachable members, with their gossip status or "absent"; null if unknown'),
  });
}
