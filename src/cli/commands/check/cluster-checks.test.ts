import { describe, expect, it } from 'vitest';
import { completeStatus } from '../../../../test/support/client/complete-status.ts';
import * as example from '../../../../test/support/client/example-view.ts';
import type { mokv } from '../../../api/gen/messages.js';
import { assess } from '../../../client/health/assess.ts';
import { renderChecks } from './check.ts';
import { clusterChecks, type Thresholds, worstOf } from './cluster-checks.ts';

const now = Date.UTC(2026, 0, 1);
const dayMs = 86_400_000;
const thresholds = { maxLag: 10, maxContact: 2000, certWarn: undefined, voters: undefined };

const healthy: mokv.v1.IStatusResponse = {
  nodeId: 'n1',
  role: 'leader',
  leaderId: 'n1',
  term: 3,
  commitIndex: 100,
  lastIndex: 100,
  ready: true,
  certificateExpiryMs: now + 30.5 * dayMs,
  servers: ['n1', 'n2', 'n3'].map((id) => ({ id, addr: `${id}:1`, voter: true })),
  peers: ['n2', 'n3'].map((id) => ({ id, matchIndex: 100, lastContactMs: 20 })),
};

describe('clusterChecks', () => {
  it('does not report lost quorum if only this client cannot reach the leader', () => {
    const follower = { role: 'follower', leaderId: 'n2', peers: [], leaderContactMs: 20 };
    expect(checksOf(follower).slice(0, 2)).toMatchObject([
      { state: 'warning', text: 'cannot reach the leader n2, so the quorum state is unknown' },
      { state: 'warning', text: 'quorum status unknown' },
    ]);
    expect(worstOf(checksOf({ ...follower, leaderContactMs: 900 }))).toBe('critical');
  });

  it('does not count a voter that responds but cannot vote', () => {
    const peers = healthy.peers?.map((peer) => ({ ...peer, withholdsVote: peer.id === 'n3' }));
    expect(checksOf({ peers: peers ?? [] })[1]).toMatchObject({
      state: 'warning',
      text: '2 of 3 voters can vote, 2 needed',
    });
  });

  it("uses the leader's assessment of lag unless an entry limit is set", () => {
    const peers = [
      { id: 'n2', matchIndex: 1, lastContactMs: 20, behind: false },
      { id: 'n3', matchIndex: 4999, lastContactMs: 20, behind: true },
    ];
    const status = { commitIndex: 5000, lastIndex: 5000, peers };
    const [, quorum, , lag] = checksOf(status, { maxLag: undefined });
    expect([quorum, lag]).toMatchObject([
      { state: 'warning', text: '2 of 3 voters current, 2 needed' },
      { state: 'warning', text: 'n3 is 1 entry behind', value: 4999 },
    ]);
    expect(checksOf(status)[3]?.text).toBe('n2 is 4999 entries behind');
  });

  it('blames rapid elections, not the voters that the newest leader has yet to reach', () => {
    const peers = [2, 3].map((number) =>
      example.peer(number, { matchIndex: 0, lastContactMs: null }),
    );
    const status = { ...example.status, peers };
    const current = { term: 7, lagMs: 0 };
    const nodes = { n1: status, n2: example.node(2, current), n3: example.node(3, current) };
    const rapidElections = {
      observer: 'n1',
      count: 6,
      spanMs: 900,
      firstTerm: 2,
      lastTerm: 7,
      leaders: ['n1', 'n2'],
    };
    const checks = clusterChecks(
      assess({ ...example.viewOf({ status, nodes }), rapidElections }),
      thresholds,
    );
    expect(checks.filter(({ state }) => state !== 'ok')).toMatchObject([
      { name: 'leader', state: 'warning', text: expect.stringContaining('keeps changing') },
    ]);
  });

  it('passes a healthy cluster', () => {
    expect(checksOf({})).toEqual([
      { name: 'leader', state: 'ok', text: 'n1 is leader in term 3', value: 1 },
      { name: 'quorum', state: 'ok', text: '3 of 3 voters in contact, 2 needed', value: 3 },
      { name: 'voters', state: 'ok', text: '3 voters', value: 3 },
      { name: 'lag', state: 'ok', text: 'lag 0', value: 0 },
      { name: 'contact', state: 'ok', text: 'last contact 20ms ago', value: 20 },
      {
        name: 'certificate',
        state: 'ok',
        text: 'earliest certificate (n1) expires in 30d',
        value: 30,
      },
      { name: 'ready', state: 'ok', text: '1 node ready; not checked from here: n2, n3', value: 1 },
      { name: 'access', state: 'ok', text: 'access rules match', value: 0 },
      { name: 'audit', state: 'ok', text: 'audit logs are being written', value: 0 },
      { name: 'alarms', state: 'ok', text: 'no alarms', value: 0 },
    ]);
  });

  it.each<[string, mokv.v1.IStatusResponse, Partial<Thresholds & { certWarn: number }>, string]>([
    [
      'no leader',
      { role: 'follower', leaderId: '', peers: [] },
      {},
      'critical there is no leader: reads and writes are unavailable',
    ],
    [
      'an unresponsive voter',
      { peers: peers(100, 20, 100, 9400) },
      {},
      'warning 2 of 3 voters in contact, 2 needed',
    ],
    [
      'two unresponsive voters',
      { peers: peers(100, 3000, 100, 9400) },
      {},
      'critical 1 of 3 voters in contact, 2 needed',
    ],
    ['too few voters', {}, { voters: 5 }, 'critical 3 voters, expected 5'],
    ['lag', { peers: peers(80, 20, 100, 20) }, {}, 'warning n2 is 20 entries behind'],
    [
      'silence',
      {},
      { maxContact: 10 },
      'warning n2 has not responded for 20ms; n3 has not responded for 20ms',
    ],
    [
      'a certificate that expires soon',
      {},
      { certWarn: 31 * dayMs },
      'warning the server certificate of n1 expires in 30d',
    ],
    [
      'an expired certificate',
      { certificateExpiryMs: now - 1 },
      {},
      'critical the server certificate of n1 has expired',
    ],
    [
      'a CA that expires soon, but not a short-lived certificate that expires sooner',
      {
        certificates: [
          { use: 'server', validFromMs: now - dayMs, expiryMs: now + 2 * dayMs },
          { use: 'ca', validFromMs: now - 900 * dayMs, expiryMs: now + 9 * dayMs },
        ],
      },
      {},
      'warning the CA of n1 expires in 9d',
    ],
    [
      'rejected certificate files',
      { tlsFiles: [{ use: 'peer', refusal: 'the key is of another certificate' }] },
      {},
      'warning the peer certificate files on n1 were rejected; the previous ones remain active',
    ],
    [
      'a node that is not ready',
      { ready: false, notReadyReason: 'replaying' },
      {},
      'warning not ready: n1 (replaying)',
    ],
    ['an alarm', { alarms: [{ severity: 'warning', message: 'slow' }] }, {}, 'warning n1: slow'],
    [
      'a critical alarm among others',
      { alarms: [{ message: 'slow' }, { severity: 'critical', message: 'damaged' }] },
      {},
      'critical n1: damaged; n1: slow',
    ],
    ['a full disk', { auditFailure: 'ENOSPC' }, {}, 'warning n1 cannot write its audit log'],
  ])('reports %s', (_, status, given, expected) => {
    const wrong = checksOf(status, given)
      .filter(({ state }) => state !== 'ok')
      .map(({ state, text }) => `${state} ${text}`);
    expect(wrong).toContain(expected);
  });

  it.each([
    [
      'other',
      { n1: 'a', n2: 'b', n3: 'a' },
      'warning access rules on n2 differ from those on n1, n3',
    ],
    ['different', { n1: 'a', n2: 'b' }, 'warning access rules differ between n1, n2'],
    ['matching or unknown', { n1: 'a', n3: 'a' }, 'ok access rules match'],
    [
      'refused',
      { n1: 'a', n2: 'a!' },
      'warning the access control files on n2 were rejected; the previous rules remain active',
    ],
  ])('finds nodes with %s access rules', (_, digests, expected) => {
    const nodes = new Map(
      Object.entries(digests).map(([id, digest]) => {
        const accessRules = { digest: digest[0] ?? '', refusal: digest.slice(1), hasAdmin: true };
        return [id, completeStatus({ ...healthy, nodeId: id, accessRules })];
      }),
    );
    const status = completeStatus(healthy);
    const checks = clusterChecks(assess({ status, pool: undefined, nodes, now }), thresholds);
    const check = checks.find(({ name }) => name === 'access');
    expect(`${check?.state} ${check?.text}`).toBe(expected);
  });

  it('does not warn about a single voter', () => {
    const servers = [{ id: 'n1', addr: 'n1:1', voter: true }];
    expect(worstOf(checksOf({ servers, peers: [] }))).toBe('ok');
  });
});

