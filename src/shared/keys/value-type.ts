/**
 * What a configuration file says about a value beyond its bytes. It is recorded only where a reader would guess wrong
 * (yaml-mapping.ts). The positions are stored, so add new types at the end.
 *
 * - `string`: text that looks like a number or boolean, such as "482913".
 * - `literal`: an unquoted scalar that is not text, such as 0.3, False, a date, or nothing at all.
 * - `binary`: bytes that happen to be valid UTF-8.
 * - `list`, `map`: the kind of a folder. The key is a marker: the folder's name with its slash, and no value.
 */
export const valueTypes = ['string', 'literal', 'binary', 'list', 'map'] as const;

export type ValueType = (typeof valueTypes)[number];
export type FolderType = Extract<ValueType, 'list' | 'map'>;

export interface TypedKey {
  readonly key: string;
  readonly value: Uint8Array;
  readonly valueType?: ValueType | undefined;
}

/** Whether the key only records that its folder is a list or a map. The server accepts these types on no other key. */
export function isMarker({ valueType }: Pick<TypedKey, 'valueType'>): boolean {
  return valueType === 'list' || valueType === 'map';
}

/** The type's number in api.ValueType and in the store, where 0 means none. */
export function typeNumberOf(type: ValueType): number {
  return valueTypes.indexOf(type) + 1;
}

export function typeNameOf(number: number | null | undefined): ValueType | undefined {
  return number ? valueTypes[number - 1] : undefined;
}

/**
 * A typed key's stamp (node/kv/stamp.ts) ends in this byte plus the type's number. Any other stamp has only UTF-8,
 * which has no higher byte, or a changeset ID after its timestamp.
 */
export const typeByteBase = 0xf4;
export const stampTimeBytes = 6;

/** Returns the number of the type in a stamp, or 0. */
export function typeInStamp(length: number, lastByte = 0): number {
  const number = lastByte - typeByteBase;
  return number > 0 && number <= valueTypes.length && length > stampTimeBytes ? number : 0;
}
