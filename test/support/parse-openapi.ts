import { parse } from 'yaml';

/** Parses an OpenAPI file, and inlines its shared parameters and responses. References to schemas stay. */
export function parseOpenApi(text: string) {
  const { components } = parse(text);
  return parse(text, (_name, value) => {
    const { $ref = '' } = Object(value);
    const [, kind = '', name] = /^#\/components\/(parameters|responses)\/(\w+)$/.exec($ref) ?? [];
    return name === undefined ? value : components[kind][name];
  });
}
