import { isUtf8 } from 'node:buffer';
import { CORE_SCHEMA, loadAll, mergeTag, YAMLException } from 'js-yaml';
import { MokvError } from '../errors.ts';
import { parseJson, withoutJsonComments } from '../formats/json.ts';
import { JsonScanner } from '../formats/json-scanner.ts';
import { positionAt } from '../formats/text.ts';
import { bufferOf } from '../keys/byte-string.ts';
import { schemaLimits, ValueProblem, Work } from './schema-work.ts';

const { schemaBytesMax, valueBytesMax, depthMax, aliasesMax } = schemaLimits;

export function decodeValue(value: Uint8Array): string {
  if (value.length > valueBytesMax)
    throw new ValueProblem(`a value with a schema is limited to ${valueBytesMax} bytes`);
  if (!isUtf8(value)) throw new ValueProblem('not valid UTF-8');
  return bufferOf(value).toString();
}

function placeOf(text: string, offset: number): string {
  const { line, col } = positionAt(text, offset);
  return `at line ${line}, column ${col}`;
}

/** Says where text that JSON.parse rejects is invalid. */
export function describeJsonSyntax(text: string): string {
  if (text.startsWith('\uFEFF')) return 'not valid JSON: it starts with a byte order mark';
  let offset = text.length;
  try {
    parseJson(text);
  } catch (error) {
    offset = Number(/at position (\d+)/.exec(`${error}`)?.[1] ?? offset);
  }
  return `not valid JSON ${placeOf(text, offset)}`;
}

/** Parsers disagree on which duplicate counts, so a consumer could read one that was not validated. */
export function rejectDuplicateNames(json: string): void {
  const open: Set<string>[] = [];
  let last = '';
  for (const scanner = new JsonScanner(json, /["{}:]/g); scanner.next();) {
    if (scanner.mark === '{') open.push(new Set());
    else if (scanner.mark === '}') open.pop();
    else if (scanner.mark === '"') last = scanner.token;
    else {
      const name: string = last.includes('\\') ? JSON.parse(last) : last.slice(1, -1);
      if (open.at(-1)?.has(name))
        throw new ValueProblem(`duplicate property ${placeOf(json, scanner.start)}`);
      open.at(-1)?.add(name);
    }
  }
}

const yamlOptions = {
  schema: CORE_SCHEMA.withTags(mergeTag),
  maxDepth: depthMax,
  maxAliases: aliasesMax,
  maxTotalMergeKeys: aliasesMax,
};

/** Uses js-yaml, which is 15 to 50 times as fast as the library that reads files. */
export function readYaml(text: string, syntax = 'YAML'): unknown {
  try {
    const [document = null, ...others] = loadAll(text, yamlOptions);
    if (others.length > 0) throw new ValueProblem('more than one YAML document');
    return document;
  } catch (error) {
    if (!(error instanceof YAMLException)) throw error;
    // The other reasons may quote the value.
    const reason = /duplicated mapping key|max(Depth|Aliases|TotalMergeKeys) \(\d+\)/.exec(
      error.reason,
    );
    const what = reason?.[1] === 'Depth' ? `more than ${depthMax} levels of nesting` : reason?.[0];
    const place = placeOf(text, error.mark?.position ?? 0);
    // biome-ignore lint/style/useErrorCause: the parser's error quotes the value.
    throw new ValueProblem(`not valid ${syntax} ${place}${what ? `: ${what}` : ''}`);
  }
}

/** Reads a schema in JSON or YAML. */
export function parseSchemaFile(text: string): unknown {
  // Indentation and comments are not sent, so a file may be larger than the schema.
  if (text.length > 4 * schemaBytesMax)
    throw new MokvError('USAGE', `invalid schema: it exceeds the limit of ${schemaBytesMax} bytes`);
  try {
    const schema = readYaml(withoutJsonComments(text), 'JSON or YAML');
    // Sending the schema as JSON would expand its aliases without a limit, and turn .inf into null.
    new Work().copy(schema);
    return schema;
  } catch (error) {
    if (!(error instanceof ValueProblem)) throw error;
    throw new MokvError('USAGE', `invalid schema: ${error.message}`, { cause: error });
  }
}
