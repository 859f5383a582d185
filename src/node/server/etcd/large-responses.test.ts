import { describe, expect, it } from 'vitest';
import { LargeResponses } from './large-responses.ts';

const large = 3 * 2 ** 20;
const callOf = (user: string) => ({ user, cancelled: false, hasTooMuchUnread: false });

describe('large responses', () => {
  it('to a user wait for each other and for their reader, and hold up nothing else', async () => {
    const responses = new LargeResponses();
    const call = callOf('a');
    const order: string[] = [];
    const ofOther = async () => {
      using room = responses.roomFor(callOf('b'));
      await room.grow(large);
      order.push('other');
    };
    const first = responses.roomFor(call);
    await first.grow(large);
    const second = responses
      .roomFor(call)
      .grow(large)
      ?.then(() => order.push('second'));
    expect(responses.roomFor(call).grow(1)).toBeUndefined();
    await ofOther();
    call.hasTooMuchUnread = true;
    first[Symbol.dispose]();
    await ofOther();
    await ofOther();
    call.hasTooMuchUnread = false;
    await second;
    expect(order).toEqual(['other', 'other', 'other', 'second']);
  });

  it('have a limit', () => {
    expect(() => new LargeResponses().roomFor(callOf('a')).grow(2 ** 28 + 1)).toThrow(
      'larger than',
    );
  });
});
