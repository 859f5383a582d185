import type { mokv } from '../../api/gen/messages.js';
import type { ClusterClient } from '../../client/administration/cluster-client.ts';
import type { CallLimits } from '../../client/connection/call-limits.ts';
import { MokvError } from '../../shared/errors.ts';
import { withDeadline } from '../framework/arguments/connection-options.ts';
import { flag, type OptionsOf, parseWholeNumber } from '../framework/arguments/flags.ts';
import { defineCommand, type Run } from '../framework/command-context.ts';
import { listFormats, printListing } from '../framework/output/output.ts';
import {
  callEach,
  failuresOf,
  listNodes,
  type NodeOutcome,
  successesOf,
  throwFailure,
} from './shared/call-nodes.ts';

const limits = {
  /**
   * Maximum attempts to get comparable content hashes. Each node hashes its current contents, so concurrent writes can
   * leave the hashes at different indexes.
   */
  contentsAttempts: 3,
} as const;

const flags = [
  flag('--all', 'compare all nodes at the same index; exit 8 if they differ'),
  flag(
    '--at-index <index>',
    'hash at this log index (defaults to the current commit index)',
    parseWholeNumber,
  ),
  flag('--contents', 'also hash the keys and values (slow)'),
];

export const command = defineCommand({
  sentence: 'Show the hash of the applied log, or compare all nodes with --all.',
  examples: [
    'mokv hash',
    'mokv hash --all',
    'mokv hash --all --contents --timeout 1m',
    'mokv hash --all --at-index 48213 -j',
  ],
  exitCodes: [0, 2, 4, 5, 6, 8],
  flags,
  formats: listFormats,
  timeout: '15s',
  schema: ({ z, revisionSchema, listSchemas }) => {
    const node = z.object({
      id: z.string(),
      index: z.number().describe('log index'),
      rev: revisionSchema,
      applied_hash: z.string().describe('hash of all entries applied up to the index'),
      contents_hash: z
        .string()
        .nullable()
        .describe('SHA-256 of the keys and values, with --contents'),
      contents_index: z.number().nullable().describe('log index at which the contents were hashed'),
    });
    return listSchemas('nodes', node, {
      equal: z.boolean().describe('whether all responding nodes have the same hash'),
    });
  },
  action: printHashes,
});

type Hash = mokv.v1.HashResponse;

/** Throws UNHEALTHY if the hashes differ or a node doesn't respond. */
async function printHashes(run: Run<typeof flags>): Promise<void> {
  const { options } = run;
  const outcomes = await withDeadline(run, ({ cluster }, call) =>
    options.all ? hashAllNodes(cluster, options, call) : hashOneNode(cluster, options, call),
  );
  const hashes = successesOf(outcomes).map(({ answer }) => answer);
  if (hashes.length === 0) throwFailure(outcomes);
  const mismatch = findMismatch(hashes);
  if (!options.quiet) {
    await printListing(run, {
      items: hashes,
      columns: ['NODE', 'INDEX', 'REVISION', 'HASH', 'CONTENTS'],
      cells: (hash) => [
        hash.nodeId,
        `${hash.index}`,
        `${hash.revision}`,
        hash.appliedHash,
        hash.contentsHash || '-',
      ],
      record: hashRecord,
      document: (nodes) => ({ equal: mismatch === undefined, nodes }),
    });
  }
  if (mismatch !== undefined) throw mismatch;
  const [firstFailure] = failuresOf(outcomes);
  if (firstFailure === undefined) return;
  const { id, failure } = firstFailure;
  throw new MokvError('UNHEALTHY', `${id} could not be compared: ${failure.message}`, {
    hint: failure.hint,
    cause: failure,
  });
}

async function hashOneNode(
  cluster: ClusterClient,
  { atIndex = 0, contents = false }: OptionsOf<typeof flags>,
  call: CallLimits,
): Promise<NodeOutcome<Hash>[]> {
  const answer = await cluster.hash({ index: atIndex, contents }, call);
  return [{ type: 'answer', id: answer.nodeId, answer }];
}

async function hashAllNodes(
  cluster: ClusterClient,
  { atIndex, contents = false }: OptionsOf<typeof flags>,
  call: CallLimits,
): Promise<NodeOutcome<Hash>[]> {
  const targets = await listNodes(cluster, call);
  for (let attempt = 1; ; attempt += 1) {
    const index = atIndex ?? (await cluster.leaderStatus(call)).commitIndex;
    const outcomes = await callEach(targets, ({ at }) =>
      cluster.hash({ index, contents }, { ...call, at }),
    );
    const isDone = !contents || areComparable(successesOf(outcomes).map(({ answer }) => answer));
    if (isDone || attempt === limits.contentsAttempts) return outcomes;
  }
}

function areComparable(hashes: readonly Hash[]): boolean {
  return new Set(hashes.map(({ contentsIndex }) => contentsIndex)).size <= 1;
}

const divergedHint =
  "run 'mokv doctor' to see which nodes to rebuild; back up each node first: mokv -e HOST:PORT snapshot save FILE";

/** Returns an error that describes the mismatch, or undefined if all hashes are equal. */
function findMismatch(hashes: readonly Hash[]): MokvError | undefined {
  const at = hashes[0]?.index ?? 0;
  if (new Set(hashes.map(({ appliedHash }) => appliedHash)).size > 1) {
    return new MokvError(
      'UNHEALTHY',
      `the nodes have diverged: their hashes differ at index ${at}`,
      {
        hint: divergedHint,
      },
    );
  }
  if (!areComparable(hashes)) {
    return new MokvError('UNHEALTHY', 'cannot compare contents while writes are in progress', {
      hint: 'retry when the cluster is idle, or omit --contents to compare at a fixed index',
    });
  }
  if (new Set(hashes.map(({ contentsHash }) => contentsHash)).size <= 1) return undefined;
  return new MokvError('UNHEALTHY', 'the nodes have diverged: their contents differ', {
    hint: divergedHint,
  });
}

function hashRecord(hash: Hash): object {
  const { nodeId, index, revision, appliedHash, contentsHash, contentsIndex } = hash;
  return {
    id: nodeId,
    index,
    rev: revision,
    applied_hash: appliedHash,
    contents_hash: contentsHash || null,
    contents_index: contentsHash === '' ? null : contentsIndex,
  };
}
