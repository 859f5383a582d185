import type { Liquid } from 'liquidjs';
import { MokvError } from '../../shared/errors.ts';
import { isJson, parseExactJson, significantDigits } from '../../shared/formats/json.ts';
import { WrappedValue } from './wrap-liquid.ts';

const integer = /^-?\d+$/;

/** Registers the `parse_json` filter, which preserves numbers too precise for a double. */
export function registerJsonFilters(liquid: Liquid): void {
  liquid.registerFilter('parse_json', (text: unknown) => parseValue(`${text}`));
}

/**
 * Parses JSON, using `ExactNumber` for numbers too precise for a double. Equal numbers must share one instance, because
 * the `uniq` and `group_by` filters compare by identity.
 */
function parseValue(text: string): unknown {
  const value = parseExactJson(text, (source) =>
    fitsDouble(source) ? undefined : new ExactNumber(source),
  );
  if (value !== undefined) return value;
  throw new MokvError(
    'CONFIG',
    `value is ${isJson(text) ? 'nested too deeply' : 'not valid JSON'}`,
  );
}

/** Whether the number can be parsed as a double without losing precision. Formatting may change: 1.50 prints as 1.5. */
function fitsDouble(text: string): boolean {
  if (integer.test(text)) return Number.isSafeInteger(Number(text));
  return significantDigits(`${Number(text)}`) === significantDigits(text);
}

/** A number that a double would spell differently. It prints as its source text. */
export class ExactNumber extends WrappedValue {
  readonly #text: string;

  constructor(text: string) {
    super();
    this.#text = text;
  }

  override valueOf(): string {
    return this.#text;
  }

  override toJSON(): unknown {
    return JSON.rawJSON(this.#text);
  }

  [Symbol.toPrimitive](hint: string): string | number | bigint {
    if (hint !== 'number') return this.#text;
    return integer.test(this.#text) ? BigInt(this.#text) : Number(this.#text);
  }
}
