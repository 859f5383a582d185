import { beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { FakeTerminal } from '../../../test/support/tui/example-screen.ts';
import type { KeyPress, MouseEvent } from './key-press.ts';
import { Keyboard } from './keyboard.ts';

const click = { type: 'click', column: 9, row: 4 };
let terminal: FakeTerminal;
let seen: (KeyPress | MouseEvent)[];

beforeEach(() => {
  terminal = new FakeTerminal(80, 24);
  seen = [];
  const note = (input: KeyPress | MouseEvent): void => void seen.push(input);
  const keyboard = new Keyboard(terminal, { press: note, mouse: note, paste: note });
  keyboard.setMouse('on');
  keyboard.start();
  vi.useFakeTimers();
  onTestFinished(() => {
    vi.useRealTimers();
    keyboard.stop();
  });
});

function receive(chunks: readonly string[], pauseMs: number): void {
  for (const chunk of chunks) {
    terminal.stdin.emit('data', chunk);
    vi.advanceTimersByTime(pauseMs);
  }
}

it.each(['\x1b[<0;10;5M', '\x1b[M *%'])(
  'never parses part of %j as a key, wherever it stalls',
  (report) => {
    for (let cut = 1; cut < report.length; cut += 1) {
      seen.length = 0;
      receive([report.slice(0, cut), `${report.slice(cut)}q`], 5000);
      // Until more arrives, a lone ESC is the Esc key.
      expect(seen).toEqual([...(cut === 1 ? ['escape'] : []), click, 'q']);
    }
  },
);

it('joins a report that arrives byte by byte', () => {
  receive([...'\x1b[<65;10;5M'], 10);
  receive([...'\x1b[<0;10;5M'], 200);
  expect(seen).toEqual([{ ...click, type: 'wheelDown' }, 'escape', click]);
});

it('ignores releases, other buttons and coordinates that are not ASCII', () => {
  receive(['\x1b[<0;1;1m\x1b[<2;1;1M\x1b[M \ufffddq'], 0);
  expect(seen).toEqual(['q']);
});

it('still treats [ as a key after Esc', () => {
  receive(['\x1b', '[', '['], 5000);
  expect(seen).toEqual(['escape', '[', '[']);
});
