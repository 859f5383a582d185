import type { AnyOperation } from '../../client/kv-api.ts';
import type { Hint } from '../../shared/text/hint.ts';
import type { Words } from './arguments/split-words.ts';

/** What the framework and the REPL need to know about a command, so that they never test its name. */
export interface Traits {
  /** Overrides `readOnly` in the command table, for a command whose flags decide. */
  readonly changesData?: boolean;
  /** The output is text that may be long but ends, so the REPL shows it in a pager. */
  readonly isPaged?: boolean;
  /** SIGHUP reloads the configuration. Otherwise it means that the terminal has closed, and interrupts the command. */
  readonly isDaemon?: boolean;
  /** The exit code is the result, so the command finishes even if nobody reads its paged output. */
  readonly hasVerdict?: boolean;
  /** Replaces the default for a closed stdout pipe (see process-host.ts). May throw the command's error. */
  readonly onClosedPipe?: () => void;
  /** The command only prints what it follows, so it stops when its reader exits, without waiting for more output. */
  readonly isFollowing?: boolean;
  /**
   * Exceptions to how the REPL resolves a `<key>` argument. 'none': it is not a key of the store. 'optional': without
   * it, the command applies to the current folder.
   */
  readonly keyArgument?: 'none' | 'optional';
  /** It displays values unasked, so it masks them with the guards of its clusters. Also declare `revealFlag`. */
  readonly shows?: Display | undefined;
  /** Returns the hint for a "too many arguments" error. */
  readonly excessHint?: (words: Words) => Hint | undefined;
}

/**
 * A listing or a plan has masked values only on a terminal. A diff has them in any text, because it ends up in CI logs.
 * A search has them in JSON too, because its lines are never stored again.
 */
export type Display = 'listing' | 'diff' | 'search';

export type KeyOperation = Extract<AnyOperation, { readonly key: string }>;

/** Traits, or a function that receives which flags the command line has. Their values may be invalid. */
export type TraitsOf<Options> =
  Traits | ((given: { readonly [Name in keyof Options]?: true }) => Traits);

/** The REPL handles a closed pipe itself, because its exit code depends on whether it has commands left to run. */
export const replTraits: Traits = { onClosedPipe: () => undefined };
