import type { Difference } from './compare.ts';
import type { Release } from './release.ts';
import type { Outcome, Step, Store } from './step.ts';

/** A step that worked with a release, and has another outcome with the build under test. */
export interface Divergence extends Difference {
  readonly release: Release;
  readonly step: Step;
  readonly before: Store;
  readonly released: Outcome;
  readonly current: Outcome;
  /** The earlier steps that changed the store. */
  readonly past: readonly PastStep[];
  /** Shell commands that reproduce the difference. */
  readonly transcript: string;
}

export interface PastStep {
  readonly step: Step;
  readonly before: Store;
  readonly after: Store;
}

export function formatDivergence(divergence: Divergence): string {
  const { step, aspect, detail, current, release, transcript } = divergence;
  return [
    `mokv ${step.args.join(' ')}: different ${aspect}: ${detail}`,
    current.stderr,
    `# Run this on a new node of ${release.commit}, and on one of the build under test:`,
    transcript,
  ].join('\n');
}
