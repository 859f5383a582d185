import { Context, type Liquid } from 'liquidjs';
import { MokvError } from '../../shared/errors.ts';
import { wrapFilters, wrapOperators } from './wrap-liquid.ts';

// Limits template rendering, since a key's value can control a loop bound. The limit counts steps rather than time, so
// results don't depend on machine load.

export const limits = {
  /**
   * Maximum steps (tags, loop iterations, lookups) per render. At the 400 to 1,000 ns per step measured on a small
   * cloud VM, this is 16 to 40 s of rendering, and still at least 5 s on a machine three times as fast.
   */
  stepsMax: 40_000_000,
  searchedCharsPerStep: 5000,
  parsedCharsPerStep: 100,
  itemsPerStep: 10,
} as const;

export class Budget {
  readonly #stepsMax: number;
  #steps = 0;

  constructor(stepsMax: number = limits.stepsMax) {
    this.#stepsMax = stepsMax;
  }

  reset(): void {
    this.#steps = 0;
  }

  spend(steps: number): void {
    this.#steps += steps;
    if (this.#steps <= this.#stepsMax) return;
    const stepsMax = this.#stepsMax.toLocaleString('en-US');
    throw new MokvError('CONFIG', `render limit of ${stepsMax} steps exceeded`, {
      hint: 'check the bounds of nested loops, and move work such as parse_json out of them',
    });
  }
}

/** A Liquid context that charges tags, loop iterations and variable lookups to the render's step budget. */
export class MeteredContext extends Context {
  readonly #budget: Budget;

  constructor(scope: object, liquid: Liquid, budget: Budget) {
    super(scope, liquid.options, { sync: true }, { liquid });
    this.#budget = budget;
    // Charge one step per block or tag. Liquid calls this hook before rendering each of them.
    this.renderLimit.check = () => budget.spend(1);
  }

  override readProperty(...operands: Parameters<Context['readProperty']>): unknown {
    const [owner, name] = operands;
    this.#budget.spend(name === 'size' ? 1 + costOfSize(owner) : 1);
    return super.readProperty(...operands);
  }

  /** Charges the step budget for each child context. Filters such as `find` and `where` create one context per item. */
  override spawn(scope?: object): Context {
    this.#budget.spend(2);
    return super.spawn(scope);
  }
}

/**
 * Charges filters and operators to the render's step budget. Filters that copy their input are also bounded by Liquid's
 * memory limit.
 */
export function meterEngine(liquid: Liquid, budget: Budget): void {
  const charge =
    (costOf: (input: unknown) => number) =>
    (run: () => unknown, [input]: readonly unknown[]): unknown => {
      budget.spend(costOf(input));
      return run();
    };
  const one = charge(() => 1);
  wrapFilters(liquid, Object.keys(liquid.filters), one);
  wrapOperators(liquid, Object.keys(liquid.options.operators), one);
  wrapFilters(liquid, ['size'], charge(costOfSize));
  wrapFilters(liquid, ['parse_json', 'sum', 'slugify'], charge(costOfScan));
  wrapOperators(liquid, ['contains'], (run, [within, wanted]) => {
    const isFound = run();
    // Charge only for the input up to the first match, where `contains` stops searching.
    if (Array.isArray(within)) budget.spend(within.indexOf(wanted) + 1 || within.length);
    else if (typeof within === 'string') {
      const searched = isFound ? within.indexOf(`${wanted}`) : within.length;
      budget.spend(searched / limits.searchedCharsPerStep);
    }
    return isFound;
  });
}

function costOfScan(input: unknown): number {
  if (typeof input === 'string') return input.length / limits.parsedCharsPerStep;
  return Array.isArray(input) ? input.length / limits.itemsPerStep : 0;
}

/** Returns the cost of the `size` filter, which takes linear time on strings because Liquid counts code points. */
function costOfSize(input: unknown): number {
  return typeof input === 'string' ? costOfScan(input) : 0;
}
