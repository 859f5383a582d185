import { PassThrough } from 'node:stream';
import { expect, it, vi } from 'vitest';
import { commandContext } from '../../../test/support/cli/command-run.ts';
import { MokvError } from '../../shared/errors.ts';
import { wrapError } from '../../shared/failures.ts';
import { advice } from '../../shared/text/hint.ts';
import { devQuorumHint } from '../../terminal/dashboard-host.ts';
import { plain } from '../../terminal/styled-text.ts';
import { reportError } from './report-error.ts';

const noLeader = new MokvError('NO_LEADER', 'it failed', { hint: 'recover' });

it.each([
  ['dev', devQuorumHint, noLeader],
  ['dev', devQuorumHint, wrapError(noLeader, { code: 'UNHEALTHY' })],
  ['dev', 'see the file', wrapError(noLeader, { hint: 'see the file' })],
  [
    'dev',
    `go stale; ${devQuorumHint}`,
    wrapError(noLeader, { hint: advice`go stale; ${noLeader.hint}` }),
  ],
  ['serve', 'recover', noLeader],
] as const)('the console of %s --top shows the hint "%s"', async (type, hint, error) => {
  const [show, onReport] = [vi.fn(), vi.fn()];
  const stderr = Object.assign(new PassThrough(), { show });
  const dashboardHost = { type, welcome: [], control: vi.fn() };
  const host = {
    name: 'dashboard',
    isTyped: true,
    lend: undefined,
    ask: vi.fn(),
    onReport,
  } as const;
  await reportError(error, { ...commandContext([]), stderr, dashboardHost, host });
  expect(show).toHaveBeenCalledWith([
    plain('mokv: it failed', 'bad'),
    plain(`hint: ${hint}`, 'dim'),
  ]);
  expect(onReport).toHaveBeenCalledWith({ type: 'error', message: 'it failed' });
});
