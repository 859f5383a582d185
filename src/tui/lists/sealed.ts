import { mask, Secrets } from '../../shared/guards/secrets.ts';
import { bufferOf } from '../../shared/keys/byte-string.ts';
import type { Line } from '../../terminal/styled-text.ts';
import type { Charset } from '../../terminal/terminal-text.ts';
import { changedPart, createPreview, type ValuePreview } from '../../terminal/value-preview.ts';

// The state holds values and diffs only in sealed form, so a pane cannot show one without masking it. Masking happens
// at render time, so that new guards also apply to data that is frozen or cannot be reloaded.

/** See `maskingOf`. */
export interface Masking {
  readonly secrets: Secrets;
  readonly charset: Charset;
}

export type Sealed<Shown> = (masking: Masking) => Shown;

export interface ShownValue extends ValuePreview {
  readonly isMasked: boolean;
}

export interface SealedValue {
  readonly sizeBytes: number;
  readonly show: Sealed<ShownValue>;
}

/** Masks only what is a secret under any key, such as the password in a URL. */
const byContent = new Secrets(() => false);

/** Keeps the first `bytesMax` bytes of a value, which may already be only the start of `valueBytes`. */
export function sealValue(
  item: {
    readonly key: string;
    readonly value: Uint8Array;
    readonly valueBytes?: number | undefined;
  },
  bytesMax: number,
): SealedValue {
  const { key, value, valueBytes: sizeBytes = value.length } = item;
  return sealPreview(key, { ...createPreview(value, bytesMax), sizeBytes });
}

/** Keeps two versions from where they differ. That can be inside a password, so the whole values are masked first. */
export function sealChange(
  key: string,
  versions: readonly [before: Uint8Array | undefined, after: Uint8Array | undefined],
  bytesMax: number,
): readonly (SealedValue | undefined)[] {
  const whole = (head: Uint8Array): ValuePreview => ({ head, sizeBytes: head.length });
  const previewsOf = (pair: typeof versions): readonly (ValuePreview | undefined)[] =>
    pair.map((value, at) => {
      const other = pair[1 - at];
      const part = value && changedPart(whole(value), other && whole(other));
      return part && { ...createPreview(part.head, bytesMax), sizeBytes: part.sizeBytes };
    });
  const exact = previewsOf(versions);
  const pair = byContent.maskChange(key, ...versions);
  const masked = pair.every((one, at) => one === versions[at]) ? exact : previewsOf(pair);
  return exact.map((preview, at) => preview && sealPreview(key, preview, masked[at]));
}

function sealPreview(key: string, exact: ValuePreview, premasked?: ValuePreview): SealedValue {
  const show = seal([key], ({ secrets, charset }): ShownValue => {
    const isPremasked = premasked && secrets !== Secrets.revealed && !secrets.hasKey(key);
    const head = isPremasked ? premasked.head : secrets.mask(key, exact.head, exact.sizeBytes);
    if (head === exact.head) return { ...exact, isMasked: false };
    const text = bufferOf(head).toString();
    const { head: kept, sizeBytes } = isPremasked ? premasked : exact;
    const cutBytes = text === mask ? 0 : Math.max(sizeBytes - kept.length, 0);
    const shown = charset === 'ascii' ? Buffer.from(withAsciiMask(text)) : head;
    return { head: shown, sizeBytes: shown.length + cutBytes, isMasked: true };
  });
  return { sizeBytes: exact.sizeBytes, show };
}

/** Seals lines that show the values of `keys`. */
export function sealLines(
  keys: readonly string[],
  build: (secrets: Secrets) => readonly Line[],
): Sealed<readonly Line[]> {
  return seal(keys, ({ secrets, charset }) => build(secrets).map((line) => fitMask(line, charset)));
}

/** In ASCII, the mask would otherwise appear as four escape sequences. */
export function fitMask(line: Line, charset: Charset): Line {
  if (charset !== 'ascii') return line;
  return line.map((span) => ({ ...span, text: withAsciiMask(span.text) }));
}

function withAsciiMask(text: string): string {
  return text.replaceAll(mask, '****');
}

/** Builds again only if other keys are secrets now, because every poll returns a new `Secrets`. */
function seal<Shown>(keys: readonly string[], build: Sealed<Shown>): Sealed<Shown> {
  let last: { secrets: Secrets; how: string; shown: Shown } | undefined;
  return (masking) => {
    const { secrets } = masking;
    if (last?.secrets === secrets) return last.shown;
    const how = [secrets === Secrets.revealed, ...keys.map((key) => secrets.hasKey(key))].join();
    last = { secrets, how, shown: last?.how === how ? last.shown : build(masking) };
    return last.shown;
  };
}
