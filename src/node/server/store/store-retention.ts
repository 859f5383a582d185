import { limits as sizes } from '../../../shared/keys/size-limits.ts';
import { type KeyRange, rangeOfPrefix } from '../../kv/key-range.ts';
import type { Rule, RuleSetting } from '../../kv/retention/retained-record.ts';
import type { Authorization } from '../access/authorization.ts';
import type { Caller } from '../access/caller.ts';
import { invalid } from '../errors.ts';
import type { LocalNode } from '../local-node.ts';
import { expectOutcome, type Outcome } from './outcomes.ts';
import { evictValues } from './sessions.ts';
import { checkKeySize } from './store-limits.ts';
import type { StoreReads } from './store-reads.ts';
import type { StoreWrites } from './store-writes.ts';

interface Dependencies {
  readonly node: LocalNode;
  readonly authorization: Pick<Authorization, 'policy'>;
  readonly reads: Pick<StoreReads, 'barrier'>;
  readonly writes: Pick<StoreWrites, 'propose'>;
}

/** Retention operations. Changes are admin actions, authorized and audited by the interceptor. */
export class StoreRetention {
  readonly #deps: Dependencies;

  constructor(deps: Dependencies) {
    this.#deps = deps;
  }

  /** Returns the rules that cover keys the caller may read. Admins see all rules. */
  async rules(caller: Caller): Promise<(Rule & { readonly bytes: number })[]> {
    const { node, authorization, reads } = this.#deps;
    await reads.barrier();
    const { user } = caller;
    const [{ rules, kept }, { policy }] = [node.read(caller).retention, authorization];
    const seesAll = policy.allowsCluster(user, 'admin');
    return rules
      .filter(
        ({ prefix }) =>
          seesAll ||
          prefix === '' ||
          policy.allowsAnyInRange(user, 'consume', rangeOfPrefix(prefix)),
      )
      .map((rule) => ({ ...rule, bytes: kept.bytesIn(rangeOfPrefix(rule.prefix)) }));
  }

  async set(caller: Caller, setting: RuleSetting): Promise<Outcome<'forgotten'>> {
    const { prefix, versions } = setting;
    if (prefix !== '') checkKeySize(prefix);
    if (versions > sizes.versionsMax) {
      throw invalid(
        `cannot retain ${versions} versions per key: the maximum is ${sizes.versionsMax}`,
      );
    }
    const outcome = await this.#deps.writes.propose(caller, { type: 'setRetention', ...setting });
    return expectOutcome(outcome, 'forgotten');
  }

  async purge(caller: Caller, { start, end }: KeyRange): Promise<Outcome<'forgotten'>> {
    // First, so that the snapshot that follows the purge has none of them.
    await this.#deps.reads.barrier();
    await evictValues(this.#deps.node, caller);
    const outcome = await this.#deps.writes.propose(caller, { type: 'purge', start, end });
    return expectOutcome(outcome, 'forgotten');
  }
}
