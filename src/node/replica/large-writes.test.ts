import { beforeEach, expect, it } from 'vitest';
import { ReplicaHarness } from '../../../test/support/raft/replica-harness.ts';
import { byteStringOfText } from '../../shared/keys/byte-string.ts';

const large = 1024 * 1024;
let harness: ReplicaHarness;
/** The keys in response order, with `!` after each rejected key. */
let answered: string;

beforeEach(() => {
  harness = new ReplicaHarness(['n1']);
  answered = '';
  pass(20);
});

function set(keys: string, bytes = 0): void {
  for (const key of keys) {
    const command = {
      type: 'set',
      key: byteStringOfText(key),
      value: Buffer.alloc(bytes),
    } as const;
    harness.replica.pacer.noteCall(bytes);
    harness.replica.propose(command, (error) => {
      answered += error === undefined ? key : `${key}!`;
    });
  }
  harness.turn();
}

/** Advances time by `ms`, which becomes the duration of any in-flight write. */
function pass(ms: number): string {
  harness.tick(ms);
  harness.settle();
  return answered;
}

it('pause for twice their duration while others write, and are overtaken except on the same key', () => {
  set('x');
  pass(1);
  set('abc', large);
  set('yb');
  expect([pass(10), pass(19), pass(1)]).toEqual(['xay', 'xay', 'xaybbc']);
  expect(harness.replica.store.get(byteStringOfText('b'))?.value).toBe('');
});

it('pause while others read, but not for long', () => {
  harness.replica.pacer.noteCall(0);
  pass(1);
  set('ab', large);
  expect([pass(90), pass(29), pass(1)]).toEqual(['a', 'a', 'ab']);
});

it('do not pause when there are no recent calls', () => {
  set('x');
  pass(200);
  set('abcd', large);
  expect(pass(10)).toBe('xabcd');
});

it('are rejected after their pause when the node does not lead anymore', () => {
  set('x');
  pass(1);
  set('ab', large);
  pass(10);
  harness.replica.stepDown('a test');
  harness.now += 20;
  harness.replica.readBarrier(() => undefined);
  harness.turn();
  expect(answered).toBe('xab!');
});
