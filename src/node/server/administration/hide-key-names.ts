/**
 * Removes key names from what users with the `observe` permission see. Administrators see everything, because they can
 * grant themselves access to any key.
 */
import type { WireEvent } from '../../../shared/events/cluster-event.ts';
import { decodeEvent, encodeEvent } from '../../../shared/events/event-codec.ts';
import { tryParseJson } from '../../../shared/formats/json.ts';
import { byteStringOfText } from '../../../shared/keys/byte-string.ts';
import { escapeJson } from '../../../shared/text/quoted.ts';
import { rangeOfPrefix } from '../../kv/key-range.ts';
import type { Policy } from '../access/policy.ts';

const hidden = '(hidden)';

/** The fields of an admin action that hold a key or prefix. */
const keyFields = ['prefix', 'start', 'end', 'guard'];
const prefixSettings = ['audit-reads', 'audit-writes'];

export function maySeePrefix(prefix: string, policy: Policy, user: string): boolean {
  return (
    policy.allowsCluster(user, 'admin') ||
    policy.allowsAnyInRange(user, 'consume', rangeOfPrefix(byteStringOfText(prefix)))
  );
}

/** Hides the `prefix` labels in Prometheus text. They are numbered, because each series needs labels of its own. */
export function hideKeysInMetrics(text: string, policy: Policy, user: string): string {
  const numbers = new Map<string, number>();
  return text.replace(/(?<=\{prefix=")(?:[^"\\]|\\.)*/g, (label) => {
    const prefix = label.replace(/\\(.)/g, (_, escaped) => (escaped === 'n' ? '\n' : escaped));
    if (maySeePrefix(prefix, policy, user)) return label;
    return `${hidden} ${numbers.getOrInsert(label, numbers.size + 1)}`;
  });
}

/** Hides each key or prefix in an event, unless the user can read a key that starts with it. */
export function hideKeysInEvent(wire: WireEvent, policy: Policy, user: string): WireEvent {
  if (wire.type !== 'admin' || policy.allowsCluster(user, 'admin')) return wire;
  const event = decodeEvent(wire);
  if (event?.code !== 'admin') return wire;
  const secret = keyFields.filter((field) => {
    // The range of a single key ends at the key plus a NUL byte.
    const name = event.object[field]?.replace(/\0$/, '');
    return name && !maySeePrefix(name, policy, user);
  });
  if (secret.length === 0) return wire;
  const replaced = Object.fromEntries(secret.map((field) => [field, hidden]));
  return encodeEvent({ ...event, object: { ...event.object, ...replaced } });
}

/** Hides the quoted parts of a policy file error or warning. The file, line number and cause remain. */
export function hideRules(message: string): string {
  return message.replace(/"(?:[^"\\]|\\.)*"/g, (text) =>
    /^"([pg*]|cluster)"$/.test(text) ? text : hidden,
  );
}

export function hideKeysInSettings(
  settings: Readonly<Record<string, string>>,
): Record<string, string> {
  const secret = prefixSettings.filter((name) => settings[name] && settings[name] !== '*');
  return { ...settings, ...Object.fromEntries(secret.map((name) => [name, hidden])) };
}

/** Drops debug lines, which name the key of each call, and hides policy rules and audited prefixes in the others. */
export function hideKeysInLog(lines: readonly string[], policyFile: string | undefined): string[] {
  const hide = (field: string, value: unknown): unknown => {
    if (prefixSettings.includes(field)) return { value: [hidden] };
    const quotesPolicy = policyFile && typeof value === 'string' && value.includes(policyFile);
    return quotesPolicy ? hideRules(value) : value;
  };
  return lines
    .filter((line) => !line.startsWith('{"level":"debug"'))
    .map((line) => escapeJson(JSON.stringify(tryParseJson(line), hide) ?? line));
}
