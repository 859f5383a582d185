import { RE2JS, RE2JSException } from 're2js';
import type { QueryFilter } from '../messages.ts';
import type { GossipState } from '../state.ts';

const limits = {
  /** A whole query has 1024 bytes. */
  expressionLengthMax: 512,
  /** Each of them can make the compiled expression 1000 times as long. */
  countedRepetitionsMax: 4,
} as const;

/** Whether a query is meant for this node, which all of its filters must match (serf-wire §6.6). */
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
 * Whether the expression matches somewhere in the text, as Go's regexp does. It comes from the network: RE2 takes time
 * linear in the text, where JavaScript's RegExp could block this node for seconds (serf-wire §7.18). An invalid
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
