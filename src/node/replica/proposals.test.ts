import { expect, it } from 'vitest';
import { byteStringOfText } from '../../shared/keys/byte-string.ts';
import { Proposals } from './proposals.ts';

it('lets small commands overtake large ones, but none of their own sequence or key', () => {
  const proposals = new Proposals();
  const [mine, theirs] = [{}, {}];
  const add = (key: string, bytes: number, sequence?: object) => {
    const value = Buffer.alloc(bytes);
    proposals.add({ type: 'set', key: byteStringOfText(key), value }, () => {}, sequence);
  };
  const nextWrite = () =>
    proposals
      .takeBatches('batch', { smallBytesMax: 16_384, largeBytesMax: Number.POSITIVE_INFINITY })
      .flatMap((batch) => batch.map(({ command }) => 'key' in command && command.key));
  for (const key of ['a', 'b', 'c']) add(key, 1024 * 1024, mine);
  add('mine', 1, mine);
  add('large', 1024 * 1024);
  add('theirs', 1, theirs);
  add('alone', 1);
  add('large', 1);
  expect(nextWrite()).toEqual(['a', 'b', 'theirs', 'alone']);
  expect(nextWrite()).toEqual(['c', 'mine', 'large', 'large']);
  expect(proposals.hasWaiting).toBe(false);
});

it('accepts a lease renewal when queued values have reached the byte limit', () => {
  const proposals = new Proposals(1000);
  const set = { type: 'set', key: byteStringOfText('k'), value: Buffer.alloc(1000) } as const;
  const refused: string[] = [];
  for (const command of [set, set, { type: 'keepLease', leaseId: 1 } as const]) {
    proposals.add(command, () => refused.push(command.type));
  }
  expect(refused).toEqual(['set']);
});

it('rejects the entries of an old term as soon as a newer term is applied', () => {
  const proposals = new Proposals();
  const endings: unknown[] = [];
  for (const [index, term] of [
    [8, 1],
    [9, 1],
    [9, 3],
  ] as const) {
    proposals.onChangeProposed({ type: 'proposed', index, term }, (error) =>
      endings.push(error?.message),
    );
  }
  proposals.onApplied(6, 1, []);
  expect(endings).toEqual([]);
  proposals.onApplied(7, 2, []);
  expect(endings).toEqual(Array(2).fill('leadership was lost and the write was not applied'));
  expect(proposals.hasOutstanding).toBe(true);
});

// Figure 8 in the Raft paper: a later leader can commit an old entry in place of a newer, uncommitted one.
it('rejects a proposal whose index is taken by an entry from an older term', () => {
  const proposals = new Proposals();
  const endings: unknown[] = [];
  proposals.onChangeProposed({ type: 'proposed', index: 2, term: 3 }, (error) =>
    endings.push(error?.message),
  );
  proposals.onApplied(2, 2, []);
  expect(endings).toEqual(['leadership was lost and the write was not applied']);
});

it('holds a write until the cluster version can store its changeset', () => {
  const proposals = new Proposals();
  const [key, changeset] = [byteStringOfText('k'), byteStringOfText('0-a')];
  const author = { user: byteStringOfText('root'), changeset };
  proposals.add({ type: 'set', key, value: Buffer.alloc(1), ...author }, () => {});
  expect([9, 10].map((version) => proposals.needsVersionAbove(version))).toEqual([true, false]);
});
