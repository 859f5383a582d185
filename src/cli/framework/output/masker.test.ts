import { once } from 'node:events';
import { expect, it, vi } from 'vitest';
import { until } from '../../../../test/support/poll.ts';
import type { KvClient } from '../../../client/kv-client.ts';
import { Secrets } from '../../../shared/guards/secrets.ts';
import { Masker } from './masker.ts';

type Fetch = (call: { signal: AbortSignal }) => Promise<Secrets>;

const hang: Fetch = ({ signal }) => once(signal, 'abort').then(() => Secrets.builtIn);

/** Runs `use` with a function that returns the displayed value of the key "dsn". */
function connected<Result>(
  secrets: Fetch,
  use: (shown: () => Promise<string>) => Promise<Result>,
  signal = new AbortController().signal,
): Promise<Result> {
  const masker = new Masker();
  const client = { guards: { secrets } } as unknown as KvClient;
  const shown = async (): Promise<string> => `${await masker.value('dsn', Buffer.from('x'))}`;
  const run = { options: { timeout: 5000 }, signal };
  return masker.whileConnected(run, { name: 'a', client }, () => use(shown));
}

it('keeps the known guards if a refresh fails', async () => {
  const fetch = vi
    .fn<Fetch>(async () => Secrets.builtIn)
    .mockResolvedValueOnce(new Secrets((key) => key === 'dsn'));
  const last = await connected(fetch, async (shown) => {
    await until('a second fetch', () => shown().then(() => fetch.mock.calls[1]));
    return shown();
  });
  expect(last).toBe('••••');
});

it('does not wait for the guards once the command has failed', async () => {
  await expect(connected(hang, () => Promise.reject(new Error('failed')))).rejects.toThrow(
    'failed',
  );
});

it('masks every value if Ctrl-C comes before the guards', async () => {
  const stop = new AbortController();
  const shown = connected(hang, (show) => show(), stop.signal);
  stop.abort('SIGINT');
  expect(await shown).toBe('••••');
});
