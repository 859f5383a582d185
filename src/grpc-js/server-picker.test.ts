import { experimental, Metadata, status } from '@grpc/grpc-js';
import { describe, expect, it } from 'vitest';
import { pickInformation } from './seed-resolver.ts';
import { type PickedServers, ServerPicker } from './server-picker.ts';

type Subchannel = experimental.SubchannelInterface;

const [leader, first, second] = [{}, {}, {}] as [Subchannel, Subchannel, Subchannel];
const otherwise = new experimental.UnavailablePicker({ details: 'nobody' });
const servers: PickedServers = {
  leader,
  followers: [first, second],
  fallback: otherwise,
  onUnavailable: () => undefined,
};

describe('the server picker', () => {
  it('sends writes to the leader', () => {
    const picker = new ServerPicker(servers, 0);
    expect(pick(picker, 'write')).toBe(leader);
    expect(pick(picker, 'write')).toBe(leader);
  });

  it('round-robins reads across followers, starting at the given index', () => {
    const picker = new ServerPicker(servers, 1);
    const picked = [pick(picker, 'read'), pick(picker, 'read'), pick(picker, 'read')];
    expect(picked.map((one) => [first, second].indexOf(one as Subchannel))).toEqual([1, 0, 1]);
  });

  it('sends reads to the leader when there is no follower', () => {
    expect(pick(new ServerPicker({ ...servers, followers: [] }, 0), 'read')).toBe(leader);
  });

  it('queues or fails writes while there is no leader', () => {
    const picker = new ServerPicker({ ...servers, leader: undefined }, 0);
    expect(pick(picker, 'read')).toBe(first);
    expect(picker.pick(callOf('write'))).toEqual(otherwise.pick(callOf('write')));
  });

  it('reports calls that failed with UNAVAILABLE', () => {
    const ends: boolean[] = [];
    const picker = new ServerPicker({ ...servers, onUnavailable: (end) => ends.push(end) }, 0);
    for (const kind of ['write', 'read'] as const) {
      for (const code of [status.OK, status.NOT_FOUND, status.UNAVAILABLE]) {
        picker.pick(callOf(kind)).onCallEnded?.(code, '', new Metadata());
      }
    }
    expect(ends).toEqual([true, false]);
  });
});

function pick(picker: ServerPicker, kind: 'read' | 'write'): Subchannel | null {
  return picker.pick(callOf(kind)).subchannel;
}

function callOf(kind: 'read' | 'write'): experimental.PickArgs {
  return { metadata: new Metadata(), extraPickInfo: pickInformation[kind] };
}
