import { EventEmitter } from 'node:events';
import type { Run } from '../../command-context.ts';
import { isFromTerminal, runChild, takeSignal } from '../../run-child.ts';
import { pause } from './followed-keys.ts';
import type { Registration } from './registration.ts';
import type { RunOptions } from './run-options.ts';
import type { Variables } from './variables.ts';

const limits = {
  /** A signal would end a program that has not yet set its handler. */
  startMs: 1000,
} as const;

/** A daemon takes these as orders, and goes on. So does mokv. */
const passedSignals = ['SIGHUP', 'SIGQUIT', 'SIGUSR1', 'SIGUSR2'] as const;

/** The program after `--`, through all its restarts. It is registered only while it runs. */
export class SupervisedProgram {
  readonly #run: Run<RunOptions>;
  readonly #words: readonly string[];
  readonly #registration: Registration | undefined;
  readonly #signals = new EventEmitter<{ signal: [NodeJS.Signals] }>();
  #leaving = new AbortController();
  #isRestarting = false;
  #startedAt = 0;

  constructor(run: Run<RunOptions>, words: readonly string[], registration?: Registration) {
    this.#run = run;
    this.#words = words;
    this.#registration = registration;
  }

  /** Resolves with its exit code when it has ended, other than for a restart. */
  async run(variables: () => Variables): Promise<number> {
    const { signal } = this.#run;
    const taken = passedSignals.map((name) =>
      takeSignal(name, () => isFromTerminal(name) || this.#signals.emit('signal', name)),
    );
    signal.addEventListener('abort', () => this.#leaving.abort(), { once: true });
    try {
      for (;;) {
        const code = await this.#runOnce(variables());
        if (!this.#isRestarting || signal.aborted) return code;
      }
    } finally {
      for (const giveBack of taken) giveBack();
    }
  }

  /** A program that is already ending is left to it. If it starts again, it gets the latest keys. */
  restart(): void {
    if (this.#leaving.signal.aborted) return;
    this.#isRestarting = true;
    this.#leaving.abort();
  }

  async signal(name: NodeJS.Signals): Promise<void> {
    const leaving = this.#leaving.signal;
    await pause(Math.max(this.#startedAt + limits.startMs - performance.now(), 0), leaving);
    if (!leaving.aborted) this.#signals.emit('signal', name);
  }

  async #runOnce(variables: Variables): Promise<number> {
    const { signal, options } = this.#run;
    const [leaving, ending] = [new AbortController(), new AbortController()];
    this.#leaving = leaving;
    this.#isRestarting = false;
    this.#startedAt = performance.now();
    const withdrawn = this.#registration?.keep(variables, leaving.signal);
    // The key goes first, so that nobody is sent to a program that is stopping.
    leaving.signal.addEventListener('abort', async () => {
      await withdrawn;
      if (this.#isRestarting) ending.abort();
    });
    try {
      return await runChild({
        words: this.#words,
        variables,
        interruption: signal,
        end: ending.signal,
        graceMs: options.grace,
        signals: this.#signals,
      });
    } finally {
      leaving.abort();
      await withdrawn;
    }
  }
}
