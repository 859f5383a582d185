import { isSea } from 'node:sea';
import { childEnvironment } from '../../shared/child-environment.ts';
import type { TreeRoot } from '../../shared/process/process-tree.ts';
import { HelperShell } from './helper-shell.ts';

export interface GuardedTree extends TreeRoot {
  readonly graceMs: number;
}

/**
 * The watchdog's shell script. Each input line lists the process trees to stop, as JSON and as PIDs. At EOF, the script
 * passes the last line's trees to `mokv __stop`, and kills the PIDs if that fails. Paths are passed in environment
 * variables so that `pkill -9 -f mokv` doesn't match the watchdog.
 */
const script = `trap '' HUP INT QUIT TERM USR1 USR2 ALRM TTIN TTOU
trees='[]'
while read -r json ids; do trees=$json pids=$ids; done
[ "$trees" = '[]' ] || "$RUNTIME" \${ENTRY:+"$ENTRY"} __stop "$trees" || kill -s KILL -- $pids`;

/** Stops child programs if mokv dies. It blocks on a pipe that the kernel closes no matter how mokv exits. */
export class Watchdog {
  /** By marker. */
  readonly #trees = new Map<string, GuardedTree>();
  readonly #shell = new HelperShell(script, {
    detached: true,
    // NODE_OPTIONS is for the program. With --inspect-brk, for example, `mokv __stop` would never run.
    env: childEnvironment({
      NODE_OPTIONS: '',
      RUNTIME: process.execPath,
      ENTRY: isSea() ? '' : process.argv[1],
    }),
  });

  /** Replaces any tree that has the same marker. */
  guard(tree: GuardedTree): Disposable {
    this.#trees.set(tree.marker, tree);
    this.#publish();
    return {
      [Symbol.dispose]: () => {
        if (this.#trees.get(tree.marker) !== tree) return;
        this.#trees.delete(tree.marker);
        this.#publish();
      },
    };
  }

  close(): Promise<void> {
    return this.#shell.close();
  }

  #publish(): void {
    const trees = [...this.#trees.values()];
    const pids = trees.flatMap(({ pid, isGroupLeader }) =>
      pid ? (isGroupLeader ? -pid : pid) : [],
    );
    this.#shell.writeLine([JSON.stringify(trees), ...pids].join(' '));
  }
}
