import { describe, expect, it } from 'vitest';
import {
  alive,
  dead,
  GossipCore,
  peerEndpoint,
  selfName,
} from '../../../../../test/support/gossip/gossip-core.ts';
import { lanSettings } from '../../../../../test/support/gossip/gossip-pool.ts';
import { seededRandom } from '../../../../../test/support/seeded-random.ts';
import { initialState } from '../initial-state.ts';
import type { JoinIntent, LeaveIntent } from '../messages.ts';
import type { GossipState } from '../state.ts';
import { onJoinIntent, onLeaveIntent, reapIntents } from './intents.ts';

function joins(node: string, ltime: number): JoinIntent {
  return { type: 'joinIntent', node, ltime };
}

function leaves(node: string, ltime: number, prune = false): LeaveIntent {
  return { type: 'leaveIntent', node, ltime, prune };
}

function passedOn(core: GossipCore): number {
  return core.gossip.status().queued.intents;
}

describe('an intent', () => {
  it('about a member counts when it is newer, and is rebroadcast once', () => {
    const core = new GossipCore().receive(alive(2)).receiveSerf(leaves('n2', 5), leaves('n2', 5));
    expect([core.statusOf('n2'), passedOn(core)]).toEqual(['leaving', 1]);
    core.receiveSerf(joins('n2', 5), joins('n2', 4));
    expect([core.statusOf('n2'), passedOn(core)]).toEqual(['leaving', 1]);
    core.receiveSerf(joins('n2', 6));
    expect([core.statusOf('n2'), passedOn(core)]).toEqual(['alive', 2]);
  });

  it('advances the clock', () => {
    const core = new GossipCore().receiveSerf(joins('n2', 41));
    expect(core.gossip.status().clock).toBe(42);
  });

  it('to leave marks a failed member as left', () => {
    const core = new GossipCore().receive(alive(2), dead('n2', 'n3')).forget();
    core.receiveSerf(leaves('n2', 5));
    expect(core.events.map(({ type }) => type)).toEqual(['memberLeave']);
    expect(core.statusOf('n2')).toBe('left');
  });

  it('that arrives before its node is buffered', () => {
    const core = new GossipCore()
      .receiveSerf(leaves('n2', 5), joins('n3', 7))
      .receive(alive(2), alive(3));
    const members = core.gossip.members().map(({ name, status, statusLTime }) => {
      return [name, status, statusLTime];
    });
    expect(members.slice(1)).toEqual([
      ['n2', 'leaving', 5],
      ['n3', 'alive', 7],
    ]);
  });

  it('about an unknown node is rebroadcast only when it is new', () => {
    const core = new GossipCore().receiveSerf(leaves('n2', 5), joins('n2', 5), joins('n2', 4));
    expect(passedOn(core)).toBe(1);
  });

  it('about an unknown node is forgotten after five minutes', () => {
    const core = new GossipCore().receiveSerf(leaves('n2', 5)).advance(5 * 60_000 + 16_000);
    expect(core.receive(alive(2)).statusOf('n2')).toBe('alive');
  });

  it('to leave, about this node, is answered with a newer join intent', () => {
    const core = new GossipCore()
      .receive(alive(2))
      .forget()
      .receiveSerf(leaves(selfName, 9))
      .advance(200);
    expect(core.sentOf('joinIntent')[0]?.message).toEqual(joins(selfName, 10));
    expect([core.sentOf('leaveIntent'), core.statusOf(selfName)]).toEqual([[], 'alive']);
  });

  it('to prune forgets the member', () => {
    const core = new GossipCore().receive(alive(2), dead('n2', 'n3')).forget();
    core.receiveSerf(leaves('n2', 5, true));
    expect(core.events.map(({ type }) => type)).toEqual(['memberLeave', 'memberReap']);
    expect(core.statusOf('n2')).toBe(undefined);
  });

  it('to prune an alive member forgets it when it has left', () => {
    const core = new GossipCore().receive(alive(2)).receiveSerf(leaves('n2', 5, true));
    expect(core.statusOf('n2')).toBe('leaving');
    expect(core.receive(dead('n2', 'n2')).statusOf('n2')).toBe(undefined);
  });
});

describe('forceLeave', () => {
  it('marks a failed member as left on every node', () => {
    const core = new GossipCore().receive(alive(2), alive(3), dead('n2', 'n3')).forget();
    core.call((now) => core.gossip.forceLeave('n2', { prune: false }, now));
    core.advance(200);
    expect(core.statusOf('n2')).toBe('left');
    expect(core.sentOf('leaveIntent')).toContainEqual({ to: 3, message: leaves('n2', 1) });
  });
});

describe('prune', () => {
  it('forgets only a member that is down, tells nobody, and lets it return', () => {
    const core = new GossipCore().receive(alive(2), alive(3), dead('n2', 'n3')).forget();
    for (const name of ['n2', 'n3', 'n9']) core.call((now) => core.gossip.prune(name, now));
    core.advance(200);
    expect([core.statusOf('n2'), core.statusOf('n3')]).toEqual([undefined, 'alive']);
    expect(core.sentOf('leaveIntent')).toEqual([]);
    expect(core.receive({ ...alive(2), incarnation: 9 }).statusOf('n2')).toBe('alive');
  });
});

describe('intents about unknown nodes', () => {
  it('are buffered, keeping the newest per node', () => {
    const state = emptyState();
    const isNew = [onJoinIntent(state, joins('a', 3)), onLeaveIntent(state, leaves('a', 3))];
    state.now = 2;
    isNew.push(onLeaveIntent(state, leaves('a', 4)));
    expect(isNew).toEqual([true, false, true]);
    expect(state.recentIntents.get('a')).toEqual({ type: 'leave', ltime: 4, receivedAt: 2 });
  });

  it('expire after a timeout', () => {
    const state = emptyState();
    onJoinIntent(state, joins('a', 3));
    state.now = 10;
    onJoinIntent(state, joins('b', 3));
    state.now = 5 + state.settings.recentIntentTimeoutMs;
    reapIntents(state);
    expect([...state.recentIntents.keys()]).toEqual(['b']);
  });

  it('are bounded regardless of how many names are forged', () => {
    const state = emptyState();
    const isNew = Array.from({ length: 5000 }, (_, index) =>
      onJoinIntent(state, joins(`n${index}`, 1)),
    );
    expect(isNew.filter((one) => one).length).toBe(4096);
  });
});

function emptyState(): GossipState {
  return initialState({
    name: selfName,
    endpoint: peerEndpoint(1),
    tags: new Map(),
    settings: lanSettings,
    random: seededRandom(7),
    now: 0,
  });
}
