import type { WireEvent } from './cluster-event.ts';

const causePatterns = [
  /^(?<actor>.+) at (?<origin>\S+)( asked for it|, without the node)$/,
  /^(?<actor>.+) (asked for it|did it by itself)$/,
];

/**
 * Infers an admin event's code and fields from its text. `admin-events` files written by 0.3 and earlier have no code
 * and few fields. Event text must not be parsed anywhere else.
 */
export function inferAdminFields({ text, cause = '', fields }: WireEvent): Record<string, string> {
  const known = { ...causePatterns.map((one) => one.exec(cause)?.groups).find(Boolean), ...fields };
  const call = known.outcome === 'OK' ? text : text.slice(0, text.lastIndexOf(': '));
  const pairs = Array.from(call.matchAll(/ (\w+)=(.*?)(?= \w+=|$)/gs), (pair) => pair.slice(1));
  return { ...Object.fromEntries(pairs), ...known, code: 'admin' };
}
