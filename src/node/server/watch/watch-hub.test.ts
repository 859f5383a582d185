import { beforeEach, describe, expect, it } from 'vitest';
import { until } from '../../../../test/support/poll.ts';
import { FakeNode } from '../../../../test/support/server/fake-node.ts';
import { modelText } from '../../../pki/default-acl.ts';
import { byteStringOfText } from '../../../shared/byte-string.ts';
import type { RevisionChange } from '../../kv/history.ts';
import { boundsOf } from '../access/key-bounds.ts';
import { compilePolicy } from '../access/policy.ts';
import { type ChangeBatch, type GroupMember, WatchHub } from './watch-hub.ts';

const fields = { keysOnly: true, previous: false };

describe('WatchHub', () => {
  let node: FakeNode;
  let hub: WatchHub;

  beforeEach(async () => {
    node = new FakeNode();
    const text = { modelFile: 'm', model: modelText, policyFile: 'p', policy: '' };
    hub = new WatchHub(node, { policy: await compilePolicy(text) });
  });

  it('encodes a change once for all who want to know the same of it', async () => {
    const members = [new Member(), new Member(), new Member()];
    for (const member of members) hub.join(boundsOf({ prefix: 'a' }), fields, member);
    const other = new Member();
    hub.join(boundsOf({ prefix: 'a' }), { ...fields, previous: true }, other);
    node.put('a', '1');
    await until('all to hear of it', () => other.batches[0]);
    const messages = members.map(({ batches }) => batches[0]?.messages());
    expect(new Set(messages).size).toBe(1);
    expect(other.batches[0]?.messages()).not.toBe(messages[0]);
  });

  it('brings what happens before it comes to a member in one batch', async () => {
    const member = new Member();
    const membership = hub.join(boundsOf({}), fields, member);
    expect(membership.isDelivering()).toBe(false);
    for (const key of ['a', 'b', 'c']) node.put(key, '');
    expect(membership.isDelivering()).toBe(true);
    const batch = await until('the batch', () => member.batches[0]);
    expect([batch.firstRevision, batch.lastRevision]).toEqual([1, 3]);
    await until('the end of it', () => !membership.isDelivering() || undefined);
    expect(member.batches).toHaveLength(1);
  });

  it('gives up on watchers whose keys change faster than it can tell of', () => {
    const [busy, calm] = [new Member(), new Member()];
    hub.join(boundsOf({}), { keysOnly: false, previous: false }, busy);
    hub.join(boundsOf({ prefix: 'other' }), fields, calm);
    for (let index = 0; index < 6; index += 1) node.put('a', 'x'.repeat(1024 * 1024));
    expect([busy.overruns > 0, calm.overruns]).toEqual([true, 0]);
  });

  it('says so once of a revision, however many events it has', () => {
    const member = new Member();
    node.putAll(Array.from({ length: 2000 }, (_, at) => [`${at}`.padEnd(4000), '']));
    hub.join(boundsOf({}), fields, member);
    node.apply({ type: 'deleteRange', start: byteStringOfText(''), end: undefined });
    expect(member.overruns).toBe(1);
  });

  it('leaves a large revision to those whom it concerns, after the changes before it', async () => {
    const [member, other] = [new Member(), new Member()];
    node.putAll(Array.from({ length: 3000 }, (_, at) => [`k${at}`, '']));
    hub.join(boundsOf({}), fields, member);
    hub.join(boundsOf({ prefix: 'a' }), fields, other);
    node.put('a', '1');
    node.apply({ type: 'deleteRange', start: byteStringOfText('k'), end: undefined });
    node.put('a', '2');
    await until('the deliveries', () => member.large && other.batches[0]);
    const lasts = [member, other].map(({ batches }) => batches.at(-1)?.lastRevision);
    expect([lasts, member.large?.revision, other.large]).toEqual([[3001, 3003], 3002, undefined]);
  });

  it('brings nothing to who has left', async () => {
    const [gone, staying] = [new Member(), new Member()];
    const membership = hub.join(boundsOf({}), fields, gone);
    hub.join(boundsOf({}), fields, staying);
    node.put('a', '');
    membership[Symbol.dispose]();
    await until('the batch', () => staying.batches[0]);
    expect(gone.batches).toEqual([]);
  });

  it('tells everybody that the store was replaced', () => {
    const members = ['a', 'b'].map((prefix) => {
      const member = new Member();
      hub.join({ lo: byteStringOfText(prefix), hi: undefined }, fields, member);
      return member;
    });
    for (const listener of node.listeners) listener.restored();
    expect(members.map(({ restores }) => restores)).toEqual([1, 1]);
  });
});

class Member implements GroupMember {
  readonly batches: ChangeBatch[] = [];
  large: RevisionChange | undefined;
  overruns = 0;
  restores = 0;

  deliver(batch: ChangeBatch): void {
    this.batches.push(batch);
  }

  goOnWith(change: RevisionChange): void {
    this.large = change;
  }

  overrun(): void {
    this.overruns += 1;
  }

  restored(): void {
    this.restores += 1;
  }

  recheck(): void {
    // These tests filter no events.
  }

  end(): void {
    // The node is not removed in these tests.
  }
}
