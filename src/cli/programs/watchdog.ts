import { isSea } from 'node:sea';
import { ProcessTree, type TreeRoot } from '../../shared/processes/process-tree.ts';
import { argument } from '../arguments/flags.ts';
import { defineCommand } from '../command-context.ts';
import { variablesOfChild } from '../environment.ts';
import { HelperShell } from './helper-shell.ts';

interface GuardedTree extends TreeRoot {
  readonly graceMs: number;
}

/**
 * Each line has the trees as JSON, and their pids in case mokv cannot be started again. The paths are variables, so
 * that `pkill -9 -f mokv` spares the watchdog.
 */
const script = `trap '' HUP INT QUIT TERM USR1 USR2 ALRM TTIN TTOU
while read -r json ids; do trees=$json pids=$ids; done
[ -z "$pids" ] || "$RUNTIME" \${ENTRY:+"$ENTRY"} __stop "$trees" || kill -s KILL -- $pids`;

/** Stops the programs if mokv dies. It waits on a pipe, which the kernel closes however mokv exits. */
export class Watchdog {
  readonly #trees = new Set<GuardedTree>();
  readonly #shell = new HelperShell(script, {
    detached: true,
    env: variablesOfChild({ RUNTIME: process.execPath, ENTRY: isSea() ? '' : process.argv[1] }),
  });

  guard(tree: GuardedTree): Disposable {
    this.#trees.add(tree);
    this.#publish();
    return {
      [Symbol.dispose]: () => {
        this.#trees.delete(tree);
        this.#publish();
      },
    };
  }

  close(): Promise<void> {
    return this.#shell.close();
  }

  #publish(): void {
    const trees = [...this.#trees];
    const pids = trees.map(({ pid, isGroupLeader }) => (isGroupLeader ? -pid : pid));
    this.#shell.writeLine([JSON.stringify(trees), ...pids].join(' '));
  }
}

/** After an upgrade, an older watchdog may call this command, so its argument must stay compatible. */
export const stopCommand = defineCommand({
  sentence: 'Stop the programs of a mokv process that has died.',
  examples: ["mokv __stop '[]'"],
  exitCodes: [0, 2],
  arguments: [argument('<trees>', 'the process trees, as JSON', JSON.parse)],
  formats: [],
  connection: 'none',
  action: async (_run, trees: readonly GuardedTree[]) => {
    await Promise.all(trees.map((tree) => new ProcessTree(tree, () => true).terminate(tree)));
  },
});
