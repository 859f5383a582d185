import { type Assertion, Enforcer, newModelFromString } from 'casbin';
import { invariant } from '../../../shared/invariant.ts';
import { byteStringOfText } from '../../../shared/keys/byte-string.ts';
import { sha256Of } from '../../../shared/sha256.ts';
import {
  covers,
  intersection,
  isEmpty,
  type KeyRange,
  rangeOfKey,
  rangeOfPrefix,
} from '../../kv/key-range.ts';
import type { Subject, Subjects } from '../../kv/subjects.ts';
import { type AclModel, parseAclModel } from './acl-model.ts';
import {
  type Action,
  type ClusterAction,
  clusterObject,
  type KeyAction,
  type PolicyFile,
  parseAction,
  parsePolicy,
  type Rule,
} from './policy-file.ts';

const limits = {
  usersCachedMax: 1024,
} as const;

export interface PolicyText {
  readonly modelFile: string;
  readonly model: string;
  readonly policyFile: string;
  readonly policy: string;
}

/**
 * Synchronous, so that a committed policy takes effect before the next log entry is applied.
 * @throws CONFIG if the model or policy is invalid or unsupported.
 */
export function compilePolicy(text: PolicyText): Policy {
  const model = parseAclModel(text.model, text.modelFile);
  const file = parsePolicy(text.policy, text.policyFile, model);
  const { rules, roles } = file;
  const enforcer = new Enforcer();
  enforcer.setModel(newModelFromString(model.text));
  const names = new Set([...rules.map(({ subject }) => subject), ...[...roles].flat(2)]);
  const rulesOf = Map.groupBy(rules, (rule) => rule.subject);
  return new Policy({ enforcer, model, file, names, rulesOf, indexes: new Map() }, new Map());
}

/** A compiled policy file. */
interface Compiled {
  readonly enforcer: Enforcer;
  readonly model: AclModel;
  readonly file: PolicyFile;
  /** All users and roles mentioned in the file. */
  readonly names: ReadonlySet<string>;
  readonly rulesOf: ReadonlyMap<string, readonly Rule[]>;
  /** The indexes of recent users, shared by all policies for this file so that they outlive changes to other users. */
  readonly indexes: Map<string, UserIndexes>;
}

/**
 * An immutable policy, evaluated by Casbin. Casbin scans all rules for every decision (20 ms for 10,000 rules), so it
 * is given only the rules that match the request. Decisions depend only on that set of rules and are cached per set. If
 * no rule matches, access is denied.
 */
export class Policy {
  readonly file: PolicyFile;
  /** Cluster users and roles, which apply in addition to the policy file. */
  readonly subjects: Subjects['byName'];
  readonly #compiled: Compiled;
  readonly #fullPolicy: Policy | undefined;
  readonly #casbinRules: Assertion;
  /** The shared indexes that are known to be valid for this policy. */
  readonly #indexes = new Map<string, UserIndexes>();
  #digest: string | undefined;

  constructor(compiled: Compiled, subjects: Subjects['byName'], fullPolicy?: Policy) {
    const casbinRules = compiled.enforcer.getModel().model.get('p')?.get('p');
    invariant(casbinRules !== undefined, 'the Casbin model has no policy definition');
    this.#compiled = compiled;
    this.#fullPolicy = fullPolicy;
    this.#casbinRules = casbinRules;
    this.file = compiled.file;
    this.subjects = subjects;
  }

