export const schemaLimits = {
  schemaBytesMax: 32 * 1024,
  valueBytesMax: 32 * 1024,
  /** Nesting of a schema or a value. Both are processed recursively. */
  depthMax: 64,
  /** Aliases, and merged keys, in a YAML value. */
  aliasesMax: 1000,
  patternCharsMax: 1024,
  /** RE2 instructions in all patterns of a schema. This limits the time to compile it. */
  patternSizeMax: 10_000,
  /** The work of one check. A step takes about 0.1 µs. */
  stepsMax: 50_000,
} as const;

/** Rejects a value. The message has none of its content. */
export class ValueProblem extends Error {}

/**
 * Limits the work of a check, which can be exponential in the size of a value. It counts steps instead of time, so that
 * a client and every node reach the same result.
 */
export class Work {
  steps = 0;
  /** Of all checks so far. */
  totalSteps = 0;
  /** The length of the string that was read last, which is the one being validated. */
  textLength = 0;

  spend(steps: number): void {
    this.steps += steps;
    this.totalSteps += steps;
    if (this.steps <= schemaLimits.stepsMax) return;
    throw new ValueProblem(
      `the check exceeds the limit of ${schemaLimits.stepsMax} steps; simplify the value or the schema`,
    );
  }

  /** Copies a value, which expands YAML aliases, so that reading its arrays and objects counts as work. */
  copy(value: unknown, checkRounded?: (number: number) => void, depth = 0): unknown {
    if (typeof value === 'number' && !(Math.abs(value) <= Number.MAX_SAFE_INTEGER)) {
      if (!Number.isFinite(value)) throw new ValueProblem('a number is not finite as a double');
      checkRounded?.(value);
    }
    this.spend(typeof value === 'object' ? 4 : 0.5);
    if (typeof value !== 'object' || value === null) return value;
    if (depth >= schemaLimits.depthMax)
      throw new ValueProblem(`more than ${schemaLimits.depthMax} levels of nesting`);
    const copy = (member: unknown): unknown => this.copy(member, checkRounded, depth + 1);
    const members = Array.isArray(value)
      ? value.map(copy)
      : Object.fromEntries(Object.entries(value).map(([name, member]) => [name, copy(member)]));
    return new Proxy(members, this.#reads);
  }

  readonly #reads: ProxyHandler<object> = {
    get: (target, name) => {
      const member: unknown = Reflect.get(target, name);
      if (typeof member === 'string') this.textLength = member.length;
      this.spend(1);
      return member;
    },
    ownKeys: (target) => {
      const names = Object.keys(target);
      this.spend(4 + 4 * names.length);
      return names;
    },
  };
}
