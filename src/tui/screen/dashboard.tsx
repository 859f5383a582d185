import { Box, Text, useApp, useStdout } from 'ink';
import {
  memo,
  type ReactNode,
  useEffect,
  useLayoutEffect,
  useMemo,
  useSyncExternalStore,
} from 'react';
import type { DashboardState } from '../state/state.ts';
import { createEffects } from './effects.ts';
import { drawFrame } from './frame.ts';
import { keyActions } from './key-actions.ts';
import { keyName } from './key-press.ts';
import { Keyboard } from './keyboard.ts';
import { pasteActions } from './prompt-keys.ts';
import type { ScreenOptions, TerminalControl } from './screen-options.ts';
import { paintWith } from './styled-line.ts';
import { TypeAhead } from './type-ahead.ts';

interface DashboardProps {
  readonly options: ScreenOptions;
  /** Called before the screen is drawn again. */
  readonly onRepaint: () => void;
}

/**
 * The whole screen. It has one handler for all keys, and draws each line of the frame as one row.
 */
export function Dashboard({ options, onRepaint }: DashboardProps): ReactNode {
  const { store, colorLevel } = options;
  const state = useSyncExternalStore(store.subscribe, store.getState);
  const control = useKeyboard(options, onRepaint);
  const { size } = state.ui;
  // biome-ignore lint/correctness/useExhaustiveDependencies: a size that has changed is what needs a repaint
  useEffect(() => control.repaint(), [control, size]);
  useEffect(() => {
    process.on('SIGCONT', control.repaint);
    return () => void process.off('SIGCONT', control.repaint);
  }, [control]);
  const rows = paintedRows(state, colorLevel);
  return (
    <Box flexDirection="column" width={size.columns} height={rows.length}>
      {rows.map(({ row, text }) => (
        <Row key={row} text={text} />
      ))}
    </Box>
  );
}

const Row = memo(({ text }: { readonly text: string }) => <Text wrap="truncate">{text}</Text>);

/** Draws outdated data dim, except for the line that says so. */
function paintedRows(
  state: DashboardState,
  colorLevel: ScreenOptions['colorLevel'],
): readonly { readonly row: number; readonly text: string }[] {
  const clear = paintWith(colorLevel, false);
  const body = state.connection.type === 'stale' ? paintWith(colorLevel, true) : clear;
  return drawFrame(state).map((line, row) => ({ row, text: row === 0 ? clear(line) : body(line) }));
}

/** Connects the keys with what they do. */
function useKeyboard(options: ScreenOptions, onRepaint: () => void): TerminalControl {
  const { exit, suspendTerminal, waitUntilRenderFlush } = useApp();
  const { write } = useStdout();
  const { control, keyboard } = useMemo(() => {
    const { store } = options;
    const typeAhead = new TypeAhead(store);
    const keyboard = new Keyboard(options, {
      press: (press) => {
        const act = (): void => carryOut(keyActions(store.getState(), press));
        if (keyName(press) !== 'ctrl-c') return typeAhead.take(act);
        typeAhead.clear();
        act();
      },
      paste: (text) => typeAhead.take(() => carryOut(pasteActions(store.getState(), text))),
    });
    const control: TerminalControl = {
      exit: () => exit(),
      repaint: () => {
        waitUntilRenderFlush().then(() => {
          onRepaint();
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
    return { control, keyboard };
  }, [options, exit, suspendTerminal, waitUntilRenderFlush, write, onRepaint]);
  // Before the first frame, so that no key is echoed, and at once when Ink ends.
  useLayoutEffect(() => {
    keyboard.start();
    return () => keyboard.stop();
  }, [keyboard]);
  return control;
}
