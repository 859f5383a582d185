import { expect, it, vi } from 'vitest';
import { until } from '../../../../test/support/poll.ts';
import { MessageSplitter } from '../../../api/message-frame.ts';
import { Pacer } from '../../runtime/pacer/pacer.ts';
import { frameResponse } from './message-frames.ts';
import { StreamingCall } from './streaming-call.ts';
import type { TransportCall } from './transport-call.ts';

it('sends queued responses in batches, and ends with OK after the last', async () => {
  const { call, transport, told, write, take } = openCall();
  write(1, 2, 300_000, 4);
  call.end();
  expect(await take()).toEqual([1]);
  expect(await take()).toEqual([2, 300_000]);
  expect(told).toEqual([1, 2, 300_000]);
  expect(transport.sendStatus).not.toHaveBeenCalled();
  expect(await take()).toEqual([4]);
  expect(transport.sendStatus).toHaveBeenCalledExactlyOnceWith(undefined);
});

// These callbacks decrement the user's unread byte count.
it('calls back once per response, even after the client disconnects', async () => {
  const { transport, told, write, take, sends } = openCall();
  write(1, 2, 3);
  transport.cancelled = true;
  await take();
  write(4);
  expect([told, sends]).toEqual([[1, 2, 3, 4], []]);
});

it('calls back once per response, even if one is too large', async () => {
  const { transport, told, write, take, sends } = openCall();
  write(1, 2, 5_000_000, 4);
  await take();
  expect(transport.cutOff).toHaveBeenCalledOnce();
  expect([told, sends]).toEqual([[1, 2, 5_000_000, 4], []]);
});

it('sends a shared frame without a copy', () => {
  const { call, sends } = openCall(true);
  const frame = frameResponse(Buffer.from('shared'));
  call.write(frame, () => {});
  expect(sends[0]?.frames).toBe(frame);
});

/** Opens a call whose responses are identified by their lengths. */
function openCall(isFramed?: true) {
  const sends: { frames: Buffer; sent: () => void }[] = [];
  const told: number[] = [];
  const transport = {
    cancelled: false,
    onCancelled: () => {},
    getPeer: () => 'peer',
    sendFrames: (frames: Buffer, sent: () => void) => void sends.push({ frames, sent }),
    sendStatus: vi.fn(),
    cutOff: vi.fn(),
  };
  const used: Partial<TransportCall> = transport;
  const same = (bytes: Buffer) => bytes;
  const call = new StreamingCall(
    used as TransportCall,
    {
      serialize: same,
      deserialize: same,
      isFramed,
    },
    new Pacer(),
  );
  const write = (...lengths: number[]) => {
    for (const length of lengths) call.write(Buffer.alloc(length), () => told.push(length));
  };
  const take = async () => {
    const { frames, sent } = await until('frames', () => sends.shift());
    const lengths: number[] = [];
    new MessageSplitter(({ length }) => lengths.push(length)).push(frames);
    sent();
    return lengths;
  };
  return { call, transport, sends, told, write, take };
}
