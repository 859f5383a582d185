import { underPrefix } from '../../client/keys/key-range.ts';
import type { RangeOptions } from '../../client/kv-api.ts';
import type { KvClient } from '../../client/kv-client.ts';
import { count } from '../../shared/text/quantity.ts';
import { type Line, plain } from '../../terminal/styled-text.ts';
import { treePrefix } from '../../trees/tree-prefix.ts';
import { warnIfRestricted } from '../advice/restricted-reads.ts';
import { consistencyFlags, withReadClient } from '../framework/arguments/consistency-option.ts';
import { flag, type OptionsOf, parseWholeNumber } from '../framework/arguments/flags.ts';
import { defineCommand, type Run } from '../framework/command-context.ts';
import { printNote } from '../framework/output/output.ts';
import { writeStyledLines } from '../framework/output/styled-output.ts';
import {
  findFolder,
  folderArgument,
  folderNotFound,
  quotingHint,
  resolveTarget,
} from './shared/keys/find-folder.ts';

const limits = {
  entries: 200,
  /**
   * Maximum fraction of the entry limit that one folder may use, so that a large folder does not crowd out its
   * siblings.
   */
  folderShare: 1 / 4,
  concurrentReads: 8,
} as const;

const flags = [
  flag('-L, --depth <n>', 'show at most n levels', parseWholeNumber),
  flag('--limit <n>', 'show at most n entries', parseWholeNumber).default(limits.entries),
  ...consistencyFlags,
];

export const command = defineCommand({
  sentence: 'Show a folder as a tree, with key counts for collapsed folders.',
  examples: ['tree', 'tree config -L 2'],
  exitCodes: [0, 2, 3, 5, 6],
  arguments: [folderArgument],
  flags,
  formats: [],
  traits: { isPaged: true, excessHint: quotingHint('tree') },
  action: tree,
});

interface TreeNode {
  /** The full key or prefix. */
  readonly name: string;
  /** Number of keys in the folder. Undefined if this node is a key. */
  readonly keys?: number;
  /** Undefined until the folder is read. */
  children?: readonly TreeNode[];
  hasMore?: boolean;
}

async function tree(run: Run<typeof flags>, path: string | undefined = '.'): Promise<void> {
  const target = resolveTarget(run, path, treePrefix);
  await withReadClient(run, async (client, read) => {
    const name = await findFolder(run, client, read, target);
    if (name === undefined) throw await folderNotFound(run, client, read, target);
    const root: TreeNode = { name };
    const options = { ...read, ...warnIfRestricted(run, underPrefix(name)) };
    const isTruncated = await expand(client, root, run.options, options);
    await writeStyledLines(run, [plain(name || '~', 'name'), ...renderTree(root, '')]);
    if (isTruncated)
      await printNote(run, 'the tree is incomplete', 'specify a folder, or increase --limit');
  });
}

/**
 * Reads breadth-first, so that the limit drops the deepest entries.
 * @returns whether the tree was truncated.
 */
async function expand(
  client: KvClient,
  root: TreeNode,
  { depth = Number.POSITIVE_INFINITY, limit }: OptionsOf<typeof flags>,
  read: RangeOptions,
): Promise<boolean> {
  const queue = [{ node: root, level: 1 }];
  const page = { ...read, delimiter: '/', keysOnly: true };
  let remaining = limit;
  let isTruncated = false;
  while (queue.length > 0 && remaining > 0) {
    const pageLimit = Math.ceil(limit * limits.folderShare);
    const reads = queue.splice(0, limits.concurrentReads).map(async (one) => ({
      ...one,
      ...(await client.range(underPrefix(one.node.name), { ...page, limit: pageLimit })),
    }));
    for (const { node, level, entries, more } of await Promise.all(reads)) {
      const children = entries
        .slice(0, remaining)
        .map(
          (one): TreeNode =>
            one.type === 'group' ? { name: one.prefix, keys: one.keys } : { name: one.key },
        );
      remaining -= children.length;
      node.hasMore = more || children.length < entries.length;
      isTruncated ||= node.hasMore;
      if (children.length > 0) node.children = children;
      const folders = level < depth ? children.filter(({ keys }) => keys !== undefined) : [];
      for (const folder of folders) queue.push({ node: folder, level: level + 1 });
    }
  }
  return isTruncated || queue.length > 0;
}

function renderTree({ name, keys, children = [], hasMore }: TreeNode, indent: string): Line[] {
  const lines = children.flatMap((child, index) => {
    const isLast = index === children.length - 1 && !hasMore;
    const isClosed = child.keys !== undefined && child.children === undefined;
    const line = [
      ...plain(`${indent}${isLast ? '└── ' : '├── '}`, 'dim'),
      ...plain(child.name.slice(name.length) || '.', child.keys === undefined ? 'normal' : 'name'),
      ...(isClosed ? plain(` (${count(child.keys, 'key')})`, 'dim') : []),
    ];
    return [line, ...renderTree(child, `${indent}${isLast ? '    ' : '│   '}`)];
  });
  if (!hasMore || children.length === 0) return lines;
  const total = keys === undefined ? '' : ` (${count(keys, 'key')} in total)`;
  return [...lines, plain(`${indent}└── …${total}`, 'dim')];
}
