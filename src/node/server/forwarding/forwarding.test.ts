import { type Duplex, duplexPair } from 'node:stream';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { until } from '../../../../test/support/poll.ts';
import { callMemory } from '../../../../test/support/server/call-memory.ts';
import { FakeNode } from '../../../../test/support/server/fake-node.ts';
import { FakeAudit } from '../../../../test/support/server/fake-ports.ts';
import { encodeMessageFrame } from '../../../api/message-frame.ts';
import { kvService } from '../../../api/services.ts';
import { MokvError } from '../../../shared/errors.ts';
import { Store } from '../../kv/store.ts';
import type { Leader } from '../../raft/output.ts';
import { Pacer } from '../../runtime/pacer/pacer.ts';
import { allowAll } from '../access/insecure-access.ts';
import { ClientActivity } from '../activity/client-activity.ts';
import type { AuditedCaller } from '../audit.ts';
import { callLeader, type RetrySafety } from '../grpc/leader-calls.ts';
import { unary } from '../grpc/rpc.ts';
import { Forwarding } from './forwarding.ts';

const request = { key: 'k', value: Buffer.from('v') };
const caller: AuditedCaller = {
  user: 'alice',
  peer: '10.0.0.9:4000',
  program: 'curl/8.5.0',
  auth: {
    sslPeerCertificate: {
      serialNumber: '0A',
      fingerprint256: 'AA:BB',
      valid_from: 'Jan 1',
      valid_to: 'Feb 1',
    },
  },
};

