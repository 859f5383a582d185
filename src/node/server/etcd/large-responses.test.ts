import { describe, expect, it } from 'vitest';
import { serialQueue } from '../../../shared/serial-queue.ts';
import { ResponseRoom } from './large-responses.ts';

const large = 3 * 2 ** 20;
const callOf = (user: string) => ({ user, cancelled: false, makeRoom: (): boolean => true });

describe('large responses', () => {
  it('to a user wait for each other and for their reader, and hold up nothing else', async () => {
    const responses = serialQueue();
    const call = callOf('a');
    const order: string[] = [];
    const ofOther = async () => {
      using room = new ResponseRoom(responses, callOf('b'));
      await room.grow(large);
      order.push('other');
    };
    const first = new ResponseRoom(responses, call);
    await first.grow(large);
    const second = new ResponseRoom(responses, call).grow(large)?.then(() => order.push('second'));
    expect(new ResponseRoom(responses, call).grow(1)).toBeUndefined();
    await ofOther();
    call.makeRoom = () => false;
    first[Symbol.dispose]();
    await ofOther();
    await ofOther();
    call.makeRoom = () => true;
    await second;
    expect(order).toEqual(['other', 'other', 'other', 'second']);
  });

  it('have a limit', () => {
    expect(() => new ResponseRoom(serialQueue(), callOf('a')).grow(2 ** 28 + 1)).toThrow(
      'larger than',
    );
  });
});
