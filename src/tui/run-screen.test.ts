import { beforeAll, describe, expect, it } from 'vitest';
import { exampleDashboard } from '../../test/support/tui/example-dashboard.ts';
import { startExampleScreen } from '../../test/support/tui/example-screen.ts';

const looks = {
  color: { colors: 'on', charset: 'unicode' },
  none: { colors: 'off', charset: 'unicode' },
  ascii: { colors: 'off', charset: 'ascii' },
} as const;

describe('the first frame', () => {
  beforeAll(() => {
    process.env.TZ = 'UTC';
  });

  const cases = [
    ['40x8', 'none'],
    ['80x24', 'color'],
    ['80x24', 'none'],
    ['100x30', 'ascii'],
    ['200x60', 'color'],
  ] as const;

  it.each(cases)('at %s with %s is as it was agreed on', async (size, look) => {
    const [columns = 0, rows = 0] = size.split('x').map(Number);
    const { colors, charset } = looks[look];
    const state = exampleDashboard({ size: { columns, rows }, setup: { charset } });
    const screen = await startExampleScreen(state, { colors });
    const frame = screen.terminal.styledText();
    await screen.end();
    await expect(`${frame}\n`).toMatchFileSnapshot(`screen/golden/first-${size}-${look}.txt`);
  });
});
