import { ProcessTree } from '../../../shared/process/process-tree.ts';
import type { GuardedTree } from '../../../supervisor/process/watchdog.ts';
import { argument } from '../../framework/arguments/flags.ts';
import { defineCommand } from '../../framework/command-context.ts';

/**
 * The `mokv __stop` command, which the watchdog runs if mokv dies. Its argument format must stay backward compatible,
 * because a watchdog started before an upgrade will run the new binary.
 */
export const command = defineCommand({
  sentence: 'Stop programs left behind by a mokv process that died.',
  examples: ["mokv __stop '[]'"],
  exitCodes: [0, 2],
  arguments: [argument('<trees>', 'the process trees, as JSON', JSON.parse)],
  formats: [],
  connection: 'none',
  action: async (_run, trees: readonly GuardedTree[]) => {
    await Promise.all(trees.map((tree) => new ProcessTree(tree, () => true).terminate(tree)));
  },
});
