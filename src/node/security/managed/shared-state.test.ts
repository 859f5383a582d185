import { expect, it } from 'vitest';
import { CapturedLog } from '../../../../test/support/captured-log.ts';
import { leaderStatus } from '../../../../test/support/raft/leader-status.ts';
import { clusterVersions } from '../../../shared/cluster/cluster-identity.ts';
import { noSubjects, withSubjectChange } from '../../kv/subjects.ts';
import { type ClusterPolicy, noTrust } from '../../kv/trust.ts';
import type { LocalNode } from '../../server/local-node.ts';
import { SharedState } from './shared-state.ts';

const ignore = (): undefined => undefined;
const policyOf = (version: number, digest: string): ClusterPolicy => ({
  version,
  digest,
  policy: '',
  model: '',
  author: 'root',
});

/** A follower that never passes a read barrier, and whose files have version 1. */
function startMember(logged: { policy?: ClusterPolicy; policyBase: number }) {
  const node = {
    id: 'n2',
    summary: { clusterVersion: clusterVersions.current, subjects: noSubjects },
    readBarrier: () => new Promise<void>(ignore),
    status: () => ({ raft: leaderStatus('n1', ['n1', 'n2']) }),
  };
  const digests = { active: 'first', saved: 'first' };
  const common = { label: '', tag: '', toChange: ignore };
  const shared = new SharedState({
    node: node as LocalNode,
    writer: undefined,
    managed: { isMember: true },
    readiness: { hasCaughtUp: false },
    loggedTrust: { ...noTrust, ...logged },
    items: {
      policy: {
        ...common,
        versionIn: ({ policy }) => policy,
        digest: () => digests.active,
        install: ({ policy }) => void Object.assign(digests, { active: policy?.digest }),
        save: async () => void Object.assign(digests, { saved: digests.active }),
      },
      gossipKeys: { ...common, versionIn: ignore, digest: ignore, install: async () => undefined },
    },
    gossip: { setTag: ignore, liveTagOf: ignore },
    alarms: { raise: ignore, clear: ignore },
    log: new CapturedLog(),
    installed: { policy: { version: 1, digest: 'first' } },
    saveInstalled: async () => undefined,
  });
  void shared.catchUp('gossipKeys');
  /** Resolves with the digest in effect right after the entry, and the one that is then saved. */
  return async (policy: ClusterPolicy): Promise<string[]> => {
    const change = { version: 0, name: '', subject: undefined, loginKey: '', trust: { policy } };
    node.summary.subjects = withSubjectChange(node.summary.subjects, change);
    shared.enforcePolicy();
    const { active } = digests;
    await shared.catchUp('policy');
    return [active, digests.saved];
  };
}

it('enforces and saves each later policy without a read barrier', async () => {
  const apply = startMember({ policyBase: 0 });
  expect(await apply(policyOf(0, 'earlier'))).toEqual(['first', 'first']);
  expect(await apply(policyOf(2, 'second'))).toEqual(['second', 'second']);
  expect(await apply(policyOf(2, 'adopted'))).toEqual(['adopted', 'adopted']);
});

it('starts with the last policy in its log, and saves it once that is applied', async () => {
  const apply = startMember({ policy: policyOf(3, 'third'), policyBase: 1 });
  expect(await apply(policyOf(2, 'second'))).toEqual(['third', 'first']);
  expect(await apply(policyOf(3, 'third'))).toEqual(['third', 'third']);
});

it('drops a policy from its log that another leader has replaced', async () => {
  const apply = startMember({ policy: policyOf(2, 'uncommitted'), policyBase: 1 });
  expect(await apply(policyOf(1, 'first'))).toEqual(['uncommitted', 'first']);
  expect(await apply(policyOf(2, 'committed'))).toEqual(['committed', 'committed']);
});