describe('renderChecks', () => {
  it('renders one Nagios line, most severe first', () => {
    const checks = checksOf({
      ready: false,
      drained: true,
      notReadyReason: 'drained',
      peers: peers(100, 3000, 100, 9400),
    });
    expect(renderChecks(checks, 'nagios')).toBe(
      'MOKV CRITICAL - 1 of 3 voters in contact, 2 needed; n2 has not responded for 3.0s; n3 has not responded for 9.4s; not ready: n1 (drained)' +
        ' | leader=1 quorum=1 voters=3 lag=0 contact=9400 certificate=30 ready=0 access=0 audit=0 alarms=0\n',
    );
  });

  it('renders two Prometheus metric families', () => {
    const lines = renderChecks(checksOf({ ready: false }), 'prometheus').split('\n');
    expect(lines.slice(0, 3)).toEqual([
      '# HELP mokv_check_state Check state: 0 = ok, 1 = warning, 2 = critical.',
      '# TYPE mokv_check_state gauge',
      'mokv_check_state{check="leader"} 0',
    ]);
    expect(lines).toContain('mokv_check_state{check="ready"} 1');
    expect(lines).toContain('mokv_check_value{check="certificate"} 30');
  });
});

/** Builds peer progress for n2 and n3 from their match indexes and last contact times. */
function peers(match2: number, contact2: number, match3: number, contact3: number) {
  return [
    { id: 'n2', matchIndex: match2, lastContactMs: contact2 },
    { id: 'n3', matchIndex: match3, lastContactMs: contact3 },
  ];
}

function checksOf(
  differences: mokv.v1.IStatusResponse,
  given: Partial<Thresholds & { certWarn: number }> = {},
) {
  const status = completeStatus({ ...healthy, ...differences });
  const nodes = new Map([[status.nodeId, status]]);
  return clusterChecks(
    assess({ status, pool: undefined, nodes, now, certWarnMs: given.certWarn }),
    { ...thresholds, ...given },
  );
}
