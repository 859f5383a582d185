import { type Scalar, visit } from 'yaml';
import { MokvError, messageOf } from '../../shared/errors.ts';
import { parseYamlDocument, type TextPlace } from '../../shared/yaml.ts';

/**
 * Parses YAML or JSON with every scalar as a string, so that 007 and true stay as they are. `what` names the document
 * in errors.
 */
export function parseYaml(text: string, what: string): unknown {
  const wrong = ({ line, col }: TextPlace, why: string) =>
    new MokvError('USAGE', `${what} is malformed at line ${line}, column ${col}: ${why}`);
  const options = { schema: 'failsafe', stringKeys: true };
  const { document, placeOf } = parseYamlDocument(text, options, wrong);
  visit(document, {
    Scalar: (role, scalar) => {
      const why = role === 'value' ? doubtAbout(scalar) : undefined;
      if (why !== undefined) throw wrong(placeOf(scalar.range?.[0]), why);
    },
  });
  try {
    return document.toJS();
  } catch (error) {
    // An alias names no anchor, or aliases make the document huge.
    throw malformedDocument(what, error);
  }
}

/** Says why the text of a scalar is not what its writer meant. */
function doubtAbout({ value, type, tag, comment }: Scalar): string | undefined {
  if (tag !== undefined && !/^tag:yaml.org,2002:(str|int|float|bool)$/.test(tag)) {
    const name = tag.replace('tag:yaml.org,2002:', '!!');
    return `the tag ${name} is not supported; put a text that begins with ! in quotes`;
  }
  if (type !== 'PLAIN' || tag !== undefined) return undefined;
  if (/^(~|null|Null|NULL)$/.test(String(value))) {
    return `${value} is no value; leave it out, or put it in quotes to mean the text`;
  }
  const isSwallowed = value === '' && /^[^\s#]/.test(comment ?? '');
  return isSwallowed ? 'a value that begins with # is a comment; put it in quotes' : undefined;
}

export function malformedDocument(what: string, cause: unknown): MokvError {
  return new MokvError('USAGE', `${what} is malformed: ${messageOf(cause)}`, {
    hint: cause instanceof MokvError ? cause.hint : undefined,
    cause,
  });
}
