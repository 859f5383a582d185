import chalk from 'chalk';
import { render, useApp, useStdout } from 'ink';
import { type ReactNode, useEffect, useLayoutEffect, useMemo, useSyncExternalStore } from 'react';
import { onAbort } from '../shared/async/abort.ts';
import { Keyboard } from '../terminal/input/keyboard.ts';
import { createEffects } from './effects/effects.ts';
import type { ScreenOptions, TerminalControl } from './effects/screen-options.ts';
import { frameWriter } from './frame-writer.ts';
import { keyActions } from './input/key-actions.ts';
import { mouseActions } from './input/mouse-actions.ts';
import { pasteActions } from './input/prompt-keys.ts';
import { RawPaste } from './input/raw-paste.ts';
import { RiskyKeys } from './input/risky-keys.ts';
import { TypeAhead } from './input/type-ahead.ts';
import { TypedWords } from './input/typed-words.ts';
import { Dashboard } from './screen/dashboard.tsx';

/**
 * Shows the dashboard on the alternate screen until the user quits or `signal` is aborted. Both streams must be TTYs.
 * The terminal is always restored on exit.
 */
export async function runScreen(options: ScreenOptions): Promise<void> {
  const { store, stdin, stdout, signal } = options;
  // Always enable styling in the chalk instance that Ink uses, overriding its color detection. If the user disabled
  // colors, the dashboard's theme omits them instead.
  const { level } = chalk;
  chalk.level = 1;
  const frames = frameWriter(stdout);
  const resize = (): void =>
    store.dispatch({ type: 'resized', columns: frames.columns, rows: frames.rows });
  resize();
  stdout.on('resize', resize);
  const screen = render(<Screen options={options} />, {
    stdin,
    stdout: frames,
    exitOnCtrlC: false,
    alternateScreen: true,
    maxFps: 60,
    // mokv never calls `console`, so there is nothing to patch.
    patchConsole: false,
    // Ink would otherwise disable interactive mode when the CI environment variable is set.
    interactive: true,
  });
  using _ = onAbort(signal, () => screen.unmount());
  try {
    await screen.waitUntilExit();
  } finally {
    chalk.level = level;
    stdout.off('resize', resize);
  }
}

function Screen({ options }: { readonly options: ScreenOptions }): ReactNode {
  const { store, colors } = options;
  const state = useSyncExternalStore(store.subscribe, store.getState);
  const { repaint } = useKeyboard(options, state.ui.mouse);
  useEffect(() => {
    // A suspended job misses SIGWINCH, so check the size on resume.
    const measure = (): void => void process.kill(process.pid, 'SIGWINCH');
    // Repaint on resize, because terminals differ in how they reflow a frame. Use SIGWINCH, since the stream emits no
    // `resize` if the window is back to its old size by the time Node checks.
    process.on('SIGWINCH', repaint).on('SIGCONT', measure);
    return () => void process.off('SIGWINCH', repaint).off('SIGCONT', measure);
  }, [repaint]);
  return <Dashboard state={state} colors={colors} />;
}

/** Wires keyboard and mouse input to their actions. */
function useKeyboard(options: ScreenOptions, mouse: 'on' | 'off'): TerminalControl {
  const { exit, suspendTerminal, waitUntilRenderFlush } = useApp();
  const { write } = useStdout();
  const { control, keyboard } = useMemo(() => {
    const { store } = options;
    const typeAhead = new TypeAhead(store);
    const words = new TypedWords(options.shell.commands);
    const rawPaste = new RawPaste();
    let beforeEscape = store.getState().ui;
    const rememberUi = (): void => {
      beforeEscape = store.getState().ui;
    };
    const keyboard = new Keyboard(options, {
      press: (key, burst) => {
        // A key that is held while data loads was not typed after a pause.
        const pressedAtMs = performance.now();
        const act = (): void => {
          if (key !== 'ctrl-c') store.dispatch({ type: 'quitDisarmed' });
          const pasted = rawPaste.textOf(store.getState(), key, burst);
          if (pasted !== undefined) {
            dispatchAll(pasteActions(store.getState(), pasted));
            return;
          }
          const word = words.onKey(store.getState(), key, pressedAtMs);
          if (word) store.dispatch(word);
          riskyKeys.run(key, keyActions(store.getState(), key), words.continuesWord());
        };
        if (key === 'escape') typeAhead.enqueue(rememberUi);
        if (key !== 'ctrl-c') return typeAhead.enqueue(act);
        typeAhead.clear();
        act();
      },
      mouse: (event) => {
        words.reset();
        dispatchAll(mouseActions(store.getState(), event));
      },
      paste: (text) => typeAhead.enqueue(() => dispatchAll(pasteActions(store.getState(), text))),
      undoEscape: () =>
        typeAhead.enqueue(() => store.dispatch({ type: 'escapeUndone', before: beforeEscape })),
    });
    const control: TerminalControl = {
      exit: () => exit(),
      drawn: waitUntilRenderFlush,
      repaint: () => {
        waitUntilRenderFlush().then(() => {
          // Move the cursor to the top left and erase downward. The erase-screen sequence is avoided because it would
          // also affect the scrollback.
          write('\x1b[H\x1b[J');
        }, exit);
      },
      lend: async (use) => {
        keyboard.stop();
        typeAhead.clear();
        try {
          await using _suspended = await suspendTerminal();
          return await use();
        } finally {
          if (!options.signal.aborted) keyboard.start();
          // Repaint the whole screen, or Ink would draw from wherever the editor or shell left the cursor.
          control.repaint();
        }
      },
    };
    const dispatchAll = createEffects(options, control, typeAhead);
    const riskyKeys = new RiskyKeys(dispatchAll);
    return { control, keyboard };
  }, [options, exit, suspendTerminal, waitUntilRenderFlush, write]);
  // Use a layout effect, so that terminal echo is disabled before the first frame and the terminal is restored
  // synchronously when Ink exits.
  useLayoutEffect(() => {
    keyboard.start();
    return () => keyboard.stop();
  }, [keyboard]);
  useLayoutEffect(() => keyboard.setMouse(mouse), [keyboard, mouse]);
  return control;
}
