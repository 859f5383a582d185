import {
  type Context,
  Drop,
  evalToken,
  type Liquid,
  type Template as Node,
  RenderError,
  type Token,
  toValueSync,
  type Value,
} from 'liquidjs';
import { MokvError } from '../../shared/errors.ts';

// LiquidJS has no render hooks, so these functions wrap its filters, operators and values. Wrapped expressions are
// evaluated synchronously.

/**
 * Intercepts a Liquid filter or operator. `run` calls the original implementation, by default with the same operands.
 */
type Wrapper = (
  run: (operands?: readonly unknown[]) => unknown,
  operands: readonly unknown[],
  context: Context,
) => unknown;

/**
 * Base class for values that need special handling in filters. Liquid unwraps a `Drop` with `valueOf`, so an instance
 * behaves like the plain value, but filters can still detect its class.
 */
export abstract class WrappedValue extends Drop {
  abstract override valueOf(): unknown;

  override toString(): string {
    return `${this.valueOf()}`;
  }

  toJSON(): unknown {
    return this.valueOf();
  }
}

/** Wraps the named filters. The wrapper's operands are the filter's input followed by its arguments. */
export function wrapFilters(liquid: Liquid, names: readonly string[], wrapper: Wrapper): void {
  for (const name of names) {
    const filter = liquid.filters[name];
    if (typeof filter !== 'function') continue;
    liquid.registerFilter(name, function (...given: unknown[]): unknown {
      const run = (operands: readonly unknown[] = given): unknown =>
        toValueSync(Reflect.apply(filter, this, operands));
      return wrapper(run, given, this.context);
    });
  }
}

export function wrapOperators(liquid: Liquid, names: readonly string[], wrapper: Wrapper): void {
  // Copy the operator table before modifying it, because all Liquid instances share the default table.
  const operators = { ...liquid.options.operators };
  for (const [name, operator] of Object.entries(operators)) {
    if (!names.includes(name)) continue;
    operators[name] = (...given: unknown[]): boolean => {
      const context = given.pop() as Context;
      const run = (operands: readonly unknown[] = given): unknown =>
        toValueSync(Reflect.apply(operator, undefined, [...operands, context]));
      return wrapper(run, given, context) === true;
    };
  }
  liquid.options.operators = operators;
}

/** Wraps the evaluation of one expression with its filters. */
export function wrapValue(
  value: Value,
  wrapper: (run: () => unknown, context: Context) => unknown,
): void {
  const original = value.value.bind(value);
  value.value = (context, lenient) => {
    try {
      return wrapper(() => toValueSync(original(context, lenient)), context);
    } catch (error) {
      // Liquid would give the line of `if` for an error in `elsif`.
      const token = value.initial.postfix[0];
      throw error instanceof MokvError && token ? new RenderError(error, { token } as Node) : error;
    }
  };
}

/** Evaluates a variable or literal. A missing variable is null. */
export function evaluate(token: Token | undefined, context: Context): unknown {
  return toValueSync(evalToken(token, context, true));
}

/** Recursively yields every node of a parsed Liquid template: tags, `{{ }}` expressions and literal text. */
export function* walk(nodes: readonly Node[]): Generator<Node, void, void> {
  for (const node of nodes) {
    yield node;
    if (node.children) yield* walk(toValueSync(node.children(false, true)));
  }
}
