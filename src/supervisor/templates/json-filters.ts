import { CaseTag, Drop, type Liquid, type Template as Node, toValue } from 'liquidjs';
import { MokvError } from '../../shared/errors.ts';
import { parseExactJson } from '../../shared/formats/json.ts';
import { WrappedValue } from './data-variable.ts';
import { wrapFilters, wrapValue } from './wrap-liquid.ts';

const integer = /^-?\d+$/;
const arithmetic = 'abs at_least at_most ceil divided_by floor minus modulo plus round times'.split(
  ' ',
);

/**
 * Registers the `parse_json` filter, which preserves numbers too precise for a double, and adapts other filters to
 * accept those numbers.
 */
export function registerJsonFilters(liquid: Liquid): void {
  liquid.registerFilter('parse_json', (text: unknown) => parseValue(`${text}`));
  // Convert to numbers first, because arithmetic filters ignore the exponent in a string.
  wrapFilters(liquid, arithmetic, (run, operands) =>
    run(operands.map((operand) => (operand instanceof ExactNumber ? Number(operand) : operand))),
  );
}

/**
 * Makes `{% case %}` compare an `ExactNumber` numerically. The tag calls `valueOf` on its operand, which would turn the
 * number into a string. Boxing the number makes that call return the `ExactNumber` itself.
 */
export function keepExactNumbersInCase(node: Node): void {
  if (!(node instanceof CaseTag)) return;
  wrapValue(node.value, (run) => {
    const value = run();
    return value instanceof ExactNumber ? new Boxed(value) : value;
  });
}

class Boxed extends Drop {
  readonly #value: unknown;

  constructor(value: unknown) {
    super();
    this.#value = value;
  }

  override valueOf(): unknown {
    return this.#value;
  }
}

/**
 * Parses JSON, using `ExactNumber` for numbers too precise for a double. Equal numbers must share one instance, because
 * the `uniq` and `group_by` filters compare by identity.
 */
function parseValue(text: string): unknown {
  const value = parseExactJson(text, (source) =>
    fitsDouble(source) ? undefined : new ExactNumber(source),
  );
  if (value === undefined) throw new MokvError('CONFIG', 'value is not valid JSON');
  return value;
}

/** Whether the number can be parsed as a double without losing precision. Formatting may change: 1.50 prints as 1.5. */
function fitsDouble(text: string): boolean {
  if (integer.test(text)) return Number.isSafeInteger(Number(text));
  return significantDigits(`${Number(text)}`) === significantDigits(text);
}

function significantDigits(text: string): string | undefined {
  return /[1-9](\d*[1-9])?/.exec(text.replace(/e.*|\./gi, ''))?.[0];
}

/**
 * A JSON number too precise for a double. It prints as its source text and compares numerically, through Liquid's
 * `Comparable` methods.
 */
class ExactNumber extends WrappedValue {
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

  equals(other: unknown): boolean {
    return this.#compare(other) === 0;
  }

  gt(other: unknown): boolean {
    return this.#compare(other) > 0;
  }

  geq(other: unknown): boolean {
    return this.#compare(other) >= 0;
  }

  lt(other: unknown): boolean {
    return this.#compare(other) < 0;
  }

  leq(other: unknown): boolean {
    return this.#compare(other) <= 0;
  }

  #compare(other: unknown): number {
    const value: unknown = toValue(other);
    if (value === this.#text) return 0;
    // Use exact BigInt arithmetic if both operands are integer strings. Otherwise compare as doubles, since Liquid has
    // already rounded the template's numeric literals to doubles.
    if (typeof value === 'string' && integer.test(value) && integer.test(this.#text))
      return Number(BigInt(this.#text) - BigInt(value));
    return Number(this.#text) - Number(value);
  }
}
