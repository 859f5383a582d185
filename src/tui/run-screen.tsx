import { addAbortListener } from 'node:events';
import chalk from 'chalk';
import { render, useApp, useStdout } from 'ink';
import { type ReactNode, useEffect, useLayoutEffect, useMemo, useSyncExternalStore } from 'react';
import { createEffects } from './effects/effects.ts';
import type { ScreenOptions, TerminalControl } from './effects/screen-options.ts';
import { keyActions } from './input/key-actions.ts';
import { Keyboard } from './input/keyboard.ts';
import { KillGuard } from './input/kill-guard.ts';
import { mouseActions } from './input/mouse-actions.ts';
import { pasteActions } from './input/prompt-keys.ts';
import { RawPaste } from './input/raw-paste.ts';
import { TypeAhead } from './input/type-ahead.ts';
import { TypedWords } from './input/typed-words.ts';
import { Dashboard } from './screen/dashboard.tsx';

/**
 * Shows the dashboard in the alternate screen until the user quits or `signal` is aborted. Both
 * streams must be terminals. The terminal is restored in any case.
 */
export async function runScreen(options: ScreenOptions): Promise<void> {
  const { store, stdin, stdout, signal } = options;
  // Ink styles with this chalk, which would guess. The theme leaves colours out where they are not wanted.
  const { level } = chalk;
  chalk.level = 1;
  const resize = (): void =>
    store.dispatch({ type: 'resized', columns: stdout.columns, rows: stdout.rows });
  resize();
  stdout.on('resize', resize);
  const screen = render(<Screen options={options} />, {
    stdin,
    stdout,
    exitOnCtrlC: false,
    alternateScreen: true,
    incrementalRendering: true,
    maxFps: 60,
    // Nothing in mokv writes to the console.
    patchConsole: false,
    // Ink would otherwise not be interactive where the environment says CI.
    interactive: true,
  });
  using _ = addAbortListener(signal, () => screen.unmount());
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
    // A job that is stopped is not told of a new size.
    const measure = (): void => void process.kill(process.pid, 'SIGWINCH');
    // Terminals differ in what they keep of a frame when their size changes. The stream has no `resize` for a
    // window that is back at its old size by the time that Node looks.
    process.on('SIGWINCH', repaint).on('SIGCONT', measure);
    return () => void process.off('SIGWINCH', repaint).off('SIGCONT', measure);
  }, [repaint]);
  return <Dashboard state={state} colors={colors} />;
}

/** Connects the keys and the mouse with what they do. */
function useKeyboard(options: ScreenOptions, mouse: 'on' | 'off'): TerminalControl {
  const { exit, suspendTerminal, waitUntilRenderFlush } = useApp();
  const { write } = useStdout();
  const { control, keyboard } = useMemo(() => {
    const { store } = options;
    const typeAhead = new TypeAhead(store);
    const words = new TypedWords(options.shell.commands);
    const rawPaste = new RawPaste();
    const keyboard = new Keyboard(options, {
      press: (key, burst) => {
        const act = (): void => {
          if (key !== 'ctrl-c') store.dispatch({ type: 'quitDisarmed' });
          const pasted = rawPaste.textOf(store.getState(), key, burst);
          if (pasted !== undefined) {
            carryOut(pasteActions(store.getState(), pasted));
            return;
          }
          const word = words.take(store.getState(), key, performance.now());
          if (word) store.dispatch(word);
          killGuard.run(key, keyActions(store.getState(), key), words.continuesWord());
        };
        if (key !== 'ctrl-c') return typeAhead.take(act);
        typeAhead.clear();
        act();
      },
      mouse: (event) => {
        words.forget();
        carryOut(mouseActions(store.getState(), event));
      },
      paste: (text) => typeAhead.take(() => carryOut(pasteActions(store.getState(), text))),
    });
    const control: TerminalControl = {
      exit: () => exit(),
      drawn: waitUntilRenderFlush,
      repaint: () => {
        waitUntilRenderFlush().then(() => {
          // Clears from the top left corner down. Erasing the whole screen would also erase the
          // lines above it.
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
          // Ink draws where the other program has left the cursor.
          control.repaint();
        }
      },
    };
    const carryOut = createEffects(options, control, typeAhead);
    const killGuard = new KillGuard(carryOut);
    return { control, keyboard };
  }, [options, exit, suspendTerminal, waitUntilRenderFlush, write]);
  // A layout effect starts before the first frame, so that no key is echoed, and stops at once when Ink ends.
  useLayoutEffect(() => {
    keyboard.start();
    return () => keyboard.stop();
  }, [keyboard]);
  useLayoutEffect(() => keyboard.setMouse(mouse), [keyboard, mouse]);
  return control;
}
