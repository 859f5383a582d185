import { clusterVersions } from '../../../shared/cluster-identity.ts';
import { MokvError } from '../../../shared/errors.ts';
import { limits as sizes } from '../../../shared/size-limits.ts';
import { revisionAt } from '../../kv/history/history.ts';
import { type KeyRange, rangeOfPrefix } from '../../kv/key-range.ts';
import { keptRevisionAt } from '../../kv/retention/kept-past.ts';
import type { Rule, RuleSetting } from '../../kv/retention/kept-record.ts';
import type { Authorization } from '../access/authorization.ts';
import type { LocalNode } from '../local-node.ts';
import { invalid, notKept } from '../refusals.ts';
import type { Caller } from './key-uses.ts';
import type { Listing } from './listing.ts';
import { expectOutcome, type Outcome } from './outcomes.ts';
import { checkKeySize } from './store-limits.ts';
import type { StoreReads } from './store-reads.ts';
import type { StoreWrites } from './store-writes.ts';

const limits = {
  /** A time that is so far ahead of the cluster's clock still means the present. */
  clockSkewMs: 60_000,
} as const;

interface Parts {
  readonly node: LocalNode;
  readonly authorization: Pick<Authorization, 'policy'>;
  readonly reads: Pick<StoreReads, 'barrier'>;
  readonly writes: Pick<StoreWrites, 'propose'>;
}

/** The calls about the past of keys. To change what is kept is administration, which the gate allows and records. */
export class StoreRetention {
  readonly #parts: Parts;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** The rules for keys that the caller may read, or all to one who may `observe` the cluster. */
  async rules({ user }: Caller): Promise<(Rule & { readonly bytes: number })[]> {
    const { node, authorization, reads } = this.#parts;
    await reads.barrier();
    const [{ rules, kept }, { policy }] = [node.retention, authorization];
    const seesAll = policy.mayCluster(user, 'observe') || policy.mayCluster(user, 'admin');
    return rules
      .filter(({ prefix }) => seesAll || policy.maySomeOf(user, 'consume', rangeOfPrefix(prefix)))
      .map((rule) => ({ ...rule, bytes: kept.bytesIn(rangeOfPrefix(rule.prefix)) }));
  }

  async set({ user }: Caller, setting: RuleSetting): Promise<Outcome<'forgotten'>> {
    const { prefix, versions } = setting;
    if (prefix !== '') checkKeySize(prefix);
    if (versions > sizes.versionsMax) {
      throw invalid(`${versions} versions of each key, at most ${sizes.versionsMax} can be kept`);
    }
    const outcome = await this.#parts.writes.propose(user, { type: 'setRetention', ...setting });
    return expectOutcome(outcome, 'forgotten');
  }

  async purge({ user }: Caller, { start, end }: KeyRange): Promise<Outcome<'forgotten'>> {
    const outcome = await this.#parts.writes.propose(user, { type: 'purge', start, end });
    return expectOutcome(outcome, 'forgotten');
  }

  /** A revision at which the range of a listing was as at a time. Rejects with COMPACTED. */
  async revisionAt({ view, right: { range }, pacer }: Listing, timeMs: number): Promise<number> {
    const { node } = this.#parts;
    if (node.clusterVersion < clusterVersions.authors) {
      throw new MokvError('UNIMPLEMENTED', 'the changes of this cluster have no times yet', {
        hint: "name a revision, or run this version of mokv on all members; 'mokv status' shows theirs",
      });
    }
    if (timeMs > node.timeMs + limits.clockSkewMs) {
      throw invalid(`that time is still to come: the cluster has ${dateOf(node.timeMs)}`);
    }
    if (timeMs >= node.lastBatchMs) return node.revision;
    const revision =
      revisionAt(node.history, node.revision, timeMs) ??
      (await pacer.run(keptRevisionAt(view, range, timeMs)));
    if (revision === undefined) throw notKept(node, range, dateOf(timeMs));
    return revision;
  }
}

function dateOf(timeMs: number): string {
  return new Date(timeMs).toISOString();
}
