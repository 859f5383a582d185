import type { MokvError } from '../../shared/errors.ts';
import { hasCode, wrapError } from '../../shared/failures.ts';
import type { HeldCredential } from './held-credential.ts';

const limits = {
  /** How often a long-running command checks its credential. */
  checkMs: 10_000,
} as const;

interface Output {
  readonly isJson: boolean;
  warn(message: string, hint: string): void;
}

/**
 * Warns once per credential that it expires soon. Lives as long as a command or REPL session. Prints only while a
 * command runs, so that tab completion and background polls don't garble the line being typed.
 */
export class ExpiryWarnings {
  readonly #held = new Map<string, HeldCredential>();
  readonly #queued: { id: string; message: string; hint: string }[] = [];
  readonly #warned = new Set<string>();
  #printing: Output | undefined;
  #timer: NodeJS.Timeout | undefined;

  /** Starts tracking the credential of the client with this pool key. */
  track(key: string, credential: HeldCredential): void {
    this.#held.set(key, credential);
    this.check();
  }

  untrack(key: string): void {
    this.#held.delete(key);
  }

  /** Prints another warning about an outdated access file or context, under the same rules. */
  add(message: string, hint: string): void {
    this.#queued.push({ id: message, message, hint });
    this.check();
  }

  /** Forgets the credentials of closed clients, which may have been replaced. */
  clear(): void {
    this.#held.clear();
    this.#queued.length = 0;
  }

  /** If a client failed because its credential has expired, returns the error with a hint on how to replace it. */
  explain(key: string, error: unknown): MokvError | undefined {
    if (!hasCode(error, 'UNAUTHENTICATED')) return undefined;
    const hint = this.#held.get(key)?.hintIfExpired();
    return hint === undefined ? undefined : wrapError(error, { hint });
  }

  /** Runs a command, and prints the warnings that become due. */
  async during(output: Output, action: () => Promise<void>): Promise<void> {
    // With JSON output, scripts parse the stderr of a failed command. Wait until it succeeds or turns out to run long.
    this.#printing = output.isJson ? undefined : output;
    // A script's reads run concurrently in one session.
    clearInterval(this.#timer);
    this.#timer = setInterval(() => this.#print(output), limits.checkMs).unref();
    try {
      await action();
      this.#print(output);
    } finally {
      this.defer();
    }
  }

  /** Holds back warnings until the command has finished, e.g. while it uses the whole screen. */
  defer(): void {
    clearInterval(this.#timer);
    this.#printing = undefined;
  }

  check(): void {
    if (this.#printing !== undefined) this.#print(this.#printing);
  }

  #print(output: Output): void {
    const expiring = Array.from(this.#held.values(), (credential) => credential.warning());
    for (const warning of [...this.#queued.splice(0), ...expiring]) {
      if (warning === undefined || this.#warned.has(warning.id)) continue;
      this.#warned.add(warning.id);
      output.warn(warning.message, warning.hint);
    }
  }
}
