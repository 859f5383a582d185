import { extractChanges, type KeyChange } from '../../../client/keys/key-changes.ts';
import { peek, type RevisionOrTime } from '../../../client/keys/read-keys.ts';
import type {
  CallOptions,
  HistoryMessage,
  HistoryOptions,
  KeyRange,
} from '../../../client/kv-api.ts';
import type { KvClient } from '../../../client/kv-client.ts';
import { MokvError } from '../../../shared/errors.ts';
import { orFailure } from '../../../shared/failures.ts';
import { unixTimeMs } from '../../../shared/time/unix-time.ts';

const limits = {
  /** Number of revisions read in the first step of the backward scan for `history --limit`. */
  firstSpan: 256,
  /** Factor by which the number of revisions grows with each step of the scan. */
  growth: 8,
  /**
   * Maximum number of changes that one scan step may read beyond what --limit needs. A step that exceeds this number is
   * retried over fewer revisions.
   */
  surplusMax: 500,
} as const;

/** Selects the changes that `history` prints. */
interface HistoryQuery {
  readonly range: KeyRange;
  readonly isSelected: (change: KeyChange) => boolean;
  readonly since: RevisionOrTime | undefined;
  readonly limit: number | undefined;
}

/** The part of the history to print. */
interface HistoryWindow {
  readonly from: number;
  /**
   * The last revision to print. Later changes are excluded so that concurrent writes can't push the output past
   * --limit.
   */
  readonly until: number;
  readonly includes: (change: KeyChange) => boolean;
  /** Number of matching changes to skip at revision `from` to stay within the limit. */
  readonly skip: number;
}

export async function findWindow(
  client: KvClient,
  { range, isSelected, since, limit }: HistoryQuery,
  call: CallOptions,
): Promise<HistoryWindow> {
  const { from, timeMs } = await resolveStart(client, range, since, call);
  const includes = (change: KeyChange): boolean =>
    isSelected(change) && (change.author?.timeMs ?? timeMs) >= timeMs;
  const whole = { from, until: Number.POSITIVE_INFINITY, includes, skip: 0 };
  if (limit === undefined) return whole;
  const { revision: until } = await peek(client, range, call);
  return narrowToLast({ client, range, call }, { ...whole, until }, limit);
}

/** Yields the history's `start` message, then each change in the window. */
export async function* readWindow(
  client: KvClient,
  range: KeyRange,
  { from, until, includes, skip }: HistoryWindow,
  options: HistoryOptions,
): AsyncGenerator<Extract<HistoryMessage, { type: 'start' }> | KeyChange, void, void> {
  for await (const message of client.history(range, { ...options, fromRevision: from })) {
    if (message.type === 'start') {
      // `completeFrom` is the revision from which the history has no gaps. Gaps before the requested window are
      // irrelevant, so report the history as complete (from revision 1) in that case.
      yield { ...message, completeFrom: message.completeFrom > from ? message.completeFrom : 1 };
      continue;
    }
    if (message.revision > until) return;
    yield* extractChanges(message)
      .filter(includes)
      .slice(message.revision === from ? skip : 0);
  }
}

/**
 * Resolves --since to a starting revision. If the history for the requested time has been compacted, starts at revision
 * 1 and returns the time as `timeMs`, so the caller can filter changes by timestamp instead.
 */
async function resolveStart(
  client: KvClient,
  range: KeyRange,
  since: RevisionOrTime | undefined,
  call: CallOptions,
): Promise<{ readonly from: number; readonly timeMs: number }> {
  if (typeof since !== 'object') return { from: since ?? 1, timeMs: 0 };
  const before = await orFailure(client.revisionAt(range, since, call), ['NOT_FOUND', 'COMPACTED']);
  if (!(before instanceof MokvError)) return { from: before + 1, timeMs: 0 };
  const timeMs = 'timeMs' in since ? since.timeMs : unixTimeMs() - since.agoMs;
  return { from: 1, timeMs: before.code === 'COMPACTED' ? timeMs : 0 };
}

interface Source {
  readonly client: KvClient;
  readonly range: KeyRange;
  readonly call: CallOptions;
}

/**
 * Narrows the window to the last `limit` changes. Servers only replay forward, so this scans backward in growing spans
 * of revisions.
 */
async function narrowToLast(
  source: Source,
  window: HistoryWindow,
  limit: number,
): Promise<HistoryWindow> {
  let needed = limit;
  let until = window.until;
  let span = Math.max(limits.firstSpan, limit);
  while (until >= window.from) {
    const from = Math.max(window.from, until - span + 1);
    const step = { ...window, from, until };
    const { revisions, stoppedAt } = await readStep(source, step, needed + limits.surplusMax);
    const first = revisions.at(-needed);
    if (stoppedAt !== undefined) span = Math.ceil((until - stoppedAt) / 2);
    else if (first !== undefined) {
      const skip = revisions.length - needed - revisions.indexOf(first);
      return { ...window, from: first, skip };
    } else {
      needed -= revisions.length;
      until = from - 1;
      span *= limits.growth;
    }
  }
  return window;
}

/**
 * Returns the revision of each change in the window. Stops after `countMax` changes and sets `stoppedAt` to the last
 * revision read.
 */
async function readStep(
  { client, range, call }: Source,
  window: HistoryWindow,
  countMax: number,
): Promise<{ readonly revisions: readonly number[]; readonly stoppedAt?: number }> {
  const revisions: number[] = [];
  for await (const change of readWindow(client, range, window, call)) {
    if (change.type === 'start') continue;
    const last = revisions.at(-1) ?? 0;
    if (revisions.length > countMax && change.revision > last)
      return { revisions, stoppedAt: last };
    revisions.push(change.revision);
  }
  return { revisions };
}