  /**
   * Combines this policy file with the given cluster users and roles, in O(1). A stale node omits some users and roles
   * because they may be outdated, and passes the unfiltered policy as `fullPolicy`.
   */
  with(subjects: Subjects['byName'], fullPolicy?: Policy): Policy {
    return new Policy(this.#compiled, subjects, fullPolicy);
  }

  /** Whether the user may have cluster permissions that this policy omits because the node is stale. */
  mayBeStaleFor(user: string): boolean {
    return this.#fullPolicy?.dependsOnCluster(user) ?? false;
  }

  /** Digest of the policy file, excluding cluster users and roles. */
  get digest(): string {
    this.#digest ??= rulesDigest(this.file, this.#compiled.model);
    return this.#digest;
  }

  isInFile(name: string): boolean {
    return this.#compiled.names.has(name);
  }

  /** Whether the user, or a role assigned to the user by the policy file, is defined in the cluster. */
  dependsOnCluster(user: string): boolean {
    if (this.subjects.size === 0) return false;
    if (this.subjects.has(user)) return true;
    return this.file.roles.has(user) && this.rolesOf(user).some((role) => this.subjects.has(role));
  }

  /** Returns the user's roles, including inherited ones. */
  rolesOf(user: string): string[] {
    const found = new Set([user]);
    for (const member of found) {
      for (const role of this.file.roles.get(member) ?? []) found.add(role);
      for (const role of this.subjects.get(member)?.roles ?? []) found.add(role);
    }
    return [...found].slice(1);
  }

  /** Returns the user's rules, including those from roles. */
  rulesOf(user: string): Rule[] {
    return [user, ...this.rolesOf(user)].flatMap((subject) => [
      ...(this.#compiled.rulesOf.get(subject) ?? []),
      ...(this.subjects.get(subject)?.rules ?? []).flatMap(({ action: word, object }): Rule[] => {
        const action = parseAction(word);
        return action ? [{ subject, object, action, effect: 'allow', isClusterRule: true }] : [];
      }),
    ]);
  }

  allowsKey(user: string, action: KeyAction, key: string): boolean {
    return this.#decide(user, action, key);
  }

  allowsCluster(user: string, action: ClusterAction): boolean {
    return this.#decide(user, action, clusterObject);
  }

  /** Whether at least one key might be allowed. If not, List is rejected instead of filtered. */
  allowsAnyKey(user: string, action: KeyAction): boolean {
    return this.#indexOf(user, action).some((rule) => rule.effect === 'allow');
  }

  /** Whether a single rule allows every key in the range, as whole-range operations require. */
  allowsRange(user: string, action: KeyAction, range: KeyRange): boolean {
    return this.#indexOf(user, action).ranges.allowsAllOf(range);
  }

  /** Whether at least one key in the range might be allowed. If not, a range read is rejected instead of filtered. */
  allowsAnyInRange(user: string, action: KeyAction, range: KeyRange): boolean {
    return this.#indexOf(user, action).ranges.allowsSomeOf(range);
  }

  /** Whether the policy grants the user anything. */
  hasGrant(user: string): boolean {
    return this.rulesOf(user).some((rule) => rule.effect === 'allow');
  }

  #indexOf(user: string, action: Action): RuleIndex {
    const { byAction } = this.#indexes.get(user) ?? this.#loadIndexes(user);
    return byAction.get(action) ?? this.#buildIndex(byAction, user, action);
  }

  #buildIndex(byAction: UserIndexes['byAction'], user: string, action: Action): RuleIndex {
    const index = new RuleIndex(this.rulesOf(user).filter((rule) => rule.action === action));
    byAction.set(action, index);
    return index;
  }

  #loadIndexes(user: string): UserIndexes {
    const sources = [user, ...this.rolesOf(user)].map((name) => this.subjects.get(name));
    const known = this.#compiled.indexes.get(user);
    const isValid =
      known?.sources.length === sources.length &&
      known.sources.every((one, at) => one === sources[at]);
    const indexes = isValid ? known : { sources, byAction: new Map() };
    for (const cache of [this.#indexes, this.#compiled.indexes]) {
      if (cache.size >= limits.usersCachedMax) cache.clear();
      cache.set(user, indexes);
    }
    return indexes;
  }

  #decide(user: string, action: Action, object: string): boolean {
    const found = this.#indexOf(user, action).matching(object);
    if (found.rules.length === 0) return false;
    found.allowed ??= this.#enforce(found.rules, user, action, object);
    return found.allowed;
  }

  #enforce(rules: readonly Rule[], user: string, action: Action, object: string): boolean {
    const { enforcer, model } = this.#compiled;
    // Roles come from both the file and the cluster, so their rules are assigned directly to the user.
    this.#casbinRules.policy = rules.map((rule) => {
      const fields = [user, rule.object, rule.action];
      return model.denies ? [...fields, rule.effect] : fields;
    });
    return enforcer.enforceSync(user, object, action);
  }
}

/** The digest ignores comments, blank lines and rule order, and must be stable across mokv versions. */
function rulesDigest({ rules, roles }: PolicyFile, model: AclModel): string {
  const lines = [
    ...rules.map(({ subject, object, action, effect }) => ['p', subject, object, action, effect]),
    ...[...roles].flatMap(([member, of]) => of.map((role) => ['g', member, role])),
  ].map((fields) => JSON.stringify(fields));
  return sha256Of(JSON.stringify([model.roles, model.denies, ...lines.sort()]));
}

