import * as fc from 'fast-check';
import { describe, expect, it, vi } from 'vitest';
import { pushPull } from '../../../../test/support/gossip/arbitrary-gossip.ts';
import { ValueScanner } from '../../../shared/msgpack/value-scanner.ts';
import { encodeMessage } from '../core/codec/memberlist-codec.ts';
import { encodePushPull } from '../core/codec/push-pull-codec.ts';
import { Keyring } from './keyring.ts';
import { StreamFramer } from './stream-framer.ts';
import { decodeStream, encodeStream } from './stream-message.ts';

const none = Buffer.alloc(0);
const plain = undefined;
const encrypted = new Keyring([Buffer.alloc(16, 1)]);
const hex = (digits: string) => Buffer.from(digits, 'hex');

const framerOf = (keyring: Keyring | undefined) =>
  new StreamFramer({ isEncrypted: keyring !== undefined });

/** Feeds the bytes to a framer in chunks, cycling through `sizes`, and returns the frame. */
function framed(
  bytes: Buffer,
  keyring: Keyring | undefined,
  sizes: readonly number[],
): Buffer | undefined {
  const framer = framerOf(keyring);
  for (let offset = 0, turn = 0; offset < bytes.length; turn += 1) {
    const end = offset + (sizes[turn % sizes.length] ?? 1);
    const frame = framer.push(bytes.subarray(offset, end));
    if (frame !== undefined) return frame;
    offset = end;
  }
  return undefined;
}

describe('StreamFramer', () => {
  it('decodes the same message however the stream is split, compressed and encrypted', async () => {
    const sizes = fc.array(fc.integer({ min: 1, max: 300 }), { minLength: 1, maxLength: 5 });
    const keyrings = fc.constantFrom(plain, encrypted);
    await fc.assert(
      fc.property(pushPull, keyrings, sizes, async (message, pool, cuts) => {
        const frame = framed(encodeStream(message, pool), pool, cuts);
        expect(await decodeStream(frame ?? none, pool)).toEqual(message);
      }),
      { numRuns: 50 },
    );
  });

  it('waits until the message is complete', async () => {
    await fc.assert(
      fc.property(pushPull, (message) => {
        const bytes = encodePushPull(message);
        const framer = framerOf(plain);
        expect(framer.push(bytes.subarray(0, -1))).toBeUndefined();
        expect(framer.push(bytes.subarray(-1))?.equals(bytes)).toBe(true);
      }),
      { numRuns: 50 },
    );
  });

  it('ignores bytes after the message', () => {
    const ack = encodeMessage({ type: 'ackResp', seqNo: 1, payload: none });
    expect(framed(Buffer.concat([ack, hex('ffff')]), plain, [100])?.equals(ack)).toBe(true);
  });

  it.each([
    [
      'plaintext in an encrypted pool',
      '0680',
      encrypted,
      'Encryption is configured but remote state',
    ],
    ['an encrypted frame in a plain pool', '0a00000001', plain, 'encryption is not configured'],
    ['a label', 'f404626c756506', plain, 'label does not match'],
    ['an encrypted frame above 20 MiB', '0a01400000', encrypted, 'exceeds 20 MiB'],
    ['an encrypted frame of 4 GiB', '0affffffff', encrypted, 'exceeds 20 MiB'],
    [
      '10^9 nodes',
      '0683a44a6f696ec2a54e6f646573ce3b9aca00ac5573657253746174654c656e00',
      plain,
      'nodes',
    ],
    [
      'a user state of 4 GiB',
      '0683a44a6f696ec2a54e6f64657300ac5573657253746174654c656eceffffffff',
      plain,
      '20 MiB',
    ],
    ['a user message of 4 GiB', '0881aa557365724d73674c656eceffffffff', plain, '20 MiB'],
    ['a ping above 64 KiB', '0081a44e6f6465db00100000', plain, 'value longer than'],
    ['compressed data of 4 GiB', '0982a4416c676f00a3427566dbffffffff', plain, 'value longer than'],
    ['an unknown type', '0f', plain, 'stream message type 15'],
    ['a packet-only message type', '0480', plain, 'stream message type 4'],
    ['an HTTP request', Buffer.from('GET / HTTP/1.1').toString('hex'), plain, 'type 71'],
    ['a TLS hello', '1603010200', plain, 'type 22'],
    ['the reserved byte of msgpack', '06c1', plain, 'malformed msgpack'],
  ])('rejects %s before it reserves memory', (_, digits, keyring, reason) => {
    expect(() => framed(hex(digits), keyring, [1])).toThrow(
      expect.objectContaining({ code: 'CORRUPT', message: expect.stringContaining(reason) }),
    );
  });

  it('neither rescans nor recopies a message that arrives ten bytes at a time', () => {
    const name = (index: number) => `node-${index}`;
    const nodes = Array.from({ length: 500 }, (_, index) => ({
      address: hex('7f000001'),
      port: 7946,
      name: name(index),
      meta: hex('ff80'),
      incarnation: 1,
      state: 'alive' as const,
      vsn: hex('010502020505'),
    }));
    const bytes = encodePushPull({ type: 'pushPull', isJoin: true, nodes, userState: undefined });
    using scan = vi.spyOn(ValueScanner.prototype, 'scan');
    expect(framed(bytes, plain, [10])?.length).toBe(bytes.length);
    const { calls, results } = scan.mock;
    const scannedBytes = calls.reduce(
      (sum, [chunk, from = 0], index) => sum + (results[index]?.value ?? chunk.length) - from,
      0,
    );
    // Everything except the type byte.
    expect(scannedBytes).toBe(bytes.length - 1);
    // The buffer doubles when it is full.
    expect(new Set(calls.map(([chunk]) => chunk.buffer)).size).toBeLessThan(
      Math.log2(bytes.length),
    );
  });
});

describe('decodeStream', () => {
  it('rejects a frame with another key', async () => {
    const frame = encodeStream({ type: 'errResp', error: 'x' }, encrypted);
    const other = new Keyring([Buffer.alloc(16, 2)]);
    await expect(decodeStream(frame, other)).rejects.toMatchObject({
      code: 'CORRUPT',
      message: 'No installed keys could decrypt the message',
    });
    await expect(decodeStream(frame, encrypted)).resolves.toEqual({ type: 'errResp', error: 'x' });
  });

  it.each([
    ['an empty compressed payload', '0982a4416c676f00a3427566a3000302'],
    ['a nested frame', '0982a4416c676f00a3427566a400030404'],
    ['a packet message', '0b81a55365714e6f05'],
    ['a user message shorter than announced', '0881aa557365724d73674c656e0568656c6c'],
    ['a truncated push/pull', '0683a44a6f696ec2a54e6f64657305ac5573657253746174654c656e00'],
  ])('rejects %s', async (_, digits) => {
    await expect(decodeStream(hex(digits), plain)).rejects.toMatchObject({ code: 'CORRUPT' });
  });

  it('decodes the user messages of agents', async () => {
    const bytes = hex('0881aa557365724d73674c656e0568656c6c6f');
    expect(await decodeStream(bytes, plain)).toEqual({
      type: 'user',
      payload: Buffer.from('hello'),
    });
  });
});
