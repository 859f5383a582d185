import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { api } from './gen/messages.js';
import { encodeGetResponse, encodeSetResponse } from './key-responses.ts';

const number = fc.oneof(fc.nat(300), fc.nat(), fc.maxSafeNat());
const key = fc.oneof(fc.string({ size: 'medium' }), fc.string({ unit: 'binary' }));
const value = fc.uint8Array({ maxLength: 200, size: 'max' });
const revisions = { createRevision: number, modRevision: number, version: number };
const present = { key, value, ...revisions, ageMs: number, revision: number };
const expiry = { expiresAtMs: number, leaseId: number, remainingMs: number };

describe('the responses of Get and Set', () => {
  it('have the bytes of generated code for every item', () => {
    const responses = fc.oneof(
      fc.record(present, { requiredKeys: ['key', 'value'] }),
      fc.record({ ...present, ...expiry }, { requiredKeys: [] }),
    );
    fc.assert(
      fc.property(responses, (response) => {
        expect(encodeGetResponse(response)).toEqual(api.GetResponse.encode(response).finish());
      }),
    );
  });

  it('have them for every outcome of a set', () => {
    const previous = fc.record({ key, value });
    const fields = { ok: fc.boolean(), revision: number, created: fc.boolean(), previous };
    const responses = fc.oneof(
      fc.record(
        { ok: fc.constant(true), revision: number, created: fc.boolean() },
        { requiredKeys: ['ok'] },
      ),
      fc.record(fields, { requiredKeys: [] }),
    );
    fc.assert(
      fc.property(responses, (response) => {
        expect(encodeSetResponse(response)).toEqual(api.SetResponse.encode(response).finish());
      }),
    );
  });
});
