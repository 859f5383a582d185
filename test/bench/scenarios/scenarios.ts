import { keyAt } from '../load/key-source.ts';
import type { Load } from '../load/load.ts';
import type { SystemName } from '../load/plan.ts';
import { etcdCalls, mokvCalls } from './calls.ts';
import { fanOut, pipeline, unary } from './grpc-loads.ts';
import { natsGet, natsSet } from './nats-loads.ts';
import { pages } from './paged-list.ts';
import { redisGet, redisSet } from './redis-loads.ts';

/** A workload, with an equivalent implementation for each system that supports it. */
export interface Scenario {
  readonly title: string;
  readonly loads: Partial<Record<SystemName, Load>>;
  /** Send the calls to a follower. The default is the leader, where every system is fastest. */
  readonly isAtFollower?: boolean;
}

const set = { mokv: unary(1, mokvCalls.set), etcd: unary(1, etcdCalls.put) };
/** Outside the benchmark prefix, so it survives deleting all benchmark keys. */
const ownKey = keyAt(0, 'mine/');

const scenarios: Readonly<Record<string, Scenario>> = {
  set: { title: 'Set', loads: { ...set, NATS: natsSet, Redis: redisSet, floor: redisSet } },
  get: {
    title: 'Get',
    loads: {
      mokv: unary(1, mokvCalls.get),
      etcd: unary(1, etcdCalls.get),
      NATS: natsGet,
      Redis: redisGet,
    },
  },
  pipeline: {
    title: 'Pipeline or Txn of 64 sets',
    loads: { mokv: pipeline(64), etcd: unary(64, (value) => etcdCalls.puts(value, 64)) },
  },
  follower: { title: 'Set through a follower', loads: set, isAtFollower: true },
  range: {
    title: 'Range of 1,000 keys',
    loads: {
      mokv: unary(1000, (value) => mokvCalls.range(value, 1000)),
      etcd: unary(1000, (value) => etcdCalls.range(value, 1000)),
    },
  },
  watch: {
    title: 'Set to 1,000 watchers',
    loads: {
      mokv: fanOut(1000, mokvCalls.watch, mokvCalls.set),
      etcd: fanOut(1000, etcdCalls.watch, etcdCalls.put),
    },
  },
  'etcd-put': sameRequests('Put', unary(1, etcdCalls.put)),
  'etcd-range': sameRequests('Range of a key', unary(1, etcdCalls.get)),
  'etcd-pages': sameRequests('all keys in pages of 500', pages(500, 0)),
  'etcd-pages-puts': sameRequests('all keys in pages of 500, beside 4 writers', pages(500, 4)),
  'etcd-txn': sameRequests('Txn of a compare and a put', unary(1, etcdCalls.compareAndPut)),
  'set-and-get': {
    title: 'Set and Get of one key in turns',
    loads: {
      mokv: unary(
        1,
        (value) => mokvCalls.set(value, ownKey),
        (value) => mokvCalls.get(value, ownKey),
      ),
      etcd: unary(
        1,
        (value) => etcdCalls.put(value, ownKey),
        (value) => etcdCalls.get(value, ownKey),
      ),
    },
  },
};

export function scenarioOf(name: string): Scenario {
  const scenario = scenarios[name];
  if (scenario === undefined) throw new Error(`unknown scenario "${name}"`);
  return scenario;
}

function sameRequests(title: string, load: Load): Scenario {
  return { title: `etcd's API: ${title}`, loads: { mokv: load, etcd: load } };
}
