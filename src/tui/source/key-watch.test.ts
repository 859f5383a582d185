import { expect, it, onTestFinished, vi } from 'vitest';
import { clusterForEachTest } from '../../../test/support/client/client-cluster.ts';
import { until } from '../../../test/support/poll.ts';
import { stallProofClockForFile } from '../../../test/support/stall-proof-clock.ts';
import { FakeSourceClient } from '../../../test/support/tui/fake-source-client.ts';
import { MokvError } from '../../shared/errors.ts';
import { initialState } from '../state/state.ts';
import { createDashboardStore } from '../state/store.ts';
import { subscriptionsOf } from '../state/subscriptions.ts';
import { LiveSource } from './live-source.ts';

stallProofClockForFile();

const context = clusterForEachTest(1);
const compacted = new MokvError('COMPACTED', 'forgotten');

it.each([
  { count: 60, sizeBytes: 10, listed: 50, replays: 1 },
  { count: 2000, sizeBytes: 2000, listed: 11, replays: 0 },
  { count: 5, sizeBytes: 1_000_000, listed: 5, replays: 0 },
])(
  'lists the last $listed of $count versions of $sizeBytes bytes',
  async ({ count, sizeBytes, listed, replays }) => {
    write(count, sizeBytes);
    const { calls, versions } = open();
    expect(await versions()).toMatchObject(
      Array.from({ length: listed }, (_, age) => ({
        revision: count - age,
        change: { value: { sizeBytes } },
      })),
    );
    expect(calls.history).toHaveBeenCalledTimes(replays);
  },
);

it('aborts a replay that is larger than the current value suggests', async () => {
  write(40, 100_000);
  write(1, 1);
  expect(await open().versions()).toHaveLength(11);
});

it('shows no error when the history is compacted during a read', async () => {
  write(3, 1);
  const { calls, failures, versions } = open();
  calls.watch.mockImplementationOnce(async function* () {
    yield await Promise.reject(compacted);
  });
  calls.history.mockImplementation(async function* () {
    yield await Promise.reject(compacted);
  });
  expect(await versions()).toHaveLength(3);
  expect([...failures]).toEqual([undefined]);
});

function write(count: number, sizeBytes: number): void {
  for (let at = 0; at < count; at += 1)
    context.cluster.store.putAll([['a', 'x'.repeat(sizeBytes)]]);
}

/** Uses a real server for the key and a fake for the rest of the cluster. Calling `versions` starts the source. */
function open() {
  const real = context.client();
  const calls = {
    range: real.range.bind(real),
    watch: vi.fn(real.watch.bind(real)),
    history: vi.fn(real.history.bind(real)),
  };
  const setup = { clusterName: 'test', isProduction: false, charset: 'unicode' } as const;
  const store = createDashboardStore(
    initialState({ setup, nowMs: Date.now(), intervalMs: 20, writes: 'off' }),
  );
  store.dispatch({ type: 'viewChosen', view: 'events' });
  store.dispatch({
    type: 'detailOpened',
    detail: { type: 'key', key: 'a', format: 'auto', scroll: 0 },
  });
  const failures = new Set<unknown>();
  store.subscribe(() => failures.add(store.getState().keyDetail.failure));
  const versions = () => {
    const client = Object.assign(new FakeSourceClient(), calls);
    const ending = new AbortController();
    const running = new LiveSource({ client, store, subscriptionsOf }).run(ending.signal);
    onTestFinished(() => {
      ending.abort();
      return running;
    });
    return until('earlier versions', () => {
      const history = store.getState().keyDetail.latest?.value.history ?? [];
      return history.length > 1 ? history : undefined;
    });
  };
  return { calls, failures, versions };
}
