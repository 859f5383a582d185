import { isUtf8 } from 'node:buffer';
import { bufferOf } from './byte-string.ts';
import { typeNameOf, type ValueType } from './value-type.ts';

// The JSON representation of keys, shared by the CLI and the HTTP API. Undefined fields are omitted.

/** Absent fields are undefined in the client library and null in protobuf messages. */
type Optional<Fields> = { readonly [Name in keyof Fields]?: Fields[Name] | null | undefined };
type Author = Optional<{ user: string; timeMs: number; note: string }>;
type Meta = Optional<{
  valueType: ValueType | number;
  modRevision: number;
  createRevision: number;
  version: number;
  expiresAtMs: number;
  remainingMs: number;
  leaseId: number;
  author: Author;
}>;

/** Returns `key`, plus `key_b64` if the key is not valid UTF-8. */
export function keyFields({ key, rawKey }: Optional<{ key: string; rawKey: Uint8Array }>): object {
  return { key, key_b64: rawKey ? bufferOf(rawKey).toString('base64') : undefined };
}

/** `value`, or `value_b64` if it is not UTF-8. */
export function valueFields(value: Uint8Array): { value: string } | { value_b64: string } {
  return isUtf8(value)
    ? { value: bufferOf(value).toString('utf8') }
    : { value_b64: bufferOf(value).toString('base64') };
}

export function metaFields(meta: Meta): object {
  const { valueType } = meta;
  return {
    value_type: typeof valueType === 'string' ? valueType : typeNameOf(valueType),
    rev: meta.modRevision,
    create_rev: meta.createRevision,
    version: meta.version,
    expires_at_ms: meta.expiresAtMs ?? undefined,
    lease_id: meta.leaseId ? `${meta.leaseId}` : undefined,
    ttl_ms: meta.remainingMs ?? undefined,
    ...authorFields(meta.author),
  };
}

export function authorFields(author: Meta['author']): object {
  return { user: author?.user, time_ms: author?.timeMs, note: author?.note || undefined };
}
