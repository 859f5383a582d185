import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { until } from '../../../test/support/poll.ts';
import { startSource } from '../../../test/support/tui/start-source.ts';
import { MokvError } from '../../shared/errors.ts';
import { staleAgeMs } from '../state/staleness.ts';

it.each([
  [
    'keyDetail',
    { type: 'detailOpened', detail: { type: 'key', key: 'a', format: 'auto', scroll: 0 } },
  ],
  ['changes', { type: 'changesShown', prefix: 'a', since: { type: 'revision', revision: 1 } }],
] as const)('the %s pane shows an error while its watch is disconnected', async (part, opening) => {
  const { store, client } = startSource({ type: 'viewChosen', view: 'events' }, opening);
  const isStale = (): boolean => staleAgeMs(store.getState(), part) !== undefined;
  await until('the data', () => store.getState()[part].latest);
  expect(isStale()).toBe(false);

  client.contacts[0]?.onOutOfTouch?.(new MokvError('NO_LEADER', 'n2 has no leader'));
  await until('the mark', () => isStale() || undefined);

  client.contacts[0]?.onInTouch?.();
  client.watched.push({ type: 'progress', revision: 6 });
  await until('current data', () => !isStale() || undefined);
});

describe('the keys pane', () => {
  /** Triggers a page read that blocks until `answer` is called. */
  async function waitingPane() {
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    const { store, client } = startSource({ type: 'viewChosen', view: 'keys' });
    await vi.advanceTimersByTimeAsync(1000);
    const page = await client.range({}, {});
    const { promise, resolve } = Promise.withResolvers<typeof page>();
    const range = vi.spyOn(client, 'range').mockReturnValueOnce(promise);
    const change = () => client.watched.push({ type: 'created', revision: 6 });
    change();
    await vi.advanceTimersByTimeAsync(20_000);
    expect(range).toHaveBeenCalledOnce();
    const answer = async () => {
      resolve(page);
      await vi.advanceTimersByTimeAsync(1000);
    };
    return { client, range, change, answer, failure: () => store.getState().keys.failure };
  }

  it('reports a slow page read', async () => {
    const { answer, failure } = await waitingPane();
    expect(failure()?.message).toBe('still loading keys');
    await answer();
    expect(failure()).toBeUndefined();
  });

  it('follows changes within five seconds, however late its last page was', async () => {
    const { range, change, answer } = await waitingPane();
    await answer();
    change();
    await vi.advanceTimersByTimeAsync(4100);
    expect(range).toHaveBeenCalledTimes(2);
  });

  it('reloads immediately when its watch reconnects', async () => {
    const { client, range, answer } = await waitingPane();
    await answer();
    client.contacts[0]?.onInTouch?.();
    await vi.advanceTimersByTimeAsync(10);
    expect(range).toHaveBeenCalledTimes(2);
  });
});
