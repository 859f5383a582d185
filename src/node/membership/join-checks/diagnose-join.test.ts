import { expect, it } from 'vitest';
import {
  advertisedAt,
  faultReport,
  poolReport,
  seenMember,
  selfReport,
} from '../../../../test/support/seed-reports.ts';
import { MokvError } from '../../../shared/errors.ts';
import { diagnoseJoin, type JoinFacts } from './diagnose-join.ts';

const config = {
  nodeName: 'n2',
  bindAddress: { host: '0.0.0.0', port: 8401 },
  rpcAddress: { host: '0.0.0.0', port: 8400 },
  advertised: advertisedAt('n2'),
};
const leader = seenMember(1, { cluster: 'a' });

it.each<[string, Partial<JoinFacts>]>([
  ['start-join-addrs is empty', { reports: [] }],
  ['start-join-addrs lists only this node;', { reports: [selfReport] }],
  ['192.0.2.1:8401 refused', { reports: [selfReport, faultReport('refused')] }],
  ['is an RPC port', { reports: [faultReport('refused'), faultReport('rpcPort')] }],
  ['listens only on loopback', { config: { ...config, bindAddress: { host: '::1', port: 8401 } } }],
  [
    'this node advertises the loopback',
    { config: { ...config, advertised: advertisedAt('127.0.0.1') } },
  ],
  [
    'n1 advertises the loopback',
    { reports: [poolReport(seenMember(1, { rpc_addr: 'localhost:8400' }))] },
  ],
  ["not this machine's address", { config: { ...config, advertised: advertisedAt('192.0.2.99') } }],
  ['if you replaced gossip.key, restart', { members: [seenMember(2, { rpc_addr: 'n2:8400' })] }],
  ['192.0.2.2:8401 is also named n2', { reports: [poolReport(leader, seenMember(2))] }],
  [
    'from the same CA',
    { probePeer: () => Promise.reject(new MokvError('UNAUTHENTICATED', 'untrusted')) },
  ],
  [
    'check the DNS record',
    {
      probePeer: () =>
        Promise.reject(
          new MokvError('UNAVAILABLE', 'slow', { metadata: { reason: 'unresolved' } }),
        ),
    },
  ],
  [
    'check the DNS record',
    { probePeer: () => Promise.reject(Object.assign(new Error('no name'), { code: 'ENOTFOUND' })) },
  ],
  [
    'allow TCP from this node to 192.0.2.1:8400',
    { probePeer: () => Promise.reject(new Error('timed out')) },
  ],
  [
    'no node in the gossip pool belongs to a cluster',
    { reports: [poolReport(seenMember(1, { join: 't' }))] },
  ],
  [
    'allow TCP from the members to n2:8400',
    { members: [seenMember(3, { join: 't', rpc_addr: 'localhost:8400' })] },
  ],
])('reports "%s"', async (expected, facts) => {
  const { reason, hint } = await diagnoseJoin({
    config,
    reports: [poolReport(leader)],
    members: [],
    probePeer: async () => undefined,
    ...facts,
  });
  expect(`${reason}; ${hint}`).toContain(expected);
});
