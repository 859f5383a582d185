import { Schema } from 'yaml';
import { jsonText } from '../text/quoted.ts';

/**
 * Patterns for unquoted scalars that YAML parses as something other than a string. They include YAML 1.1, used by Helm
 * and Spring, in which `no` is a boolean and `2026-01-01` is a date.
 */
const typePatterns = ['core', 'yaml-1.1'].flatMap((schema) =>
  new Schema({ schema }).tags.flatMap((tag) => ('test' in tag && tag.test ? [tag] : [])),
);

/** Returns the non-string tags that a YAML parser may infer for the unquoted text. */
export function implicitTypes(text: string): string[] {
  return typePatterns.flatMap(({ tag, test }) => (test?.test(text) ? [tag] : []));
}

export function formatString(text: string): string {
  const isPlain =
    /^[\p{L}_/][\p{L}\w./@: -]*$/u.test(text) &&
    !/: |[: ]$|^\/\/|^(y|n|yes|no|on|off|true|false|null)$/i.test(text);
  return isPlain ? text : quoteString(text);
}

export function quoteString(text: string): string {
  return jsonText(text).replaceAll(
    /[\ufeff\ufffe\uffff]/g,
    (one) => `\\u${one.charCodeAt(0).toString(16)}`,
  );
}
