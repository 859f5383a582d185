import { onAbort } from '../../shared/async/abort.ts';
import { within } from '../../shared/async/within.ts';
import { clientReportMs } from '../../shared/cluster/client-load.ts';
import { scaleTimeout } from '../../shared/cluster/election-timeout.ts';
import { jsonText } from '../../shared/text/quoted.ts';
import { Polling } from '../source/polling.ts';
import { type DashboardState, emptyResource } from '../state/state.ts';
import type { DashboardStore } from '../state/store.ts';
import { changeLines } from './change-lines.ts';
import { snapshotRecord, snapshotText } from './page.ts';
import { headerEvery, statHeader, statLine } from './stat-lines.ts';

const limits = {
  /** How long to wait for slower nodes after the first response. */
  settleMs: 2000,
} as const;

export interface TextOptions {
  readonly store: DashboardStore;
  /** Writes text, and resolves once the stream is ready for more. */
  readonly print: (text: string) => Promise<void>;
  readonly signal: AbortSignal;
  readonly format: 'plain' | 'json';
  readonly isTerminal: boolean;
}

/** Waits for the first response, then briefly for the other nodes. Resolves with false if nothing responds in time. */
export async function awaitFirstResponse(
  { store, signal }: Pick<TextOptions, 'store' | 'signal'>,
  timeoutMs: number,
): Promise<boolean> {
  const hasResponded = await whenState({ store, signal }, timeoutMs, (state) => {
    const { latest, failure } = state.cluster;
    return latest !== undefined || failure !== undefined;
  });
  if (!hasResponded) return false;
  const first = store.getState().cluster.latest?.value;
  if (first === undefined) return true;
  await whenState({ store, signal }, scaleTimeout(limits.settleMs, first), (state) => {
    const cluster = state.cluster.latest?.value;
    if (cluster === undefined) return true;
    const isPolled = cluster.nodes.every(({ rtt, addr }) => rtt.type !== 'unknown' || !addr);
    const isFilled = [state.load, state.events].every(
      ({ latest, failure }) => latest !== undefined || failure !== undefined,
    );
    return isPolled && isFilled && cluster.heard.poolAtMs !== undefined;
  });
  return true;
}

/** Waits until every node has reported its clients' rates or failed, for at most a few intervals. */
export async function awaitClients(options: Pick<TextOptions, 'store' | 'signal'>): Promise<void> {
  await whenState(
    options,
    3 * clientReportMs,
    ({ clients }) => clients.failure !== undefined || clients.latest?.value.isMeasuring === false,
  );
}

/** Prints a single snapshot. */
export async function printOnce(options: TextOptions, columns: number): Promise<void> {
  const state = options.store.getState();
  const text =
    options.format === 'json'
      ? jsonText(snapshotRecord(state))
      : snapshotText(state, columns, options.isTerminal).join('\n');
  await options.print(`${text}\n`);
}

/** Prints one line per interval until `count` lines are printed or the signal aborts. */
export async function printBatch(
  options: TextOptions,
  {
    count,
    header,
    columns,
  }: { readonly count: number; readonly header: 'shown' | 'hidden'; readonly columns: number },
): Promise<void> {
  const { store, signal, format, print } = options;
  const polling = new Polling();
  for (let line = 0; line < count && !signal.aborted; line += 1) {
    if (line > 0) await polling.pause(store.getState().ui.intervalMs, signal);
    if (signal.aborted) return;
    const state = store.getState();
    if (format === 'json' || state.ui.view === 'clients') {
      await printOnce(options, columns);
      continue;
    }
    if (header === 'shown' && line % headerEvery === 0) await print(`${statHeader()}\n`);
    await print(`${statLine(state)}\n`);
  }
}

/** Prints the state and then only its changes until the signal aborts, for a screen reader. */
export async function printChanges(options: TextOptions): Promise<void> {
  const { store, signal, print } = options;
  let reported: DashboardState = { ...store.getState(), cluster: emptyResource };
  while (!signal.aborted) {
    const state = store.getState();
    for (const line of changeLines(reported, state)) await print(`${line}\n`);
    reported = state;
    await whenState({ store, signal }, Number.POSITIVE_INFINITY, (next) => next !== state);
  }
}

/** Resolves with true once the state satisfies the predicate, or with false on timeout or abort. */
async function whenState(
  { store, signal }: Pick<TextOptions, 'store' | 'signal'>,
  timeoutMs: number,
  predicate: (state: DashboardState) => boolean,
): Promise<boolean> {
  if (predicate(store.getState())) return true;
  const { promise, resolve } = Promise.withResolvers<boolean>();
  using _ = onAbort(signal, () => resolve(false));
  const unsubscribe = store.subscribe(() => {
    if (predicate(store.getState())) resolve(true);
  });
  const found = await (Number.isFinite(timeoutMs) ? within(timeoutMs, promise) : promise);
  unsubscribe();
  return found ?? false;
}