describe('a call for the leader', () => {
  it('is executed by the leader on behalf of its caller', async () => {
    const { n1, n2 } = await nodes();
    await expect(write(n1)).resolves.toMatchObject({ revision: 7 });
    await expect(write(n2)).resolves.toMatchObject({ revision: 7 });
    expect([n1.executed, n2.executed]).toEqual([[], [caller, caller]]);
  });

  it("fails with the leader's error", async () => {
    const { n1, n2 } = await nodes();
    const hint = 'create it first';
    n2.fails = new MokvError('NOT_FOUND', 'no such key', { hint, metadata: { key: 'k' } });
    await expect(write(n1)).rejects.toMatchObject({
      code: 'NOT_FOUND',
      message: 'no such key',
      hint,
      metadata: { key: 'k' },
    });
  });

  it('is forwarded at most one hop', async () => {
    const { n1, n2 } = await nodes();
    n2.leader = n1.self;
    await expect(write(n1, 100)).rejects.toMatchObject({ code: 'NOT_LEADER' });
    expect([...n1.executed, ...n2.executed]).toEqual([]);
    expect(n2.dialled).toBe(0);
  });

  it('follows leader changes and waits for a leader', async () => {
    const { n1, n2 } = await nodes();
    n2.leader = n1.self;
    const written = write(n1);
    n1.leader = undefined;
    await expect(write(n1, 200)).rejects.toMatchObject({ code: 'NO_LEADER' });
    n1.leader = n1.self;
    await expect(written).resolves.toMatchObject({ revision: 7 });
    expect([n1.executed, n2.executed]).toEqual([[caller], []]);
  });

  it('leaves the CPU to the election while there is no leader', async () => {
    const { n1 } = await nodes();
    n1.leader = undefined;
    const retries = vi.spyOn(n1.pacer.connectionScheduler, 'later');
    await expect(write(n1, 300)).rejects.toMatchObject({ code: 'NO_LEADER' });
    expect(retries.mock.calls.length).toBeLessThan(2);
  });

  it('is not retried when the connection to the leader breaks', async () => {
    const { n1, n2 } = await nodes();
    n2.fails = 'never';
    const written = write(n1);
    const failure = expect(written).rejects.toMatchObject({ code: 'OUTCOME_UNKNOWN' });
    while (n2.executed.length === 0) await new Promise(setImmediate);
    n2.terminate();
    await failure;
    expect(n2.executed).toHaveLength(1);
  });

  it('is known not to have executed when the leader closes the connection after the handshake', async () => {
    const { n1, n2 } = await nodes();
    const written = write(n1, 100);
    n2.terminate();
    await expect(written).rejects.toMatchObject({ code: 'UNAVAILABLE' });
  });

  it('is not sent if its caller has canceled', async () => {
    const { n1, n2 } = await nodes();
    const call = { caller, cancelled: false };
    const written = callLeader(n1.forwarding, kvService.set, request, call);
    call.cancelled = true;
    await expect(written).rejects.toMatchObject({ code: 'CANCELLED' });
    expect(n2.executed).toEqual([]);
  });

  it('can run for a long time, but fails when its connection stops responding', async () => {
    vi.useFakeTimers({ toFake: ['setInterval'] });
    onTestFinished(() => void vi.useRealTimers());
    const { n1, n2 } = await nodes();
    n2.fails = 'never';
    const ended = vi.fn();
    write(n1).catch(ended);
    await until('the call', () => n2.executed[0]);
    await vi.advanceTimersByTimeAsync(60_000);
    expect(ended).not.toHaveBeenCalled();
    for (const socket of n2.sockets) socket.pause();
    await vi.advanceTimersByTimeAsync(12_000);
    expect(ended.mock.calls).toMatchObject([[{ code: 'OUTCOME_UNKNOWN' }]]);
  });

  it('waits five seconds for a former leader, however briefly it led', async () => {
    vi.useFakeTimers({ toFake: ['setInterval', 'performance'] });
    onTestFinished(() => void vi.useRealTimers());
    const { n1, n2 } = await nodes();
    await write(n1);
    n1.leader = undefined;
    await vi.advanceTimersByTimeAsync(5000);
    n1.leader = n2.self;
    n2.fails = 'never';
    const ended = vi.fn();
    write(n1).catch(ended);
    await until('the call', () => n2.executed[1]);
    n1.leader = undefined;
    await vi.advanceTimersByTimeAsync(5000);
    expect(ended).not.toHaveBeenCalled();
    await vi.advanceTimersByTimeAsync(1000);
    expect(ended.mock.calls).toMatchObject([[{ code: 'OUTCOME_UNKNOWN' }]]);
  });

  it('returns a response larger than the request size limit', async () => {
    const { n1, n2 } = await nodes();
    n2.previous = Buffer.alloc(6 * 1024 * 1024);
    expect((await write(n1)).previous?.value?.length).toBe(n2.previous.length);
  });

  it('closes only its own connection when it is malformed', async () => {
    const { n1, n2 } = await nodes();
    await write(n1);
    const [near, far] = n2.sockets;
    far?.write(encodeMessageFrame(Buffer.of(0x7f)));
    await until('the end of the connection', () => near?.destroyed || undefined);
    await expect(write(n2)).resolves.toMatchObject({ revision: 7 });
  });

  it('is rejected by a leader without forwarding support, which is not redialed immediately', async () => {
    const { n1, n2 } = await nodes();
    n2.takesCalls = false;
    await expect(write(n1)).rejects.toMatchObject({ code: 'NOT_LEADER' });
    await expect(write(n1)).rejects.toMatchObject({ code: 'NOT_LEADER' });
    expect(n1.dialled).toBe(1);
  });

  it('is rejected when it comes from a non-member', async () => {
    const { n1, n2 } = await nodes();
    n2.members.delete('n1');
    await expect(write(n1)).rejects.toMatchObject({
      code: 'UNAVAILABLE',
      message: 'n1 is not a member of this cluster',
    });
    expect(n2.executed).toEqual([]);
  });

  it('is rejected when the leader belongs to another cluster', async () => {
    const { n1, n2 } = await nodes();
    [n1.clusterId, n2.clusterId] = ['0000000000000001', '0000000000000002'];
    await expect(write(n1)).rejects.toMatchObject({ metadata: { reason: 'other-cluster' } });
    expect(n2.executed).toEqual([]);
  });
});

