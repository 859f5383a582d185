import { MokvError } from '../../shared/errors.ts';
import { orFailure } from '../../shared/failures.ts';
import { encodingOf } from '../../shared/formats/text.ts';
import { formatKeyCount } from '../../shared/keys/key-samples.ts';
import type { FileContent } from './file-content.ts';

/** Bytes to examine for YAML syntax; enough to get past a license header. */
const headBytes = 8 * 1024;

/**
 * Reads a file named *.toml or *.properties, which may contain YAML. If it is valid in both formats, the
 * name decides, because Java's syntax keeps the quotes and the text after a # that YAML would drop.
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
  const hint =
    'use --format properties to keep quotes and # in values, or --format yaml to drop them';
  if (named instanceof MokvError) {
    if (yaml instanceof MokvError) throw named;
    const message = `the file is read as YAML, not as Java properties (${named.message})`;
    if (format === 'properties') yaml.risks.push({ check, message, hint });
    return yaml;
  }
  const keys = yaml instanceof MokvError ? [] : differingKeys(named, yaml);
  const message = `the file is read as Java properties, but as YAML it differs in ${formatKeyCount(keys)}`;
  if (keys.length > 0) named.risks.push({ check, message, hint });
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

/** Ignores nulls, which are not valid values in YAML input. */
function differingKeys(named: FileContent, yaml: FileContent): string[] {
  return [...new Set([...named.values.keys(), ...yaml.values.keys()])].filter((key) => {
    const [one, other] = [named.values.get(key), yaml.values.get(key)];
    return one && other ? Buffer.compare(one, other) !== 0 : !yaml.skipped.has(key);
  });
}
