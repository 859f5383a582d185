import { MokvError } from '../errors.ts';
import { tryParseJson } from './json.ts';

const quotedName = String.raw`"(?:[^"\\]|\\.)*"`;
const bareName = String.raw`[^\s.[\]"'=]+`;
const step = new RegExp(
  String.raw`(?:^|\.)(${bareName}|${quotedName})|\.?\[(\d+|${quotedName})\]`,
  'gy',
);

/** Splits a path in jq's syntax into names and list indexes. */
export function parseFieldPath(text: string): string[] {
  const steps = [...text.matchAll(step)];
  const names = steps
    .map(([, dotted, bracketed = '']) => dotted ?? bracketed)
    .map((name) => (name.startsWith('"') ? tryParseJson(name) : name));
  const isWhole = text !== '' && steps.map(([all]) => all).join('') === text;
  if (isWhole && names.every((name) => typeof name === 'string')) return names;
  // The text is not repeated, because it may be NAME=VALUE.
  throw new MokvError('USAGE', 'invalid path for --field', {
    hint: `use a path such as db.pool, hosts[0] or 'labels."a.b"', and pass a value as a separate argument`,
  });
}

export function formatFieldPath(names: readonly string[]): string {
  const isBare = new RegExp(`^${bareName}$`);
  return names.map((name) => (isBare.test(name) ? name : JSON.stringify(name))).join('.');
}
