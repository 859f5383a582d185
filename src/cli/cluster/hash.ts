import type { mokv } from '../../api/gen/messages.js';
import type { ClusterClient } from '../../client/administration/cluster-client.ts';
import type { CallLimits } from '../../client/connection/call-limits.ts';
import { MokvError } from '../../shared/errors.ts';
import { withClient } from '../arguments/connection-options.ts';
import { flag, type OptionsOf, parseWholeNumber } from '../arguments/flags.ts';
import { defineCommand, type Run } from '../command-context.ts';
import { listFormats, printListing } from '../output/output.ts';
import {
  answersOf,
  callEach,
  everyNode,
  failuresOf,
  type NodeOutcome,
  throwFailure,
} from './call-nodes.ts';

const limits = {
  /**
   * Nodes hash their current contents. While somebody writes, these differ, and the nodes are asked
   * again up to so many times.
   */
  contentsAttempts: 3,
} as const;

const flags = [
  flag('--all', 'ask every node at one index; exit code 8 when they differ'),
  flag(
    '--at-index <index>',
    'after this entry of the log (by default what is committed now)',
    parseWholeNumber,
  ),
  flag('--contents', 'also hash the keys and values, which takes a while'),
];

export const command = defineCommand({
  sentence: 'Show the hash of everything applied; with --all compare all nodes at one index.',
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
      index: z.number().describe('of the log'),
      rev: revisionSchema,
      applied_hash: z.string().describe('of everything applied up to the index'),
      contents_hash: z.string().nullable().describe('SHA-256 of keys and values under --contents'),
      contents_index: z.number().nullable().describe('at which the contents were hashed'),
    });
    return listSchemas('nodes', node, {
      equal: z.boolean().describe('all that answered are the same'),
    });
  },
  action: printHashes,
});

type Hash = mokv.v1.HashResponse;

/** Throws UNHEALTHY when the hashes differ or a node does not answer. */
async function printHashes(run: Run<typeof flags>): Promise<void> {
  const { options } = run;
  const outcomes = await withClient(run, ({ cluster }, call) =>
    options.all ? hashOfAll(cluster, options, call) : hashOfOne(cluster, options, call),
  );
  const hashes = answersOf(outcomes).map(({ answer }) => answer);
  if (hashes.length === 0) throwFailure(outcomes);
  const verdict = verdictOf(hashes);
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
      document: (nodes) => ({ equal: verdict === undefined, nodes }),
    });
  }
  if (verdict !== undefined) throw verdict;
  const [silent] = failuresOf(outcomes);
  if (silent === undefined) return;
  const { id, failure } = silent;
  throw new MokvError('UNHEALTHY', `${id} could not be compared: ${failure.message}`, {
    hint: failure.hint,
    cause: failure,
  });
}

async function hashOfOne(
  cluster: ClusterClient,
  { atIndex = 0, contents = false }: OptionsOf<typeof flags>,
  call: CallLimits,
): Promise<NodeOutcome<Hash>[]> {
  const answer = await cluster.hash({ index: atIndex, contents }, call);
  return [{ type: 'answer', id: answer.nodeId, answer }];
}

async function hashOfAll(
  cluster: ClusterClient,
  { atIndex, contents = false }: OptionsOf<typeof flags>,
  call: CallLimits,
): Promise<NodeOutcome<Hash>[]> {
  const targets = await everyNode(cluster, call);
  for (let attempt = 1; ; attempt += 1) {
    const index = atIndex ?? (await cluster.leaderStatus(call)).commitIndex;
    const outcomes = await callEach(targets, ({ at }) =>
      cluster.hash({ index, contents }, { ...call, at }),
    );
    const isDone = !contents || areComparable(answersOf(outcomes).map(({ answer }) => answer));
    if (isDone || attempt === limits.contentsAttempts) return outcomes;
  }
}

function areComparable(hashes: readonly Hash[]): boolean {
  return new Set(hashes.map(({ contentsIndex }) => contentsIndex)).size <= 1;
}

const divergedHint =
  "'mokv doctor' names who has to begin anew; save first what each one has: mokv -e HOST:PORT snapshot save FILE";

/** Undefined when all hashes are equal. */
function verdictOf(hashes: readonly Hash[]): MokvError | undefined {
  const at = hashes[0]?.index ?? 0;
  if (new Set(hashes.map(({ appliedHash }) => appliedHash)).size > 1) {
    return new MokvError('UNHEALTHY', `the nodes have diverged: they differ at index ${at}`, {
      hint: divergedHint,
    });
  }
  if (!areComparable(hashes)) {
    return new MokvError('UNHEALTHY', 'the contents cannot be compared while somebody writes', {
      hint: 'try again when it is quiet; without --contents one index is compared',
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
