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
  /** The length of the string that was read last, which is the one being validated. */
  textLength = 0;

  spend(steps: number): void {
    this.steps += steps;
    if (this.steps <= schemaLimits.stepsMax) return;
    throw new ValueProblem(
      `the check exceeds the limit of ${schemaLimits.stepsMax} steps; simplify the value or the schema`,
    );
  }

  /** Charges for reading an array or object of a value. */
  readonly reads: ProxyHandler<object> = {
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
