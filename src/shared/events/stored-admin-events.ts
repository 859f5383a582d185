import { catalog, placeholder, type WireEvent } from './cluster-event.ts';

const patterns = Object.entries(catalog).map(([code, [type, template]]) => {
  const source = template.replace(/[().]/g, '\\$&').replace(placeholder, '(?<$1>.*?)');
  return { code, type, pattern: new RegExp(`^${source}$`, 's') };
});

const causePatterns = [
  /^(?<handover_from>\S+) hands leadership over$/,
  /^(?<actor>.+) at (?<origin>\S+)( asked for it|, without the node)$/,
  /^(?<actor>.+) (asked for it|did it by itself)$/,
];

/**
 * Infers an event's code and fields from its text, because nodes of 0.3 and earlier send no code and few fields. Event
 * text must not be parsed anywhere else. Returns all matching interpretations in catalog order.
 */
export function inferFields({
  type,
  text,
  cause = '',
  fields,
}: WireEvent): Record<string, string>[] {
  const causes = type === 'step-down' ? [] : causePatterns.map((one) => one.exec(cause)?.groups);
  const known = { ...causes.find(Boolean), ...fields };
  if (type === 'admin') {
    const call = known.outcome === 'OK' ? text : text.slice(0, text.lastIndexOf(': '));
    const pairs = Array.from(call.matchAll(/ (\w+)=(.*?)(?= \w+=|$)/gs), (pair) => pair.slice(1));
    return [{ ...Object.fromEntries(pairs), ...known, code: 'admin' }];
  }
  const isDeposed = type === 'step-down' && /higher term$| leads$/.test(cause);
  return patterns.flatMap((one) => {
    const match = one.type === type && one.pattern.exec(text);
    return match ? { ...match.groups, ...known, code: isDeposed ? 'deposed' : one.code } : [];
  });
}
