import { MokvError } from '../errors.ts';
import { quoted } from '../text/quoted.ts';
import type { Guard } from './guard.ts';

/** Returns the path and the rule that a value fails, without any of its content, or undefined. Never throws. */
export type Validator = (value: Uint8Array) => string | undefined;

/** @throws INVALID_ARGUMENT if the schema or the format is invalid */
export function compileSchema({ schema }: Pick<Guard, 'schema' | 'format'>): Validator {
  if (schema !== 'false')
    throw new MokvError('INVALID_ARGUMENT', 'only the schema false is supported');
  return () => 'no value is allowed';
}

/** `problem` is the result of a `Validator`. */
export function schemaError(guard: string, key: string, problem: string): MokvError {
  const message = `the value of ${quoted(key)} does not match the schema of the guard ${quoted(guard)}: ${problem}`;
  return new MokvError('INVALID_ARGUMENT', message, {
    hint: "nothing was written; 'mokv guard list -j' shows the schema",
    metadata: { reason: 'schema' },
  });
}
