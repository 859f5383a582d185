import { expect, it } from 'vitest';
import { completeStatus } from '../../../../test/support/client/complete-status.ts';
import {
  member,
  node,
  peer,
  pool,
  status,
  viewOf,
} from '../../../../test/support/client/example-view.ts';
import type { mokv } from '../../../api/gen/messages.js';
import { assess, headlinesOf } from '../assess.ts';

function assessWith(fields: mokv.v1.IStatusResponse) {
  const own = completeStatus({
    nodeId: 'n1',
    role: 'leader',
    leaderId: 'n1',
    ready: true,
    servers: [{ id: 'n1', addr: 'n1.test:1', voter: true, state: 'healthy' }],
    ...fields,
  });
  return assess({ status: own, pool: undefined, nodes: new Map([['n1', own]]), now: 0 });
}

it('warns of full quotas in one finding, and the cluster stays healthy', () => {
  const fullestQuotas = [
    { prefix: 'pay roll/', usedBytes: 1024, quotaBytes: 1024 },
    { prefix: '', usedBytes: 950, quotaBytes: 1000 },
  ];
  const assessment = assessWith({ space: { fullestQuotas, moreQuotas: 3 } });
  expect(assessment.problems).toEqual([]);
  expect(headlinesOf(assessment)).toMatchObject([
    {
      code: 'quota-nearly-full',
      severity: 'warning',
      what: '"pay roll/" uses 1.0 KiB of its 1.0 KiB quota, (hidden) uses 950 B of its 1000 B quota, and 3 more are nearly full',
      fix: expect.stringMatching(/^mokv du 'pay roll\/'; /),
    },
  ]);
});

it('names the largest folders of a full store, and retained versions where they dominate', () => {
  const alarms = [{ kind: 'store-full', severity: 'critical', message: 'full', remedy: 'delete' }];
  const largestFolders = [
    { prefix: 'a/', usedBytes: 100, retainedBytes: 800 },
    { prefix: 'b/', usedBytes: 500, retainedBytes: 100 },
  ];
  expect(assessWith({ alarms }).problems).toMatchObject([{ what: 'n1: full' }]);
  expect(assessWith({ alarms, space: { largestFolders } }).problems).toMatchObject([
    { what: 'n1: full; largest folders: "a/" 900 B (800 B in retained versions), "b/" 600 B' },
  ]);
});

it('reports a full disk as a problem, with its free space', () => {
  const alarms = [{ kind: 'disk-full', severity: 'critical', message: 'full', sinceMs: 0 }];
  const { problems } = assessWith({ alarms, diskBytes: 48 * 2 ** 20, diskFreeBytes: 700 * 1024 });
  expect(problems).toMatchObject([
    { code: 'disk-full', evidence: expect.stringMatching(/; 700.0 KiB free of 48.0 MiB on n1$/) },
  ]);
});

it('says that a member died of a full disk', () => {
  const seen = {
    ...pool,
    members: [member(1), member(2), member(3, { status: 'failed', tags: { disk: 'full' } })],
  };
  const n1 = { ...status, peers: [peer(2), peer(3, { lastContactMs: 9400 })] };
  expect(
    assess(viewOf({ status: n1, pool: seen, nodes: { n1, n2: node(2) } })).findings[0],
  ).toMatchObject({
    evidence: 'no response for 9.4s at 10.0.0.3:8400; it last reported a full disk',
    fix: 'free disk space on n3, then restart n3; if its machine is permanently lost: mokv member remove n3',
  });
});
