import type { Item } from '../../../client/kv-api.ts';
import { bufferOf } from '../../../shared/keys/byte-string.ts';
import { formatShortDuration } from '../../../shared/text/quantity.ts';
import { escapeBytes } from '../../../terminal/escape-control.ts';
import { plain, textOf } from '../../../terminal/styled-text.ts';
import type { OutputOptions, OutputStream } from '../command-context.ts';
import type { ShellScreen } from './interactive-output.ts';
import { writeRaw } from './output.ts';

export interface ValueOutputOptions extends OutputOptions {
  readonly base64?: boolean | undefined;
  readonly hex?: boolean | undefined;
}

/**
 * Returns the screen to pretty-print values on, or undefined if the session is not interactive or the user requested a
 * specific format.
 */
export function screenOf(
  { show, columns = 80 }: Pick<OutputStream, 'show' | 'columns'>,
  { output, base64, hex, color }: ValueOutputOptions,
): ShellScreen | undefined {
  if (show === undefined || output !== undefined || base64 || hex) return undefined;
  if (color !== 'never') return { show, columns };
  return { show: (lines) => show(lines.map((line) => plain(textOf(line)))), columns };
}

/** Prints a single value. The pretty-printer is loaded only in interactive sessions. */
export async function printValue(
  value: Uint8Array,
  options: ValueOutputOptions,
  stdout: OutputStream,
): Promise<void> {
  const screen = screenOf(stdout, options);
  if (screen !== undefined) {
    const { showValue } = await import('./interactive-output.ts');
    return showValue(screen, value);
  }
  const rendered = renderValue(value, options, stdout);
  await writeRaw(stdout, typeof rendered === 'string' ? `${rendered}\n` : rendered);
}

/** Renders a value for stdout: as its exact bytes or, for a terminal, with escaped control characters. */
export function renderValue(
  value: Uint8Array,
  options: ValueOutputOptions,
  { isTTY }: Pick<OutputStream, 'isTTY'>,
): string | Uint8Array {
  if (options.base64) return bufferOf(value).toString('base64');
  if (options.hex) return bufferOf(value).toString('hex');
  return isTTY && options.output !== 'raw' ? escapeBytes(value) : value;
}

/** Builds an output line from `head` followed by the value. */
export function valueLine(head: string, value: string | Uint8Array, end = '\n'): Buffer {
  if (typeof value === 'string') return Buffer.from(head + value + end);
  return Buffer.concat([Buffer.from(head), value, Buffer.from(end)]);
}

export type ItemMeta = Omit<Item, 'key' | 'value'>;

/** Formats when a key expires: "never", "in 59.2s" or "with lease 12". */
export function expiryText({ remainingMs, leaseId }: ItemMeta): string {
  if (leaseId !== 0) return `with lease ${leaseId}`;
  return remainingMs === undefined ? 'never' : `in ${formatShortDuration(remainingMs)}`;
}

export interface StoredKey {
  readonly key: string;
  /** The bytes of a key that is not UTF-8. */
  readonly rawKey?: Uint8Array | undefined;
}
