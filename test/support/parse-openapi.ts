import { parse } from 'yaml';

/** Parses an OpenAPI file and inlines shared parameters and responses. Schema references are left unresolved. */
export function parseOpenApi(text: string) {
  const { components } = parse(text);
  return parse(text, (_name, value) => {
    const { $ref = '' } = Object(value);
    const [, kind = '', name] = /^#\/components\/(parameters|responses)\/(\w+)$/.exec($ref) ?? [];
    return name === undefined ? value : components[kind][name];
  });
}
