import { type Document, isCollection, isMap, isScalar, isSeq } from 'yaml';
import { MokvError } from '../errors.ts';
import type { TextPosition } from './text.ts';
import { checkAliases, parseYamlStream } from './yaml.ts';

/**
 * Returns the syntax error if an edit turns a YAML document into invalid YAML. Prose, .properties and mail headers can
 * parse as a flat map, so a value must also be nested unless its key is named like a YAML file.
 */
export function findYamlDefect(
  before: string,
  after: string,
  isNamedYaml: boolean,
): string | undefined {
  const old = parse(before);
  if (old instanceof MokvError || !(isNamedYaml || old.some(isNested))) return undefined;
  const edited = parse(after);
  return edited instanceof MokvError ? edited.message : undefined;
}

/** A single heading above a bulleted list is as likely to be prose. */
function isNested({ contents }: Document): boolean {
  if (!isMap(contents) || contents.flow) return false;
  const values = contents.items.map(({ value }) => value);
  const [only] = values;
  if (values.length === 1 && isSeq(only)) return !only.items.every(isScalar);
  return values.some(isCollection);
}

function parse(text: string): readonly Document[] | MokvError {
  const createError = ({ line, col }: TextPosition, what: string) =>
    new MokvError('USAGE', `line ${line}, column ${col}: ${what}`);
  try {
    return parseYamlStream(text, {}, createError).map((parsed) => {
      checkAliases(parsed, createError);
      return parsed.document;
    });
  } catch (error) {
    if (error instanceof MokvError) return error;
    throw error;
  }
}
