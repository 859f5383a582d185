import { Readable } from 'node:stream';
import { describe, expect, it } from 'vitest';
import { callMemory } from '../../../../../test/support/server/call-memory.ts';
import { FakeNode } from '../../../../../test/support/server/fake-node.ts';
import { callerNamed, FakeAudit } from '../../../../../test/support/server/fake-ports.ts';
import { api, type mokv } from '../../../../api/gen/messages.js';
import { keysService } from '../../../../api/services.ts';
import { notLeaderError } from '../../../../shared/cluster/leader-errors.ts';
import { MokvError } from '../../../../shared/errors.ts';
import { allowAll, anonymousAuthentication } from '../../access/insecure-access.ts';
import { ClientActivity } from '../../activity/client-activity.ts';
import { arrive } from '../../grpc/admission.ts';
import { ForwardedCalls } from '../../grpc/forwarded-calls.ts';
import { type LeaderCalls, toFailureResult } from '../../grpc/leader-calls.ts';
import { ServedCall } from '../../grpc/served-call.ts';
import { StoreService } from '../../store/store-service.ts';
import { executorFor, roundRpcs } from './forwarded-operations.ts';
import { importKeys } from './import-keys.ts';
import { executeAll } from './operation-executor.ts';

const set = (key: string, value: string) => ({ set: { key, value: Buffer.from(value) } });
const get = (key: string) => ({ get: { key } });
const staleGet = { get: { key: 'a', consistency: api.Consistency.CONSISTENCY_STALE } };

describe('operations on a follower', () => {
  it('are retried from the rejected write, including the gets that missed it', async () => {
    const { leader, run } = await nodes({ refuses: [2] });
    const results = await run([set('a', '1'), set('a', '2'), set('', 'no key'), get('a')]);
    expect(results).toEqual(['done', 'done', 'INVALID_ARGUMENT', '2']);
    expect(leader.revision).toBe(2);
  });

  it('are not retried after a later write', async () => {
    const { run } = await nodes({ refuses: [1] });
    expect(await run([set('a', '1'), set('a', '2'), get('a')])).toEqual(['NO_LEADER', 'done', '2']);
  });

  it('do not overtake retried operations from an earlier message', async () => {
    const { run } = await nodes({ refuses: [1, 2] });
    const results = await Promise.all([run([set('a', '1')]), run([get('a')])]);
    expect(results).toEqual([['done'], ['1']]);
  });

  it('are not retried when the response is lost', async () => {
    const { leader, leaderCalls, run } = await nodes();
    const { execute } = leaderCalls;
    leaderCalls.execute = (call) =>
      execute(call).then(() => toFailureResult(new MokvError('OUTCOME_UNKNOWN', 'lost')));
    expect(await run([get('a'), set('a', '1')])).toEqual(['UNAVAILABLE', 'OUTCOME_UNKNOWN']);
    expect(leader.revision).toBe(1);
  });

  it('read locally when no leader accepts them', async () => {
    const { follower, leaderCalls, run } = await nodes();
    follower.put('a', 'old');
    expect(await run([staleGet])).toEqual(['old']);
    leaderCalls.execute = async () => toFailureResult(notLeaderError(undefined));
    expect(await run([set('a', '1'), staleGet])).toEqual(['NO_LEADER', 'old']);
  });
});

describe('an import whose node loses leadership', () => {
  const items = ['a', 'b', 'a', 'c'].map((key, at) => ({ key, value: Buffer.from(`${at}`) }));

  /** The node applies its first `applied` writes, and `failure` decides on each later one. */
  async function imported(applied: number, failure: (number: number) => MokvError | undefined) {
    const { leader, follower, leaderCalls, call, incoming, context } = await nodes({
      refuses: [2, 3],
    });
    follower.proposal = async (command) => {
      const error = follower.commands.length > applied && failure(follower.commands.length);
      if (error) throw error;
      return leader.apply(command);
    };
    // mokv's client names its cluster, and routes to the leader itself.
    incoming.clusterId = 'any';
    const requests = Readable.from([{ items, ifAbsent: true }]);
    const result = await importKeys({ ...context, leaderCalls }, call, requests).catch(
      ({ code }) => code,
    );
    return { result, stored: [...leader.view().entries()].map(([key, { value }]) => key + value) };
  }

  it('forwards the rest in order until a leader accepts it', async () => {
    expect(await imported(1, () => notLeaderError(undefined))).toEqual({
      result: { written: 3, skipped: 1, revision: 3 },
      stored: ['a0', 'b1', 'c3'],
    });
  });

  it('leaves the retry to the caller while nothing is written', async () => {
    expect(await imported(0, () => notLeaderError(undefined))).toEqual({
      result: 'NO_LEADER',
      stored: [],
    });
  });

  it('does not resend a write whose outcome is unknown', async () => {
    const failure = (number: number) =>
      number === 3 ? new MokvError('OUTCOME_UNKNOWN', 'lost') : notLeaderError(undefined);
    expect(await imported(1, failure)).toEqual({ result: 'OUTCOME_UNKNOWN', stored: ['a0'] });
  });

  it('does not resend a write after a later one was applied', async () => {
    const failure = (number: number) => (number === 2 ? notLeaderError(undefined) : undefined);
    expect(await imported(1, failure)).toEqual({ result: 'OUTCOME_UNKNOWN', stored: ['a0', 'c3'] });
  });
});

/** The leader rejects the proposals with these numbers, as during a leader change. */
async function nodes({ refuses = [] }: { readonly refuses?: readonly number[] } = {}) {
  const [leader, follower] = [new FakeNode(), new FakeNode()];
  follower.hasLeader = false;
  follower.proposal = () => Promise.reject(notLeaderError(undefined));
  leader.proposal = async (command) =>
    refuses.includes(leader.commands.length) ? follower.proposal(command) : leader.apply(command);
  const shared = {
    authorization: allowAll(),
    audit: new FakeAudit(),
    activity: new ClientActivity(leader),
  };
  const contextOf = (node: FakeNode) => ({
    statistics: { operationEnded: () => {} },
    store: new StoreService({
      clients: callMemory().clients,
      ...shared,
      node,
      hasCaughtUp: () => true,
      limits: {
        writesPerUserMax: 10,
        listsPerUserMax: 1,
        watchesPerUserMax: 1,
        watchesMax: 1,
      },
    }),
  });
  const gate = {
    ...shared,
    node: leader,
    startedMs: 0,
    memory: callMemory(),
    authentication: anonymousAuthentication,
    record: () => {},
  };
  const served = new ForwardedCalls(roundRpcs(contextOf(leader)), gate);
  const leaderCalls: LeaderCalls = { execute: (call) => served.execute(call, undefined) };
  const context = contextOf(follower);
  const incoming = {
    cancelled: false,
    clusterId: undefined as string | undefined,
    memory: callMemory().connect('app'),
    responseBytes: 0,
    sendClusterId: () => {},
    getDeadline: () => Number.POSITIVE_INFINITY,
    getPeer: () => '127.0.0.1:1',
    getAuthContext: () => ({}),
  };
  const arrival = arrive({ ...gate, leaderCalls }, keysService.pipeline.path, incoming);
  const call = new ServedCall(arrival, callerNamed('anonymous'));
  const executor = executorFor(context, call)((error) => expect.fail(String(error)));
  const run = async (operations: readonly mokv.v1.IOperation[]) =>
    (await executeAll(() => executor, operations)).map(
      ({ failure, get }) => failure?.code ?? Buffer.from(get?.value ?? 'done').toString(),
    );
  return { leader, follower, leaderCalls, call, incoming, context, run };
}
