import { beforeEach, describe, expect, it } from 'vitest';
import { ReplicaHarness } from '../../../test/support/raft/replica-harness.ts';
import { fixedQuota } from '../../../test/support/server/quota.ts';
import { noSpools } from '../../../test/support/server/spools.ts';
import { byteStringOfText } from '../../shared/keys/byte-string.ts';
import { encodeBatch } from '../kv/commands/command-codec.ts';
import { encodeSnapshot } from '../kv/snapshot/snapshot-writer.ts';
import { Store } from '../kv/store.ts';
import { Readiness } from '../observability/readiness.ts';
import { internal } from '../server/actor.ts';
import type { LocalNode } from '../server/local-node.ts';
import { ChangeFeed, createLocalNode } from '../start/local-node.ts';

const key = byteStringOfText('k');
const envelope = { from: 'n2', fromAddress: 'host:2', to: 'n1', toAddress: 'host:1', term: 2 };
const unavailable = expect.objectContaining({ code: 'UNAVAILABLE' });

let harness: ReplicaHarness;
let node: LocalNode;
let loads: (() => void)[];

beforeEach(() => {
  harness = new ReplicaHarness(['n1', 'n2', 'n3']);
  const { replica } = harness;
  node = createLocalNode('n1', replica, new ChangeFeed(), {
    quota: fixedQuota(() => replica.summary),
    clientAddressOf: ({ address }) => address,
    spools: noSpools,
    isDiverged: () => false,
  });
  loads = [];
  harness.onLoading = (end) => loads.push(end);
  install(3);
  finishLoads();
  harness.tick();
});

/** Installs a snapshot whose only key has the index as its value. */
function install(index: number): void {
  receive(index);
  harness.settle();
}

function receive(index: number): void {
  const store = new Store();
  store.advanceTo(1);
  for (let at = 2; at <= index; at += 1) {
    const data = encodeBatch(at, [{ type: 'set', key, value: Buffer.from(`${at}`) }]);
    store.apply({ index: at, data });
  }
  const { configuration } = harness.replica.status();
  const snapshot = { index, term: 2, configuration, configurationIndex: 1 };
  harness.saveSnapshot(snapshot, [...encodeSnapshot(store.state())]);
  harness.replica.receive({ ...envelope, type: 'installSnapshot', rpcId: index, snapshot });
}

/** Holds a view that cannot be canceled, like a local snapshot in progress. */
function holdHugeView(): Disposable {
  const history = { ...harness.replica.store.state().history, bytesUpTo: () => node.memory.bytes };
  return node.views.hold({ trees: [], history });
}

function finishLoads(): void {
  for (let end = loads.shift(); end !== undefined; end = loads.shift()) {
    end();
    harness.settle();
  }
  expect(harness.failures).toEqual([]);
}

it('serves from the old store while a snapshot that fits is loaded', () => {
  harness.snapshotFootprint = { bytes: node.memory.limitOf('incoming'), heapBytes: 0 };
  install(6);
  expect(node.read(internal).get(key)?.value).toBe('3');
  expect(node.memory.used.incoming).toBe(harness.snapshotFootprint.bytes);
  finishLoads();
  expect(node.read(internal).get(key)?.value).toBe('6');
  expect(node.memory.used.incoming).toBe(0);
});

it('drops the store if the heap cannot hold both', () => {
  harness.snapshotFootprint = { bytes: 0, heapBytes: 2 * node.memory.storeMax.heapBytes };
  install(6);
  expect(node.hasStore).toBe(false);
});

it('keeps a received snapshot before its log reset is durable', () => {
  receive(6);
  harness.turn();
  expect([harness.keptSnapshot, harness.restored]).toEqual([6, [3]]);
});

describe('with a snapshot whose file is gone', () => {
  beforeEach(() => {
    receive(6);
    harness.snapshots.delete(6);
    harness.settle();
  });

  it('waits for a newer one whose log reset is not durable yet', () => {
    receive(9);
    harness.turn();
    loads.shift()?.();
    harness.settle();
    finishLoads();
    expect(harness.restored).toEqual([3, 9]);
  });

  it('fails if there is no newer one', () => {
    loads.shift()?.();
    expect(harness.failures).toEqual([new Error('the snapshot is gone')]);
  });
});

describe('with a snapshot that does not fit next to the store', () => {
  beforeEach(() => {
    harness.snapshotFootprint = { bytes: node.memory.limitOf('incoming') + 1, heapBytes: 0 };
  });

  it('rejects reads, and keeps reporting the last revision and the users', () => {
    const { subjects } = node.summary;
    install(6);
    harness.tick();
    expect(() => node.read(internal)).toThrow(unavailable);
    expect(node.status()).toMatchObject({ appliedIndex: 3, revision: 2, keys: 1 });
    expect(node.summary.subjects).toBe(subjects);
    expect(node.isTooSlowForReads).toBe(true);
    expect(node.memory.used.store).toBe(0);
    const readiness = new Readiness(node);
    readiness.close();
    expect(readiness.state()).toEqual({
      type: 'notReady',
      code: 'loading-snapshot',
      reason: 'loading a snapshot',
    });
    finishLoads();
    expect(node.read(internal).get(key)?.value).toBe('6');
  });

  it('pauses the load while views pin too much of the old store', () => {
    const view = holdHugeView();
    install(6);
    harness.tick();
    expect(loads).toEqual([]);
    view[Symbol.dispose]();
    harness.tick();
    finishLoads();
    expect(node.read(internal).get(key)?.value).toBe('6');
  });

  it('loads only the newer snapshot if one arrives during a pause', () => {
    const view = holdHugeView();
    install(6);
    install(9);
    view[Symbol.dispose]();
    harness.tick();
    finishLoads();
    expect(harness.restored).toEqual([3, 9]);
  });

  it('does not leave a load paused when the node stops', () => {
    holdHugeView();
    install(6);
    harness.replica.stop();
    expect(loads).toHaveLength(1);
    finishLoads();
    expect(harness.restored).toEqual([3]);
  });

  it('proposes nothing as a new leader until the snapshot is loaded', () => {
    install(6);
    harness.lead();
    const { lastIndex } = harness.replica.status();
    harness.replica.propose({ type: 'delete', key }, () => {});
    harness.tick();
    harness.settle();
    expect(harness.replica.status().lastIndex).toBe(lastIndex);
    finishLoads();
    expect(harness.replica.status().lastIndex).toBe(lastIndex + 1);
  });
});
