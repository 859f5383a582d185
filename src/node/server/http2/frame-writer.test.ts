import { describe, expect, it } from 'vitest';
import { framesIn } from '../../../../test/support/transport/http2-frames.ts';
import { FrameWriter } from './frame-writer.ts';
import { noDynamicTable } from './hpack-encoder.ts';
import { flag, frameType } from './protocol.ts';

describe('FrameWriter', () => {
  it('coalesces small frames and does not copy large payloads', () => {
    const output = new FrameWriter(() => undefined);
    const large = Buffer.alloc(16_384, 'large');
    output.headers(1, 0, Buffer.from('head'));
    output.data(1, Buffer.from('small'));
    output.data(1, large);
    output.headers(1, flag.endStream, Buffer.from('trailers'));
    const pieces = output.take();
    expect(pieces.map(({ length }) => length)).toEqual([9 + 5 + 9 + 5 + 9, 16_384, 9 + 8]);
    expect(pieces[1]?.buffer).toBe(large.buffer);
    expect(
      framesIn(Buffer.concat(pieces)).map(({ payload }) => `${payload.subarray(0, 8)}`),
    ).toEqual([`${noDynamicTable}head`, 'small', 'largelar', 'trailers']);
  });

  it('does not overwrite returned buffers until they are released for reuse', () => {
    const output = new FrameWriter(() => undefined);
    output.data(1, Buffer.from('first'));
    const [first] = output.take();
    output.data(1, Buffer.from('second'));
    const [second] = output.take();
    output.reuse();
    expect([first, second].map((piece) => piece?.toString('latin1', 9))).toEqual([
      'first',
      'second',
    ]);
    output.data(1, Buffer.from('third'));
    expect(output.take()[0]?.byteOffset).toBe(first?.byteOffset);
  });

  it('continues a header block that does not fit into a frame', () => {
    const output = new FrameWriter(() => undefined);
    const block = Buffer.alloc(40_000, 'block');
    output.headers(3, flag.endStream, block);
    const frames = framesIn(Buffer.concat(output.take()));
    expect(frames.map(({ type, flags }) => [type, flags])).toEqual([
      [frameType.headers, flag.endStream],
      [frameType.continuation, 0],
      [frameType.continuation, flag.endHeaders],
    ]);
    const sent = Buffer.concat(frames.map(({ payload }) => payload));
    expect(sent.equals(Buffer.concat([noDynamicTable, block]))).toBe(true);
  });

  it('signals pending output only once', () => {
    let said = 0;
    const output = new FrameWriter(() => {
      said += 1;
    });
    output.settingsAck();
    output.settingsAck();
    expect(said).toBe(1);
    output.rearm();
    output.settingsAck();
    expect(said).toBe(2);
  });
});
