import { render } from 'ink';
import { createElement } from 'react';
import { Dashboard } from './dashboard.tsx';
import type { ScreenOptions } from './screen-options.ts';

const limits = { rows: 10_000 } as const;

/**
 * Shows the dashboard in the alternate screen until the user quits or `signal` is aborted. Both
 * streams must be terminals. The terminal is restored in any case.
 */
export async function runScreen(options: ScreenOptions): Promise<void> {
  const { store, stdin, stdout, signal } = options;
  const output = frameOutput(stdout);
  const resize = (): void => {
    output.hold();
    store.dispatch({ type: 'resized', columns: stdout.columns, rows: stdout.rows });
  };
  store.dispatch({ type: 'resized', columns: stdout.columns, rows: stdout.rows });
  // Must run before Ink's own listener, which draws at once for the old size.
  stdout.prependListener('resize', resize);
  const screen = render(createElement(Dashboard, { options, onRepaint: output.release }), {
    stdin,
    stdout: output.stream,
    exitOnCtrlC: false,
    alternateScreen: true,
    incrementalRendering: true,
    maxFps: 30,
    // Nothing in mokv writes to the console.
    patchConsole: false,
    // Ink would otherwise not be interactive where the environment says CI.
    interactive: true,
  });
  const end = (): void => screen.unmount();
  signal.addEventListener('abort', end, { once: true });
  try {
    await screen.waitUntilExit();
  } finally {
    stdout.off('resize', resize);
    signal.removeEventListener('abort', end);
  }
}

/** The terminal as Ink sees it. */
interface FrameOutput {
  readonly stream: NodeJS.WriteStream;
  /** Discards the output of Ink, which was drawn for an old size of the terminal. */
  hold(): void;
  release(): void;
}

/**
 * Hides the number of rows from Ink. Ink erases the screen and the lines above it when it believes
 * that a frame is taller than the terminal, which happens for a moment when the size changes. The
 * frame itself always fits.
 */
function frameOutput(stdout: NodeJS.WriteStream): FrameOutput {
  let isHeld = false;
  const write: NodeJS.WriteStream['write'] = (
    chunk: Uint8Array | string,
    encodingOrDone?: BufferEncoding | ((error?: Error | null) => void),
    done?: (error?: Error | null) => void,
  ) => {
    const text = isHeld ? '' : chunk;
    return typeof encodingOrDone === 'string'
      ? stdout.write(text, encodingOrDone, done)
      : stdout.write(text, encodingOrDone);
  };
  const stream = new Proxy(stdout, {
    get: (target, property) => {
      if (property === 'rows') return limits.rows;
      if (property === 'write') return write;
      const value: unknown = Reflect.get(target, property, target);
      return typeof value === 'function' ? value.bind(target) : value;
    },
  });
  return {
    stream,
    hold: () => {
      isHeld = true;
    },
    release: () => {
      isHeld = false;
    },
  };
}
