import type { Context, Liquid } from 'liquidjs';
import type { Budget } from './step-budget.ts';
import { wrapFilters } from './wrap-liquid.ts';

/**
 * Reads values lazily, and remembers the key that each came from, so that an error can name it. Strings have no
 * identity, so among keys with the same value, this is the one that was read last.
 */
export class ValueReader {
  /** The key behind the value that the template is working on, if any. */
  currentKey: string | undefined;
  /** One instance per spelling and type, because `uniq` and `group_by` compare by identity. */
  readonly wrapped = new Map<string, object>();
  readonly #budget: Budget;
  readonly #origins = new Map<unknown, string>();

  /** Must be constructed before the template is parsed, because Liquid looks up filters at parse time. */
  constructor(liquid: Liquid, budget: Budget) {
    this.#budget = budget;
    wrapFilters(liquid, Object.keys(liquid.filters), (run, operands) =>
      this.#derive(operands, run),
    );
  }

  /** Follows the lookups of one render. Disposing of the result releases its values. */
  attach(context: Context): Disposable {
    const read = context.readProperty.bind(context);
    context.readProperty = (owner, name) => this.#derive([owner], () => read(owner, name));
    const release = (): void => {
      this.#origins.clear();
      this.wrapped.clear();
    };
    return { [Symbol.dispose]: release };
  }

  /** Each read counts toward the step limit, because Liquid reads all of a map's values before looping over it. */
  lazyProperty(key: string | undefined, compute: () => unknown): PropertyDescriptor {
    const read = memoize(compute);
    const get = (): unknown => {
      this.#budget.spend(1);
      if (key !== undefined) this.#record(read(), key);
      return read();
    };
    return { enumerable: true, get };
  }

  /** Returns a function like `compute` whose errors are attributed to its operands. */
  traced<Result>(compute: (a: unknown, b: unknown) => Result) {
    return (a: unknown, b?: unknown): Result => {
      this.currentKey = this.#origins.get(a) ?? this.#origins.get(b);
      return compute(a, b);
    };
  }

  #derive([input, argument]: readonly unknown[], compute: () => unknown): unknown {
    const own = this.#origins.get(input);
    const key = own ?? this.#origins.get(argument);
    this.currentKey = key;
    const result = compute();
    this.currentKey = key ?? this.#origins.get(result);
    // Don't follow arithmetic, which would record every value of a counter, or an argument that only selects items.
    const isDerived = typeof result === 'string' || (own && typeof input !== 'number');
    if (key && isDerived) this.#record(result, key);
    return result;
  }

  #record(value: unknown, key: string): void {
    // A loop takes the items of a list without a lookup.
    if (Array.isArray(value) && !this.#origins.has(value))
      for (const item of value) this.#origins.getOrInsert(item, key);
    if (value !== undefined && value !== null) this.#origins.set(value, key);
  }
}

export function memoize<Result>(compute: () => Result): () => Result {
  let result: Result | undefined;
  return () => {
    result ??= compute();
    return result;
  };
}
