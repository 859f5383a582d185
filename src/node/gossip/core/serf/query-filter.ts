import { RE2JS, RE2JSException } from 're2js';
import type { QueryFilter } from '../messages.ts';
import type { GossipState } from '../state.ts';

const limits = {
  /** Maximum length of a tag filter's regular expression: half of the 1024-byte limit for an entire query. */
  expressionLengthMax: 512,
  /**
   * Maximum number of `{n,m}` repetitions in an expression. Each can make the compiled expression 1000 times larger.
   */
  countedRepetitionsMax: 4,
} as const;

/** Whether this node matches all of a query's filters (serf-wire §6.6). */
export function matchesFilters(state: GossipState, filters: readonly QueryFilter[]): boolean {
  return filters.every((filter) => matches(state, filter));
}

function matches({ name, members }: GossipState, filter: QueryFilter): boolean {
  switch (filter.type) {
    case 'nodes':
      return filter.names.includes(name);
    case 'tag':
      return hasMatch(filter.expression, members.get(name)?.tags.get(filter.tag) ?? '');
    case 'unknown':
      return false;
  }
}

/**
 * Whether the expression matches anywhere in the text, with Go's regexp semantics. Uses linear-time RE2 because the
 * expression is untrusted and a JavaScript RegExp could block this node for seconds. An invalid
 * expression matches nothing.
 */
export function hasMatch(expression: string, text: string): boolean {
  const countedRepetitions = expression.split('{').length - 1;
  if (expression.length > limits.expressionLengthMax) return false;
  if (countedRepetitions > limits.countedRepetitionsMax) return false;
  try {
    return RE2JS.compile(expression).matcher(text).find();
  } catch (error) {
    if (error instanceof RE2JSException) return false;
    throw error;
  }
}
