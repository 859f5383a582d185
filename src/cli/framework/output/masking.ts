import type { LocalRun } from '../command-context.ts';
import type { Display } from '../traits.ts';
import { Masker } from './masker.ts';
import { isJson, printNote } from './output.ts';

type MaskedRun = LocalRun<{ reveal?: unknown; base64?: unknown; hex?: unknown }>;

function isMasked({ options, stdout }: MaskedRun, display: Display): boolean {
  if (options.reveal || display === 'search') return !options.reveal;
  if (isJson(options.output)) return false;
  const isExact = options.output === 'raw' || options.base64 || options.hex;
  return display === 'diff' || (stdout.isTTY === true && !isExact);
}

/** Returns undefined if the output is exact. A command without the `shows` trait gets only the built-in guards. */
export function maskerOf(run: MaskedRun, display: Display): Masker | undefined {
  return isMasked(run, display) ? (run.masker ?? new Masker()) : undefined;
}

/** A REPL mentions --reveal only once. */
const notifiedSessions = new WeakSet<object>();

/** Runs the action of a command with the `shows` trait. */
export async function withMasking(
  run: MaskedRun,
  display: Display,
  act: () => Promise<void>,
): Promise<void> {
  const masker = maskerOf(run, display);
  Object.assign(run, { masker });
  try {
    await act();
  } finally {
    const session = run.clients ?? run;
    if (masker?.hasMasked && !notifiedSessions.has(session)) {
      notifiedSessions.add(session);
      await printNote(run, 'secrets are masked; add --reveal to show them');
    }
  }
}
