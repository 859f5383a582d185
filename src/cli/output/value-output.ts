import { isUtf8 } from 'node:buffer';
import { type Command, Option } from 'commander';
import type { Item } from '../../client/kv-api.ts';
import { formatContact } from '../../shared/quantity.ts';
import { escapeBytes, escapeLine } from '../../terminal/escape-control.ts';
import { plain, textOf } from '../../terminal/styled-text.ts';
import type { CommandContext, OutputStream } from '../command-context.ts';
import { type OutputOptions, write } from './output.ts';
import { addFormatFlag } from './output-options.ts';
import type { AlignedRows, ShellScreen } from './shown-output.ts';

export interface ValueOutputOptions extends OutputOptions {
  readonly base64?: boolean;
  readonly hex?: boolean;
}

/** Adds --raw, --base64 and --hex. */
export function addValueOutputOptions(command: Command): Command {
  command.optionsGroup('Output:');
  const raw = new Option('--raw', 'exact bytes even on a terminal').conflicts('json');
  addFormatFlag(command, raw, 'raw');
  const notWith = ['raw', 'json', 'output'];
  command.addOption(new Option('--base64', 'values as Base64').conflicts([...notWith, 'hex']));
  return command.addOption(new Option('--hex', 'values as hexadecimal').conflicts(notWith));
}

/** Undefined unless a person reads stdout in a shell, and has asked for no format. */
function screenOf(
  { show, columns = 80 }: OutputStream,
  { output, base64, hex, color }: ValueOutputOptions,
): ShellScreen | undefined {
  if (show === undefined || output !== undefined || base64 || hex) return undefined;
  if (color !== 'never') return { show, columns };
  return { show: (lines) => show(lines.map((line) => plain(textOf(line)))), columns };
}

/** Prints a value that stands alone. Only a shell loads the code that formats it. */
export async function printValue(
  value: Uint8Array,
  options: ValueOutputOptions,
  stdout: OutputStream,
): Promise<void> {
  const screen = screenOf(stdout, options);
  if (screen !== undefined) {
    const { showValue } = await import('./shown-output.ts');
    return showValue(screen, value);
  }
  const rendered = renderValue(value, options, stdout);
  await write(stdout, typeof rendered === 'string' ? `${rendered}\n` : rendered);
}

/** Undefined where fields stand between tabs. */
export async function alignedRows(
  options: ValueOutputOptions & { readonly null?: boolean },
  { stdout, signal }: CommandContext,
): Promise<AlignedRows | undefined> {
  const screen = screenOf(stdout, options);
  if (screen === undefined || options.null) return undefined;
  const shown = await import('./shown-output.ts');
  return new shown.AlignedRows(screen, signal);
}

/** Renders a value for stdout: as its exact bytes or, for a terminal, with escaped control characters. */
export function renderValue(
  value: Uint8Array,
  options: ValueOutputOptions,
  { isTTY }: OutputStream,
): string | Uint8Array {
  if (options.base64) return bufferOf(value).toString('base64');
  if (options.hex) return bufferOf(value).toString('hex');
  return isTTY && options.output !== 'raw' ? escapeBytes(value) : value;
}

/** Renders a key in the same way. */
export function renderKey(key: string, { output }: OutputOptions, { isTTY }: OutputStream): string {
  return isTTY && output !== 'raw' ? escapeLine(key) : key;
}

/** The JSON field of a value: `value`, or `value_b64` if it is not UTF-8. */
export function valueFields(value: Uint8Array): { value: string } | { value_b64: string } {
  return isUtf8(value)
    ? { value: bufferOf(value).toString('utf8') }
    : { value_b64: bufferOf(value).toString('base64') };
}

function bufferOf(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

export type ItemMeta = Omit<Item, 'key' | 'value'>;

/** The JSON fields for the metadata of a key. */
export function metaFields({
  modRevision,
  createRevision,
  version,
  expiresAtMs,
  remainingMs,
  leaseId,
}: ItemMeta): object {
  return {
    rev: modRevision,
    create_rev: createRevision,
    version,
    ...(expiresAtMs === undefined ? {} : { expires_at_ms: expiresAtMs }),
    ...(leaseId === 0 ? {} : { lease_id: `${leaseId}` }),
    ...(remainingMs === undefined ? {} : { ttl_ms: remainingMs }),
  };
}

/** Formats when a key expires: "never", "in 59.2s" or "with lease 12". */
export function expiryText({ remainingMs, leaseId }: ItemMeta): string {
  if (leaseId !== 0) return `with lease ${leaseId}`;
  return remainingMs === undefined ? 'never' : `in ${formatContact(remainingMs)}`;
}

/** The JSON fields of a key. One that is not UTF-8 has its bytes beside its text. */
export function keyFields({
  key,
  rawKey,
}: {
  readonly key: string;
  readonly rawKey?: Uint8Array | undefined;
}): object {
  return rawKey ? { key, key_b64: Buffer.from(rawKey).toString('base64') } : { key };
}
