import type { mokv } from '../../api/gen/messages.js';
import { keysService } from '../../api/services.ts';
import { LinkedAbortController } from '../../shared/async/abort.ts';
import { MokvError } from '../../shared/errors.ts';
import { timerMsMax } from '../connection/call-limits.ts';
import type {
  HistoryMessage,
  HistoryOptions,
  Item,
  KeyRange,
  LeasedSpans,
  WatchEvent,
} from '../kv-api.ts';
import { callKinds } from '../routing/call-kinds.ts';
import type { RoutedCalls } from '../routing/routed-calls.ts';
import { runWithRestarts } from '../run-with-restarts.ts';
import { rangeField, toWatchEvent } from './kv-messages.ts';
import { explainCompaction, readRange } from './read-range.ts';
import { RetentionClient, type RetentionRule } from './retention-client.ts';
import type { Watches } from './watch-range.ts';

const limits = {
  /** Interval between a watch's progress notifications. This is the shortest interval that servers accept. */
  progressMs: 100,
} as const;

type Options = HistoryOptions & { readonly signal: AbortSignal };
type Changes = Extract<HistoryMessage, { type: 'changes' }>;

/** Yields a range's past changes: first the retained versions, then the recent history, replayed with a watch. */
export async function* readHistory(
  calls: RoutedCalls,
  watches: Watches,
  range: KeyRange,
  options: Options,
): AsyncGenerator<HistoryMessage, void, void> {
  // Start with a read, which unlike a watch has a deadline and fails if the cluster is unreachable.
  const { revision } = await readRange(calls, range, { ...options, limit: 1, keysOnly: true });
  const from = options.fromRevision || 1;
  let oldestAtFirst: number | undefined;
  for (let oldest = from; ;) {
    const recent = replay(watches, range, { ...options, fromRevision: oldest }, revision);
    try {
      const first = await recent.next().catch(oldestRevisionOf);
      if (typeof first === 'number') {
        // The start revision has been compacted, so retry from the oldest available revision. If that fails too, skip
        // further ahead each time, because a busy store compacts more history during each round trip.
        oldestAtFirst ??= first;
        oldest = Math.min(first + 2 * (first - oldestAtFirst), revision + 1);
        continue;
      }
      const retained =
        oldest > from
          ? await runWithRestarts((onStarted) => readRetained(calls, range, options, onStarted))
          : undefined;
      const completeFrom = Math.max(Math.min(oldest, retained?.completeFrom ?? oldest), from);
      yield { type: 'start', revision, completeFrom, cutKeys: [], ...retained?.omissions };
      yield* byRevision(retained?.events ?? [], from, Math.min(oldest - 1, revision));
      if (!first.done) yield first.value;
      return yield* recent;
    } catch (error) {
      throw explainCompaction(error);
    } finally {
      await recent.return();
    }
  }
}

async function* replay(
  watches: Watches,
  range: KeyRange,
  options: Options & { readonly fromRevision: number },
  until: number,
): AsyncGenerator<Changes, void, void> {
  if (options.fromRevision > until) return;
  using outage = new LinkedAbortController(options.signal);
  let timer: NodeJS.Timeout | undefined;
  // A watch would wait for the cluster forever. A scan without matches is silent, so only a lost connection counts.
  const onOutOfTouch = (error: MokvError): void => {
    const { patienceMs = Number.POSITIVE_INFINITY } = options;
    if (patienceMs <= timerMsMax) timer = setTimeout(() => outage.abort(error), patienceMs);
    options.onOutOfTouch?.(error);
  };
  const onInTouch = (): void => {
    clearTimeout(timer);
    options.onInTouch?.();
  };
  const watch = { ...options, progressIntervalMs: limits.progressMs, signal: outage.signal };
  try {
    for await (const message of watches.watch(range, { ...watch, onOutOfTouch, onInTouch })) {
      if (message.type === 'changes' && message.revision <= until) yield message;
      if (message.revision >= until) return;
    }
  } catch (error) {
    throw outage.signal.aborted && !options.signal.aborted ? outage.signal.reason : error;
  } finally {
    clearTimeout(timer);
  }
}

/** Extracts the oldest available revision from a COMPACTED error. Rethrows any other error. */
function oldestRevisionOf(error: unknown): number {
  const compacted = error instanceof MokvError ? error.metadata.compacted_revision : undefined;
  if (compacted === undefined) throw error;
  return Number(compacted) + 1;
}

async function readRetained(
  calls: RoutedCalls,
  range: KeyRange,
  options: Options,
  onStarted: () => void,
) {
  const events: WatchEvent[] = [];
  const cut = new Set<string>();
  let leased: mokv.v1.ILeasedSpans | null | undefined;
  const request = { range: rangeField(range), fromRevision: options.fromRevision ?? null };
  for await (const message of calls.stream(
    keysService.versions,
    request,
    callKinds.read,
    options,
  )) {
    onStarted();
    for (const event of message.events) events.push(toWatchEvent(event));
    for (const key of message.cutKeys) cut.add(key);
    leased = message.leased;
  }
  return {
    events: options.previous ? withPrevious(events) : events,
    omissions: { cutKeys: [...cut], ...(leased && { leased: toLeasedSpans(leased) }) },
    completeFrom: retainedFrom(await new RetentionClient(calls).list(options), range),
  };
}

function toLeasedSpans({ spans, completeFrom }: mokv.v1.ILeasedSpans): LeasedSpans {
  return {
    completeFrom: completeFrom ?? 0,
    spans: (spans ?? []).map(({ key, createRevision, deleteRevision }) => ({
      key: Buffer.from(key ?? []).toString(),
      createRevision: createRevision ?? 0,
      deleteRevision: deleteRevision ?? 0,
    })),
  };
}

/**
 * Sets each event's `previous` to the key's preceding version, if available. That version is missing if it had a lease,
 * because leased versions are not retained.
 */
function withPrevious(events: readonly WatchEvent[]): WatchEvent[] {
  const last = new Map<string, Item | undefined>();
  return events.map((event) => {
    const item = event.type === 'set' ? event.item : undefined;
    const { key, rawKey } = event.type === 'set' ? event.item : event;
    const name = Buffer.from(rawKey ?? key).toString('latin1');
    const previous = last.get(name);
    last.set(name, item);
    return item && previous?.version !== item.version - 1 ? event : { ...event, previous };
  });
}

/**
 * Returns the revision since which versions have been retained for the whole range, or undefined if no single retention
 * rule covers the range.
 */
function retainedFrom(
  rules: readonly RetentionRule[],
  { prefix = '', start = '', end = '' }: KeyRange,
): number | undefined {
  const enclosing = rules.findLast(
    (rule) =>
      prefix.startsWith(rule.prefix) ||
      (start.startsWith(rule.prefix) && end.startsWith(rule.prefix)),
  );
  const inside = rules.filter(
    (rule) => rule.prefix.startsWith(prefix) && rule.prefix >= start && (!end || rule.prefix < end),
  );
  return enclosing && Math.max(...[enclosing, ...inside].map((rule) => rule.sinceRevision)) + 1;
}

function byRevision(all: readonly WatchEvent[], from: number, until: number): Changes[] {
  const groups = Map.groupBy(all, (event) =>
    event.type === 'set' ? event.item.modRevision : event.revision,
  );
  return [...groups]
    .filter(([revision]) => revision >= from && revision <= until)
    .sort(([a], [b]) => a - b)
    .map(([revision, events]) => ({ type: 'changes', revision, events }));
}
