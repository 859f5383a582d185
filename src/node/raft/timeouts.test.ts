import { describe, expect, it } from 'vitest';
import { bootstrapWrite, RaftDisk } from '../../../test/support/raft/raft-disk.ts';
import { seededRandom } from '../../../test/support/seeded-random.ts';
import type { Server } from './membership/configuration.ts';
import { isRequest, type RaftMessage } from './messages.ts';
import { Raft } from './raft.ts';
import { defaultRaftSettings, withElectionTimeout } from './settings.ts';

const ids = ['a', 'b', 'c'];
const servers = ids.map((id): Server => ({ id, address: `${id}:1`, suffrage: 'voter' }));
const tickMs = 20;

/** Three voters with a one-way message delay of half the round-trip time. */
class Sites {
  readonly nodes = new Map<string, Raft>();
  /** Nodes that neither send nor receive election timeouts, like releases that predate the setting. */
  readonly released = new Set<string>();
  readonly reads: string[] = [];
  readonly #disks = new Map(ids.map((id) => [id, new RaftDisk()]));
  readonly #random = seededRandom(1);
  readonly #roundTripMs: number;
  #inFlight: { readonly at: number; readonly message: RaftMessage }[] = [];
  #now = 0;

  constructor(roundTripMs: number, timeoutsMs: readonly number[]) {
    this.#roundTripMs = roundTripMs;
    for (const disk of this.#disks.values()) disk.apply(bootstrapWrite({ servers }));
    for (const [at, id] of ids.entries()) this.start(id, timeoutsMs[at] ?? 0);
  }

  start(id: string, timeoutMs: number): void {
    const settings = withElectionTimeout(defaultRaftSettings, timeoutMs);
    const own = { id, address: `${id}:1`, settings, random: this.#random, clusterVersion: 1 };
    const durable = this.#disks.get(id) ?? new RaftDisk();
    this.nodes.set(id, new Raft({ ...own, durable, now: this.#now }));
  }

  /** The leader and its term, if all running nodes agree on them. */
  get leadership(): string | undefined {
    const views = [...this.nodes.values()].map(
      (one) => one.leader && `${one.leader.id}${one.term}`,
    );
    return new Set(views).size === 1 ? views[0] : undefined;
  }

  get inForce(): number[] {
    return [...this.nodes.values()].map(({ settings }) => settings.electionTimeoutMs);
  }

  pass(ms: number): this {
    for (const end = this.#now + ms; this.#now < end; this.#now += tickMs) {
      const due = this.#inFlight.filter(({ at }) => at <= this.#now);
      this.#inFlight = this.#inFlight.slice(due.length);
      for (const { message } of due) this.#deliver(message);
      for (const [id, node] of this.nodes) this.#turn(id, node);
    }
    return this;
  }

  /** Requests to a stopped node fail as if the connection were refused. */
  #deliver(message: RaftMessage): void {
    const { from, to, rpcId } = message;
    if (this.nodes.has(to)) this.nodes.get(to)?.step(message, this.#now);
    else if (isRequest(message)) this.nodes.get(from)?.rpcFailed(to, rpcId, this.#now);
  }

  #turn(id: string, node: Raft): void {
    node.tick(this.#now);
    for (let write = node.takeWrite(); write !== undefined; write = node.takeWrite()) {
      this.#disks.get(id)?.apply(write);
      node.written(write.sequence, this.#now);
    }
    const { messages, reads } = node.takeOutput();
    this.reads.push(...reads.map(({ type }) => type));
    for (const sent of messages) {
      const isTold = !this.released.has(sent.from) && !this.released.has(sent.to);
      const message = isTold ? sent : Object.assign(sent, { electionTimeoutMs: undefined });
      this.#inFlight.push({ at: this.#now + this.#roundTripMs / 2, message });
    }
  }
}

it('a leader that keeps leadership with 600 ms latency to its voters confirms reads', () => {
  const sites = new Sites(600, [1000, 1000, 1000]).pass(30_000);
  [...sites.nodes.values()].find(({ isLeader }) => isLeader)?.readIndex(1, 30_000);
  expect(sites.pass(3000).reads).toEqual(['confirmed']);
});

describe('voters that are 1,100 ms apart', () => {
  it('cannot keep a leader with the default timeout', () => {
    const sites = new Sites(1100, [1000, 1000, 1000]).pass(30_000);
    expect(sites.nodes.get('a')?.term).toBeGreaterThan(5);
  });

  it.each([
    [6000, 6000, 6000],
    [1000, 6000, 6000],
    [1000, 1000, 6000],
    [3000, 1000, 6000],
  ])('keep a leader and use the longest of %d, %d and %d ms', (...timeoutsMs) => {
    const sites = new Sites(1100, timeoutsMs).pass(30_000);
    const { leadership } = sites;
    expect(leadership).toBeDefined();
    expect(sites.pass(60_000).leadership).toBe(leadership);
    expect(sites.inForce).toEqual([6000, 6000, 6000]);
  });

  it('keep the longest timeout when its only node fails, even under the next leader', () => {
    const sites = new Sites(1100, [1000, 1000, 6000]).pass(30_000);
    sites.nodes.delete('c');
    for (const node of sites.nodes.values()) node.stepDown('of the test', 30_000);
    expect(sites.pass(60_000).leadership).toBeDefined();
    expect(sites.inForce).toEqual([6000, 6000]);
  });
});

describe('the election timeout of a cluster', () => {
  it('rises with the first node that is changed, and falls with the last', () => {
    const sites = new Sites(40, [1000, 1000, 1000]).pass(5000);
    const changedTo = (timeoutMs: number) =>
      ids.map((id) => {
        sites.start(id, timeoutMs);
        return new Set(sites.pass(20_000).inForce);
      });
    expect(changedTo(3000)).toEqual([3000, 3000, 3000].map((ms) => new Set([ms])));
    expect(changedTo(1000)).toEqual([3000, 3000, 1000].map((ms) => new Set([ms])));
  });

  it('still gives a follower on an older release enough heartbeats', () => {
    const sites = new Sites(40, [1000, 10_000, 10_000]);
    sites.released.add('a');
    sites.nodes.delete('a');
    const { leadership } = sites.pass(60_000);
    sites.start('a', 1000);
    for (let second = 0; second < 30; second += 1) {
      expect(sites.pass(1000).leadership).toBe(leadership ?? 'a leader');
    }
    expect(sites.inForce).toEqual([10_000, 10_000, 1000]);
  });
});
