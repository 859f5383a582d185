import { expect, it } from 'vitest';
import { nodes, viewOf } from '../../../test/support/client/example-view.ts';
import { MokvError } from '../../shared/errors.ts';
import { assess } from '../health/assess.ts';
import { unreachableFromClient } from '../health/cluster-view.ts';
import { fetchClusterView } from './fetch-cluster-view.ts';

const view = viewOf({ nodes: { ...nodes, n3: { nodeId: 'n3', notReadyReason: 'replaying' } } });
const timeOut = () => Promise.reject(new MokvError('DEADLINE_EXCEEDED', 'no answer'));
async function* noEvents() {}

it.each([
  ['relays its status', async (id: string) => view.nodes.get(id), 60_000, 'replaying'],
  ['cannot relay it', async () => undefined, 60_000, 'healthy'],
  ['gets no response either', timeOut, 60_000, 'unreachable'],
  ['has too little time to get a response', timeOut, 700, 'healthy'],
])(
  'assesses a member that this client cannot reach, if the leader %s',
  async (_, relayedStatus, timeoutMs, state) => {
    const cluster = {
      status: async () => view.status,
      leaderStatus: timeOut,
      events: noEvents,
      statusAt: timeOut,
      relayedStatus,
    };
    const gathered = await fetchClusterView(
      { cluster, gossip: { members: timeOut } },
      { timeoutMs },
    );
    expect(assess(gathered).members[2]).toMatchObject({ id: 'n3', state });
  },
);

it.each([
  ['is slow to connect to', 'DEADLINE_EXCEEDED', 1, []],
  ['never gets a response from', 'DEADLINE_EXCEEDED', 2, ['n2', 'n3']],
  ['is refused by', 'UNAVAILABLE', 1, ['n2', 'n3']],
] as const)(
  'reports whether a client that %s the followers can reach them',
  async (_, code, failures, ids) => {
    const attempts: string[] = [];
    const cluster = {
      status: async () => view.status,
      leaderStatus: timeOut,
      events: noEvents,
      statusAt: async (address: string) => {
        attempts.push(address);
        if (attempts.filter((one) => one === address).length <= failures)
          throw new MokvError(code, 'no answer');
        const id = view.status.servers.find(({ addr }) => addr === address)?.id;
        return view.nodes.get(`${id}`) ?? expect.fail(`no node at ${address}`);
      },
      relayedStatus: async (id: string) => view.nodes.get(id),
    };
    const gathered = await fetchClusterView(
      { cluster, gossip: { members: timeOut } },
      { timeoutMs: 60_000 },
    );
    expect(unreachableFromClient(gathered)).toEqual(ids);
  },
);

it('retries a slow member that already answered through a load balancer', async () => {
  const follower = viewOf({ status: { ...nodes.n1, nodeId: 'n2', role: 'follower' } });
  const attempted = new Set<string>();
  const nodeOf = (id: unknown) => view.nodes.get(`${id}`) ?? expect.fail(`no node ${id}`);
  const cluster = {
    status: async () => follower.status,
    leaderStatus: async () => view.status,
    events: noEvents,
    statusAt: async (address: string) => {
      if (attempted.has(address))
        return nodeOf(view.status.servers.find(({ addr }) => addr === address)?.id);
      attempted.add(address);
      return timeOut();
    },
    relayedStatus: async (id: string) => nodeOf(id),
  };
  const gathered = await fetchClusterView(
    { cluster, gossip: { members: timeOut } },
    { timeoutMs: 60_000 },
  );
  expect(unreachableFromClient(gathered)).toEqual([]);
});

it('rejects a release that reports no member states', async () => {
  const status = async () => viewOf({ status: { clusterVersionMax: null } }).status;
  const others = { leaderStatus: timeOut, statusAt: timeOut, relayedStatus: timeOut };
  const client = { cluster: { status, events: noEvents, ...others }, gossip: { members: timeOut } };
  await expect(fetchClusterView(client, {})).rejects.toMatchObject({ code: 'UNIMPLEMENTED' });
});
