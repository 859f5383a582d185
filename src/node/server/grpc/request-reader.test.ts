import { describe, expect, it } from 'vitest';
import { UserMemory } from './per-user-limits.ts';
import { RequestReader } from './request-reader.ts';

/** A message of 4 MiB without its end. */
const part = Buffer.alloc(4 * 1024 * 1024);
part.writeUInt32BE(part.length, 1);

describe('requests that have arrived in part', () => {
  it('are no more than 512 MiB of one user, and count no longer when they have ended', async () => {
    const memory = new UserMemory();
    const answers: unknown[] = [];
    const readers = Array.from({ length: 128 }, () => readerOf(memory));
    for (const reader of readers) reader.onlyMessage((message) => answers.push(message));
    for (const reader of readers) reader.received(part);
    expect(answers).toEqual([]);
    const late = readerOf(memory);
    late.onlyMessage((message) => answers.push(message));
    late.received(part);
    expect(answers).toMatchObject([{ code: 'RESOURCE_EXHAUSTED' }]);
    const streamed = readerOf(memory);
    streamed.received(part);
    await expect(streamed.messages().next()).rejects.toMatchObject({ code: 'RESOURCE_EXHAUSTED' });
    readers[0]?.aborted();
    readers[1]?.received(Buffer.alloc(5));
    const others = [readerOf(memory), readerOf(memory)];
    for (const reader of others) reader.onlyMessage((message) => answers.push(message));
    for (const reader of others) reader.received(part);
    expect(answers).toHaveLength(1);
  });
});

it('a lasting call has less room than others for a request that is not counted', async () => {
  const memory = new UserMemory();
  memory.countArriving(512 * 1024 * 1024, 0);
  const [brief, lasting] = [readerOf(memory), readerOf(memory)];
  const answers: unknown[] = [];
  brief.onlyMessage((message) => answers.push(message));
  lasting.expectSmallRequests();
  for (const reader of [brief, lasting]) reader.received(part.subarray(0, 5000));
  expect(answers).toEqual([]);
  await expect(lasting.messages().next()).rejects.toMatchObject({ code: 'RESOURCE_EXHAUSTED' });
});

it('a message that was taken counts no longer, though its stream stays open', async () => {
  const memory = new UserMemory();
  const whole = Buffer.concat([part, Buffer.alloc(5)]);
  for (let streams = 0; streams < 200; streams += 1) {
    const reader = readerOf(memory);
    reader.received(whole);
    expect((await reader.messages().next()).value).toHaveLength(part.length);
  }
});

function readerOf(memory: UserMemory): RequestReader {
  return new RequestReader({ read: () => undefined }, undefined, memory, () => undefined);
}
