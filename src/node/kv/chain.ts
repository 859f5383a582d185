import type { Proposal } from './write-check.ts';

/**
 * A sequence of writes in which each is proposed only if no earlier one has failed, so that the applied ones are a
 * prefix. Within a term, the log's order ensures this for the writes already proposed. Across terms, a leader proposes
 * no key write until it has applied an entry of its own, and so knows the outcome of its earlier ones.
 */
export class Chain {
  /** The first error, which the writes that are still queued fail with. */
  failure: Error | undefined;

  link(done: Proposal['done']): Proposal['done'] {
    return (error, outcome) => {
      this.failure ??= error;
      done(error, outcome);
    };
  }
}
