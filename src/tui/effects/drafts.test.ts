import { expect, it, onTestFinished } from 'vitest';
import { exampleDashboard } from '../../../test/support/tui/example-dashboard.ts';
import {
  exampleShell,
  exampleSource,
  startExampleScreen,
} from '../../../test/support/tui/example-screen.ts';
import { MokvError } from '../../shared/errors.ts';
import { reduce } from '../state/store.ts';

const save = '\r\x1b[C\r';

it.each([
  [7, /Not saved: it went wrong/, '--if-rev 7 --keep-ttl'],
  [9, /the key has changed.*\n.*Current value: theirs/, '--if-rev 9 --keep-ttl'],
  [undefined, /the key was deleted/, '--if-absent'],
])('returns to the text when the key is at revision %s', async (after, note, flags) => {
  const lines: string[] = [];
  const at = await startExampleScreen(
    exampleDashboard({ size: { columns: 80, rows: 24 }, writes: 'on' }),
    {
      shell: {
        ...exampleShell([]),
        run: async (line, { onReport }) => {
          lines.push(line);
          onReport?.({ type: 'error', message: 'it went wrong' });
          return 1;
        },
      },
      source: {
        ...exampleSource([]),
        readValue: async () => {
          if (lines.length === 0) return { value: Buffer.from('mine'), revision: 7 };
          if (after === undefined) throw new MokvError('NOT_FOUND', 'not found');
          return { value: Buffer.from('theirs'), revision: after };
        },
      },
    },
  );
  onTestFinished(() => at.end());
  await at.press('jj', 'i', `2${save}`);
  expect(await at.shows('Not saved')).toMatch(note);
  await at.shows('greeting = mine2');
  await at.press(save);
  await expect.poll(() => lines[1]).toBe(`set ${flags} -- greeting mine2`);
});

it('brings back a value that was closed unsaved, until it is closed unchanged', async () => {
  const at = await startExampleScreen(
    exampleDashboard({ size: { columns: 80, rows: 24 }, writes: 'on' }),
  );
  onTestFinished(() => at.end());
  const close = async () => {
    await at.press('\x1b');
    await expect.poll(() => at.store.getState().ui.prompt).toBeUndefined();
  };
  await at.press('jj', 'i', '2');
  await at.shows('greeting = the value2');
  await close();
  const purpose = { type: 'value', key: 'greeting', revision: undefined } as const;
  expect(
    reduce(at.store.getState(), { type: 'promptOpened', purpose, text: '' }).ui.prompt,
  ).toMatchObject({ purpose, text: '' });
  await at.press('i');
  expect(await at.shows('greeting = the value2')).toContain('your unsaved text');
  await close();
  await at.press('i');
  expect(await at.shows('greeting = the value')).not.toContain('value2');
});
