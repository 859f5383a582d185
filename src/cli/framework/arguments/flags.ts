import { Argument, InvalidArgumentError, Option } from 'commander';
import { durationToMs } from '../../../shared/text/quantity.ts';

/**
 * Parses a flag or argument value. Throws InvalidArgumentError, which commander prefixes with the flag or argument
 * name.
 */
type Parser<Value = unknown> = (text: string) => Value;

/**
 * A commander option with its usage string and value type as type parameters, so that `OptionsOf` can infer the parsed
 * options.
 */
export interface Flag<Usage extends string, Value> extends Option {
  flags: Usage;
  default(value: Value, description?: string): this & { defaultValue: Value };
  choices<Choice extends string>(values: readonly Choice[]): this & { argChoices: Choice[] };
  makeOptionMandatory(): this & { mandatory: true };
  /**
   * Commander's `argParser` and `preset` are disabled, because they would change the parsed value without updating its
   * static type.
   */
  argParser: never;
  preset: never;
}

/**
 * The parsed values of a flag or a list of flags. A flag that the user may omit is typed `T | undefined` instead of as
 * an optional property, so that reading a flag that the command does not declare is a compile error. Use `Partial` to
 * opt out.
 */
export type OptionsOf<Flags> = {
  readonly [One in FlagOption<Flags> as NameOf<One['flags']>]: ValueOf<One> | OmittedValue<One>;
};

type FlagOption<Flags> = Extract<Flags extends readonly (infer One)[] ? One : Flags, Option>;

/** `-l, --max-lag <n>` becomes `maxLag`, and `--no-input` becomes `input`. */
type NameOf<Usage> = Usage extends `${string}--${infer Long} ${string}`
  ? CamelCase<Long>
  : Usage extends `${string}--${infer Long}`
    ? CamelCase<Long extends `no-${infer Name}` ? Name : Long>
    : never;

type CamelCase<Name> = Name extends `${infer First}-${infer Rest}`
  ? `${First}${Capitalize<CamelCase<Rest>>}`
  : Name & string;

type ValueOf<One extends Option> =
  | (One extends { argChoices: string[] } ? ChoiceOf<One> : Parameters<One['default']>[0])
  | (One['flags'] extends `${string}]` ? true : never);

type ChoiceOf<One extends Option> = One['flags'] extends `${string}...${string}`
  ? NonNullable<One['argChoices']>[number][]
  : NonNullable<One['argChoices']>[number];

type OmittedValue<One> = One extends AlwaysSet ? never : undefined;
type AlwaysSet =
  { defaultValue: unknown } | { mandatory: true } | { flags: `${string}--no-${string}` };

type UnparsedValue<Usage> = Usage extends `${string}...${string}`
  ? string[]
  : Usage extends `${string}${'>' | ']'}`
    ? string
    : boolean;

export function flag<Usage extends string>(
  usage: Usage,
  description: string,
): Flag<Usage, UnparsedValue<Usage>>;
export function flag<Usage extends string, Value>(
  usage: Usage,
  description: string,
  parse: Parser<Value>,
): Flag<Usage, Value>;
export function flag(usage: string, description: string, parse?: Parser): Option {
  const option = new Option(usage, description);
  return parse ? option.argParser(parse) : option;
}

/** Returns a flag's placeholder, such as `file` in `--cacert <file>`, or an empty string for a boolean flag. */
export function placeholderOf({ flags }: Option): string {
  return /[<[](?<name>[^>\].]+)/.exec(flags)?.groups?.name ?? '';
}

/** Collects the values of a repeatable flag into a list. */
export function repeatable(text: string, earlier: readonly string[] = []): string[] {
  return [...earlier, text];
}

export function argument(name: string, description: string, parse?: Parser): Argument {
  const declared = new Argument(name, description);
  return parse ? declared.argParser(parse) : declared;
}

const dayMs = 86_400_000;

/** Parses `500ms`, `5s`, `1.5m` or `1h30m` to milliseconds: more than 0 and at most one day. */
export function parseDuration(text: string): number {
  const durationMs = durationToMs(text);
  if (durationMs > 0 && durationMs <= dayMs) return durationMs;
  throw new InvalidArgumentError('Expected a duration such as 500ms, 5s or 1m, up to 24h.');
}

export function parseDurationOrZero(text: string): number {
  return durationToMs(text) === 0 || text === '0' ? 0 : parseDuration(text);
}

/** Parses a TTL to whole milliseconds. Unlike other durations, a TTL may be up to ten years. */
export function parseTtl(text: string): number {
  const ttlMs = durationToMs(text);
  if (ttlMs >= 1 && ttlMs <= 3650 * dayMs) return Math.round(ttlMs);
  throw new InvalidArgumentError('Expected a duration such as 30s, 10m, 1h or 30d.');
}

/** Parses a count or a revision. */
export function parseWholeNumber(text: string): number {
  if (/^[1-9]\d{0,14}$/.test(text)) return Number(text);
  throw new InvalidArgumentError('Expected a positive integer.');
}

export function numberUpTo(max: number): Parser<number> {
  return (text) => {
    if (/^[1-9]\d{0,8}$/.test(text) && Number(text) <= max) return Number(text);
    throw new InvalidArgumentError(`Expected an integer from 1 to ${max}.`);
  };
}

/** Creates a duration flag that parses to milliseconds. The help shows the default with its unit, such as `5s`. */
export function durationOption<Name extends string>(
  name: Name,
  description: string,
  defaultText: string,
): Flag<`${Name} <duration>`, number> & { defaultValue: number } {
  return flag(`${name} <duration>`, description, parseDuration).default(
    parseDuration(defaultText),
    defaultText,
  );
}