describe('a call whose leader is lost', () => {
  const writeWith = (node: TestNode, safety: RetrySafety) =>
    callLeader(node.forwarding, kvService.set, request, {
      caller,
      retrySafety: () => safety,
    });
  const stalled = async (safety: RetrySafety) => {
    const { n1, n2 } = await nodes();
    n2.fails = 'never';
    const written = writeWith(n1, safety);
    await until('the call', () => n2.executed[0]);
    return { n1, n2, written };
  };

  it('goes to the next leader if it has a request ID, and only then', async () => {
    const { n1, n2, written } = await stalled('by id');
    const withoutId = writeWith(n1, 'never');
    await until('the call', () => n2.executed[1]);
    n1.takeOver();
    await expect(written).resolves.toMatchObject({ revision: 7 });
    n2.terminate();
    await expect(withoutId).rejects.toMatchObject({ code: 'OUTCOME_UNKNOWN' });
    expect(n1.executed).toHaveLength(1);
  });

  it('is resent when its connection breaks, but not forever', async () => {
    const { n2, written } = await stalled('by id');
    for (let count = 0; count < 4; count += 1) {
      await until('the call', () => n2.executed[count]);
      n2.terminate();
    }
    await expect(written).rejects.toMatchObject({ code: 'OUTCOME_UNKNOWN' });
  });

  it.each([
    ['by id', 'CONDITION_FAILED', 'CONDITION_FAILED'],
    ['by id', 'RESOURCE_EXHAUSTED', 'OUTCOME_UNKNOWN'],
    ['always', 'RESOURCE_EXHAUSTED', 'RESOURCE_EXHAUSTED'],
  ] as const)('with a retry %s that gets %s fails with %s', async (safety, answer, code) => {
    const { n1, written } = await stalled(safety);
    n1.fails = new MokvError(answer, 'no');
    n1.takeOver();
    await expect(written).rejects.toMatchObject({ code });
  });

  it('goes to the next leader without a request ID if it was never sent', async () => {
    const { n1, n2 } = await nodes();
    const written = writeWith(n1, 'never');
    n2.sockets[0]?.cork();
    await new Promise(setImmediate);
    n1.takeOver();
    await expect(written).resolves.toMatchObject({ revision: 7 });
    expect([n1.executed, n2.executed]).toEqual([[caller], []]);
  });
});

/** Starts two nodes with n2 as the leader. */
async function nodes(): Promise<{ readonly n1: TestNode; readonly n2: TestNode }> {
  const [n1, n2] = [new TestNode('n1'), new TestNode('n2')];
  for (const node of [n1, n2]) {
    node.leader = n2.self;
    await node.start((id) => (id === 'n1' ? n1 : n2));
  }
  return { n1, n2 };
}

function write(node: TestNode, timeoutMs = 10_000) {
  return callLeader(node.forwarding, kvService.set, request, {
    caller,
    deadline: performance.now() + timeoutMs,
  });
}

class TestNode {
  readonly summary = new Store();
  readonly pacer = new Pacer();
  readonly isTooSlowForReads = false;
  readonly electionTimeoutMs = 1000;
  readonly status = () => expect.fail('no call requires a leader');
  readonly id: string;
  clusterId: string | undefined;
  leader: Leader | undefined;
  readonly members = new Set(['n1', 'n2']);
  takesCalls = true;
  fails: MokvError | 'never' | undefined;
  /** The callers of the calls that this node executed. */
  readonly executed: AuditedCaller[] = [];
  dialled = 0;
  previous = Buffer.alloc(0);
  forwarding!: Forwarding;
  readonly sockets: Duplex[] = [];

  constructor(id: string) {
    this.id = id;
  }

  get self(): Leader {
    return { id: this.id, address: `${this.id}:8400` };
  }

  clientAddressOf({ address }: Leader): string {
    return address;
  }

  async start(nodeOf: (id: string) => TestNode): Promise<void> {
    this.forwarding = new Forwarding({
      node: this,
      callsPerUserMax: 10,
      isMember: (id) => this.members.has(id),
      dial: async ({ id }) => {
        this.dialled += 1;
        return nodeOf(id).#accept(this.id);
      },
    });
    const set = unary({
      method: kvService.set,
      requires: { type: 'authenticated' },
      onLeader: true,
      handle: async (_, call) => {
        this.executed.push(call.record.identity);
        if (this.fails === 'never') await new Promise(() => {});
        if (this.fails instanceof MokvError) throw this.fails;
        return { revision: 7, previous: { value: this.previous } };
      },
    });
    this.forwarding.start([set], {
      node: this,
      startedMs: 0,
      activity: new ClientActivity(new FakeNode()),
      memory: callMemory(),
      authentication: { userOf: () => expect.fail('the user is known') },
      authorization: allowAll(),
      audit: new FakeAudit(),
      record: () => {},
    });
  }

  takeOver(): void {
    this.leader = this.self;
    this.forwarding.leaderChanged();
  }

  terminate(): void {
    for (const socket of this.sockets) socket.destroy();
  }

  #accept(peerId: string): Duplex | undefined {
    if (!this.takesCalls) return undefined;
    const [near, far] = duplexPair();
    this.sockets.push(near, far);
    const facts = { remote: peerId, peerId, speaksMokv: true, isForCalls: true };
    this.forwarding.accept({ socket: near, ...facts });
    return far;
  }
}
