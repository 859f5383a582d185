import { bufferOf } from '../shared/byte-string.ts';
import { FieldWriter, lengthDelimitedBytes, numberFieldBytes } from '../shared/protobuf-fields.ts';
import { api } from './gen/messages.js';

// Writes the responses of Get and Set with the same bytes as generated code, which makes several objects for each
// field. Responses with the rarer fields are left to it.

/** The tags of kv.proto. Those from 128 on have two bytes. */
const getTags = {
  key: 0x0a,
  value: 0x12,
  createRevision: 16 << 3,
  modRevision: 17 << 3,
  version: 18 << 3,
  ageMs: 48 << 3,
  revision: 49 << 3,
} as const;
const setTags = { ok: 0x08, revision: 16 << 3, created: 17 << 3 } as const;

export function encodeGetResponse(response: api.IGetResponse): Buffer {
  const { key, value, createRevision, modRevision, version, ageMs, revision } = response;
  const mayExpire = (response.expiresAtMs ?? response.leaseId ?? response.remainingMs ?? -1) >= 0;
  if (!key || !value || mayExpire) return bufferOf(api.GetResponse.encode(response).finish());
  const keyBytes = Buffer.byteLength(key);
  const writer = new FieldWriter(
    lengthDelimitedBytes(keyBytes) +
      lengthDelimitedBytes(value.length) +
      numberFieldBytes(getTags.createRevision, createRevision) +
      numberFieldBytes(getTags.modRevision, modRevision) +
      numberFieldBytes(getTags.version, version) +
      numberFieldBytes(getTags.ageMs, ageMs) +
      numberFieldBytes(getTags.revision, revision),
  );
  writer.byte(getTags.key);
  writer.varint(keyBytes);
  writer.text(key, keyBytes);
  writer.lengthDelimited(getTags.value, value);
  writer.number(getTags.createRevision, createRevision);
  writer.number(getTags.modRevision, modRevision);
  writer.number(getTags.version, version);
  writer.number(getTags.ageMs, ageMs);
  writer.number(getTags.revision, revision);
  return writer.finish();
}

export function encodeSetResponse(response: api.ISetResponse): Buffer {
  const { ok, revision, created, previous } = response;
  if (!ok || previous) return bufferOf(api.SetResponse.encode(response).finish());
  const isCreated = typeof created === 'boolean' ? Number(created) : undefined;
  const writer = new FieldWriter(
    numberFieldBytes(setTags.ok, 1) +
      numberFieldBytes(setTags.revision, revision) +
      numberFieldBytes(setTags.created, isCreated),
  );
  writer.number(setTags.ok, 1);
  writer.number(setTags.revision, revision);
  writer.number(setTags.created, isCreated);
  return writer.finish();
}
