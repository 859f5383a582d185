import type { mokv } from '../../api/gen/messages.js';
import { accessService } from '../../api/services.ts';
import { MokvError } from '../../shared/errors.ts';
import { literalPrefix } from '../../shared/keys/key-pattern.ts';
import type { KeyRange, MatchOptions } from '../kv-api.ts';
import { callKinds } from '../routing/call-kinds.ts';
import type { RoutedCalls } from '../routing/routed-calls.ts';

export type RestrictionReporter = (message: mokv.v1.RangeResponse) => Promise<void>;

/**
 * Returns a function to call with each response of a range read. It calls `onRestricted`, at most once, if the results
 * may omit keys that the caller is not allowed to read.
 */
export function restrictionReporter(
  calls: RoutedCalls,
  range: KeyRange,
  options: MatchOptions,
): RestrictionReporter | undefined {
  const { onRestricted } = options;
  if (onRestricted === undefined) return undefined;
  let isRestricted: boolean | undefined;
  return async ({ restricted }) => {
    if (isRestricted) return;
    isRestricted = restricted ?? isRestricted ?? (await inferRestriction(calls, range, options));
    if (isRestricted) onRestricted();
  };
}

/**
 * Infers from the caller's access rules whether a range read may have omitted keys that the caller cannot read. Servers
 * of 0.3 and earlier omit those keys silently. Without this check, a prefix rename against such a server could
 * mistake a partial listing for a complete one and lose keys.
 */
async function inferRestriction(
  calls: RoutedCalls,
  { prefix = '', start, end }: KeyRange,
  options: MatchOptions,
): Promise<boolean> {
  // A single-key read is never partial: it fails if permission is missing.
  if (end === `${start}\0`) return false;
  const literal = literalPrefix(options.match ?? '*', { ignoreCase: options.ignoreCase ?? false });
  try {
    const { rules } = await calls.unary(accessService.whoAmI, {}, callKinds.query, options);
    return !legacyRulesCover(rules, literal.startsWith(prefix) ? literal : prefix);
  } catch (error) {
    if (error instanceof MokvError && error.code === 'UNIMPLEMENTED') return false;
    throw error;
  }
}

const readRule = /^p, (?:"(?:[^"]|"")*"|[^,]*), "?(?<object>.*?)"?, consume(?<deny>, deny)?$/s;

export function legacyRulesCover(lines: readonly string[], prefix: string): boolean {
  const rules = lines
    .map((line) => readRule.exec(line)?.groups)
    .filter((rule) => rule !== undefined)
    .map(({ object = '', deny }) => ({ object: object.replaceAll('""', '"'), deny }));
  const covers = (object: string): boolean =>
    object.endsWith('*') && prefix.startsWith(object.slice(0, -1));
  return (
    rules.some(({ object }) => covers(object)) &&
    !rules.some(({ object, deny }) => deny && (covers(object) || object.startsWith(prefix)))
  );
}
