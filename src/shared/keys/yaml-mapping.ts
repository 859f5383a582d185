import type { ValueType } from './value-type.ts';

/** Splits a key at its slashes, except within a Kubernetes label or annotation such as `app.kubernetes.io/name`. */
export function toYamlPath(name: string): string[] {
  const segments = name.split('/');
  const domain = segments.at(-2) ?? '';
  const isLabel =
    /(^|\.)(kubernetes|k8s)\.io$/.test(domain) ||
    (/^[a-z\d.-]+\.[a-z]+$/.test(domain) &&
      /(labels|annotations|selector)$/i.test(segments.at(-3) ?? ''));
  if (!isLabel || !/^[A-Za-z]/.test(segments.at(-1) ?? '')) return segments;
  return [...segments.slice(0, -2), segments.slice(-2).join('/')];
}

/** Returns the type to record for a scalar of a file, or undefined if both guesses below are right. */
export function scalarType(text: string, isLiteral: boolean): ValueType | undefined {
  if (isLiteral) return isExportedBare(text) ? undefined : 'literal';
  return isExportedTyped(text) ? 'string' : undefined;
}

/** Returns what a value means in a template. A number that a parser would rewrite, such as 1.10, stays a string. */
export function parseScalar(text: string, type?: ValueType): string | number | boolean | null {
  if (type === undefined) return isExportedTyped(text) ? JSON.parse(text) : text;
  if (type !== 'literal') return text;
  if (/^(true|True|TRUE|false|False|FALSE|)$/.test(text))
    return JSON.parse(text.toLowerCase() || 'null');
  const number = Number(text);
  return `${number}` === text && Math.abs(number) <= Number.MAX_SAFE_INTEGER ? number : text;
}

/**
 * Whether `export -o yaml` prints the text without quotes by default. A decimal is quoted because it may be a version:
 * a program that reads `3.7` as a number also takes `3.10` for 3.1.
 */
export function isExportedBare(text: string): boolean {
  return /^(true|false|0|-?[1-9]\d{0,14})$/.test(text);
}

/**
 * Whether the text can be represented as a boolean or number. It must round-trip through YAML parsers unchanged,
 * which `010`, `1.10` and `no` do not.
 */
export function isExportedTyped(text: string): boolean {
  if (text === 'true' || text === 'false') return true;
  // Exclude numbers as small as 0.00001, which Python and Go would print back with an exponent.
  if (!/^-?(?!0\.0000)\d+(\.\d+)?$/.test(text)) return false;
  return String(Number(text)) === text && Math.abs(Number(text)) <= Number.MAX_SAFE_INTEGER;
}
