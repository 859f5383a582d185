import { allRevisions, type History, type RevisionSpan, revisionAt } from '../history/history.ts';
import type { KeyRange } from '../key-range.ts';
import { isProvablyUnchanged, retainedRevisionAt } from '../retention/retained-view.ts';
import type { StoreView } from '../store-state.ts';
import type { Interpretation } from './interpret-time.ts';

interface Source {
  readonly view: StoreView;
  readonly history: History;
  readonly range: KeyRange;
}

type Resolution =
  | { readonly type: 'resolved'; readonly revision: number }
  /** The time could refer to several revisions. Lists those that are still available, in ascending order. */
  | { readonly type: 'ambiguous'; readonly revisions: readonly number[] }
  | { readonly type: 'forgotten' };

/**
 * Resolves a timestamp to a revision. After a clock jump, a timestamp can refer to several revisions
 * (`interpretations`). The result is then ambiguous, unless all of them are still available and the key range did not
 * change between them. Yields often so that other requests can run.
 */
export function* resolveTime(
  source: Source,
  interpretations: readonly (Interpretation | undefined)[],
): Generator<void, Resolution> {
  const candidates = new Set<number | undefined>();
  // Skip duplicate interpretations of the timestamp, because resolving each one can cost a range scan. If the clock
  // never jumped, they are all identical.
  for (const one of new Map(interpretations.map((each) => [JSON.stringify(each), each])).values()) {
    const revision = one && (yield* findRevision(source, one.span, one.timeMs));
    const isSkipped =
      one?.ifChangedSinceMs !== undefined &&
      revision === (yield* findRevision(source, one.span, one.ifChangedSinceMs));
    if (!isSkipped) candidates.add(revision);
  }
  const revisions = [...candidates].filter((one) => one !== undefined).sort((a, b) => a - b);
  const [first, last] = [revisions[0], revisions.at(-1)];
  if (first === undefined || last === undefined) return { type: 'forgotten' };
  return !candidates.has(undefined) && (yield* isUnchanged(source, first, last))
    ? { type: 'resolved', revision: last }
    : { type: 'ambiguous', revisions };
}

function* findRevision(
  { view, history, range }: Source,
  span: RevisionSpan,
  timeMs: number,
): Generator<void, number | undefined> {
  if (span.last === allRevisions.last && timeMs >= view.timeline.wallMs) return view.revision;
  return (
    revisionAt(history, Math.min(span.last, view.revision), timeMs, span.first) ??
    (yield* retainedRevisionAt(view, range, timeMs, span))
  );
}

function* isUnchanged(
  { view, history, range }: Source,
  first: number,
  last: number,
): Generator<void, boolean> {
  for (let revision = last; revision > first; revision -= 1) {
    if (revision <= history.compactedRevision) {
      return yield* isProvablyUnchanged(view, range, first, revision);
    }
    if (history.eventsAt(revision).count(range.start, range.end) > 0) return false;
    yield;
  }
  return true;
}
