import protobuf from 'protobufjs/minimal.js';
import { expect, it, vi } from 'vitest';
import { mokv } from './gen/messages.js';
import { keysService } from './services.ts';

const { requestSerialize } = keysService.txn;
const txnWith = (value: Uint8Array) => ({ success: [{ set: { key: 'k', value } }] });

it('keeps encoded messages apart, although they share a writer', () => {
  const messages = [100_000, 3, 500].map((size) => txnWith(Buffer.alloc(size, size)));
  expect(messages.map(requestSerialize)).toEqual(
    messages.map((message) => mokv.v1.TxnRequest.encode(message).finish()),
  );
});

it('encodes correctly after an encoder has thrown', () => {
  const valid = txnWith(Buffer.from('v'));
  const expected = requestSerialize(valid);
  const set = {
    get key(): string {
      throw new Error('no key');
    },
  };
  expect(() => requestSerialize({ success: [{ set }] })).toThrow('no key');
  expect(requestSerialize(valid)).toEqual(expected);
});

it.each([
  ['keeps', 1.5, 0],
  ['drops', 4, 1],
])('%s the writer of a %d MiB value', (_, mebibytes, created) => {
  requestSerialize(txnWith(Buffer.alloc(mebibytes * 1024 * 1024)));
  using create = vi.spyOn(protobuf.Writer, 'create');
  requestSerialize({});
  expect(create).toHaveBeenCalledTimes(created);
});
