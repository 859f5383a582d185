import { MokvError } from '../../shared/errors.ts';
import { orFailure } from '../../shared/failures.ts';
import { encodingOf } from '../../shared/formats/text.ts';
import { formatKeyCount } from '../../shared/keys/key-samples.ts';
import type { Risk, SafetyCheck } from '../../shared/safety-checks.ts';
import type { FileContent } from './file-content.ts';

/** Bytes to examine for YAML syntax; enough to get past a license header. */
const headBytes = 8 * 1024;

/**
 * Reads a file named *.toml or *.properties, which may contain YAML. A .properties file that is valid in both
 * formats can be ambiguous, because Java's syntax keeps the quotes and the text after a # that YAML would drop.
 */
export async function readNamedOrYaml(
  format: 'toml' | 'properties',
  bytes: Buffer,
  read: (format?: 'toml' | 'properties') => Promise<FileContent>,
): Promise<FileContent> {
  if (format === 'properties' && isStructured(bytes)) return read();
  const named = await orFailure(read(format));
  if (format === 'toml' && !(named instanceof MokvError)) return named;
  const yaml = await orFailure(read());
  const check = 'ambiguous-value';
  if (named instanceof MokvError) {
    if (yaml instanceof MokvError) throw named;
    const message = `the file is valid as YAML, but not as Java properties (${named.message})`;
    const hint = 'to read it as YAML, add --format yaml';
    if (format === 'properties') yaml.risks.push({ check, message, hint });
    return yaml;
  }
  // YAML also accepts `title=Note: hello`, as the key `title=Note`.
  if (!/^[^\s:#!]+=/m.test(bytes.toString('latin1', 0, headBytes)))
    named.risks.push(...compareReadings(check, [format, named], ['yaml', yaml]));
  return named;
}

/** Detects JSON and nested YAML. Almost any text is valid .properties syntax, so parsing cannot tell. */
function isStructured(bytes: Buffer): boolean {
  const lines = new TextDecoder(encodingOf(bytes))
    .decode(bytes.subarray(0, headBytes))
    .replaceAll('\r\n', '\n')
    .replaceAll(/^\s*#.*\n/gm, '')
    .trimStart();
  if (/^(\{|\[\s*\{|---\s)/.test(lines)) return true;
  return /^[^\s!=]+:[ \t]*\n\s*?([ \t][^\s=]+:\s|- )/m.test(lines) && !/^[^\s:]+ ?=/m.test(lines);
}

/** Checks whether a file that is also valid in another format has different keys or values in it, apart from nulls. */
export function compareReadings(
  check: SafetyCheck,
  [format, content]: readonly [string, FileContent],
  [otherFormat, other]: readonly [string, FileContent | MokvError],
): Risk[] {
  if (other instanceof MokvError) return [];
  const keys = [...new Set([...content.values.keys(), ...other.values.keys()])].filter((key) => {
    const [a, b] = [content.values.get(key), other.values.get(key)];
    return a && b ? Buffer.compare(a, b) !== 0 : !other.skipped.has(key);
  });
  if (keys.length === 0) return [];
  const message = `the input is valid as ${format} and as ${otherFormat}, but the readings differ in ${formatKeyCount(keys)}`;
  return [{ check, message, hint: `add --format ${format} or --format ${otherFormat}` }];
}