/** One user's rule indexes. They remain valid for as long as the user and the user's roles are unchanged. */
interface UserIndexes {
  /** The cluster's records for the user and each role. Undefined for a name that the cluster doesn't define. */
  readonly sources: readonly (Subject | undefined)[];
  readonly byAction: Map<Action, RuleIndex>;
}

/** The rules that match an object, with Casbin's cached decision. */
interface Matching {
  readonly rules: readonly Rule[];
  allowed: boolean | undefined;
}

const noMatch: Matching = { rules: [], allowed: false };

/** One user's rules for one action, indexed by object. */
class RuleIndex {
  readonly #rules: readonly Rule[];
  readonly #byKey: ReadonlyMap<string, readonly Rule[]>;
  readonly #byPrefix: ReadonlyMap<string, readonly Rule[]>;
  readonly #prefixLengths: readonly number[];
  readonly #keys = new Map<string, Matching>();
  readonly #prefixes = new Map<string, Matching>();
  #ranges: RuleRanges | undefined;

  constructor(rules: readonly Rule[]) {
    this.#rules = rules;
    const prefixes = rules.filter((rule) => rule.object.endsWith('*'));
    const keys = rules.filter((rule) => !rule.object.endsWith('*'));
    this.#byKey = Map.groupBy(keys, (rule) => rule.object);
    this.#byPrefix = Map.groupBy(prefixes, (rule) => rule.object.slice(0, -1));
    this.#prefixLengths = [...new Set(prefixes.map((rule) => rule.object.length - 1))].sort(
      (a, b) => b - a,
    );
  }

  get ranges(): RuleRanges {
    this.#ranges ??= new RuleRanges(this.#rules);
    return this.#ranges;
  }

  some(test: (rule: Rule) => boolean): boolean {
    return this.#rules.some(test);
  }

  /**
   * Returns the rules that match an object. Unless a rule names the exact object, the result depends only on the
   * longest matching prefix, so the cache never has more entries than there are rules.
   */
  matching(object: string): Matching {
    // Skip hashing the key in the common case where the user has only prefix rules.
    const named = this.#byKey.size === 0 ? undefined : this.#byKey.get(object);
    if (named !== undefined) return this.#cachedMatch(this.#keys, object, named);
    const prefix = this.#longestPrefix(object);
    return prefix === undefined
      ? noMatch
      : this.#cachedMatch(this.#prefixes, prefix, noMatch.rules);
  }

  #cachedMatch(cache: Map<string, Matching>, object: string, named: readonly Rule[]): Matching {
    return cache.getOrInsertComputed(object, () => ({
      rules: [...named, ...this.#matchingPrefixes(object)],
      allowed: undefined,
    }));
  }

  #longestPrefix(object: string): string | undefined {
    for (const length of this.#prefixLengths) {
      if (length > object.length) continue;
      const prefix = object.slice(0, length);
      if (this.#byPrefix.has(prefix)) return prefix;
    }
    return undefined;
  }

  #matchingPrefixes(object: string): Rule[] {
    return this.#prefixLengths.flatMap((length) =>
      length > object.length ? [] : (this.#byPrefix.get(object.slice(0, length)) ?? []),
    );
  }
}

/** Evaluates key ranges against one user's rules for one action. */
class RuleRanges {
  readonly #allowed: readonly KeyRange[];
  readonly #denied: readonly KeyRange[];

  constructor(rules: readonly Rule[]) {
    const rangesWith = (effect: Rule['effect']): KeyRange[] =>
      rules.filter((rule) => rule.effect === effect).map(rangeOfRule);
    this.#allowed = rangesWith('allow');
    this.#denied = rangesWith('deny');
  }

  /** Whether one rule allows the whole range and none denies any of it. */
  allowsAllOf(range: KeyRange): boolean {
    return (
      this.#allowed.some((allowed) => covers(allowed, range)) &&
      !this.#denied.some((denied) => intersection(denied, range) !== undefined)
    );
  }

  /**
   * Whether some rule allows a part of the range that no deny rule fully covers. For an empty range, any allow rule is
   * enough.
   */
  allowsSomeOf(range: KeyRange): boolean {
    if (isEmpty(range)) return this.#allowed.length > 0;
    return this.#allowed.some((allowed) => {
      const common = intersection(allowed, range);
      return common !== undefined && !this.#denied.some((denied) => covers(denied, common));
    });
  }
}

export function rangeOfRule({ object }: Pick<Rule, 'object'>): KeyRange {
  return object.endsWith('*')
    ? rangeOfPrefix(byteStringOfText(object.slice(0, -1)))
    : rangeOfKey(byteStringOfText(object));
}
