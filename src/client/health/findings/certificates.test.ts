import { expect, it } from 'vitest';
import { mokv } from '../../../api/gen/messages.js';
import { assess } from '../assess.ts';
import { accessFindings } from './access.ts';
import { certificateFindings } from './certificates.ts';

const now = Date.UTC(2026, 0, 1);

function found(nodes: Readonly<Record<string, mokv.v1.IStatusResponse>>): string[] {
  const view = {
    now,
    pool: undefined,
    status: mokv.v1.StatusResponse.create({ servers: Object.keys(nodes).map((id) => ({ id })) }),
    nodes: new Map(
      Object.entries(nodes).map(([id, status]) => [id, mokv.v1.StatusResponse.create(status)]),
    ),
  };
  return [...certificateFindings(assess(view)), ...accessFindings(assess(view))].map(
    ({ what, evidence }) => `${what}: ${evidence}`,
  );
}

it('warns about outdated, rejected or mismatched CRLs', () => {
  expect(
    found({
      n1: { revocations: { digest: 'a', dueMs: now + 1 } },
      n2: { revocations: { digest: 'a', dueMs: now - 1 } },
      n3: { revocations: { digest: 'b', refusal: 'crl.pem is empty' } },
    }),
  ).toEqual([
    'the CRL on n2 is out of date: an update was due on 2025-12-31; the current CRL remains active',
    'the CRL on n3 was rejected; the previous one remains active: crl.pem is empty',
    'the nodes have different CRLs: active CRLs: n1, n2: a; n3: b',
  ]);
});

it('warns about a node without a CRL only if other nodes have one', () => {
  expect(found({ n1: { revocations: { digest: 'a' } }, n2: {} })).toEqual([
    'the nodes have different CRLs: active CRLs: n1: a; n2: none',
  ]);
  expect(found({ n1: {}, n2: {} })).toEqual([]);
});

it('warns about a node that cannot write its audit log', () => {
  expect(found({ n1: {}, n2: { auditFailure: 'the disk is nearly full' } })).toEqual([
    'n2 cannot write its audit log: the disk is nearly full',
  ]);
});

const validFor = (use: string, fromDays: number, toDays: number) => ({
  use,
  validFromMs: now + fromDays * 86_400_000,
  expiryMs: now + toDays * 86_400_000,
});

it('warns about a one-day certificate only in the last fifth of its lifetime', () => {
  expect(
    found({
      n1: { certificates: [validFor('server', -0.7, 0.3), validFor('peer', -0.875, 0.125)] },
    }),
  ).toEqual(['the peer certificate of n1 expires in 3h0m: valid until 2026-01-01']);
});

it('warns once about an expiring CA, and about rejected files', () => {
  const certificates = [validFor('ca', -300, 9)];
  const tlsFiles = [
    { use: 'server' },
    { use: 'peer', refusal: 'key a does not match certificate b' },
  ];
  expect(found({ n1: { certificates }, n2: { certificates, tlsFiles } })).toEqual([
    'the CA of n1, n2 expires in 9d: valid until 2026-01-10',
    'the peer certificate files on n2 were rejected; the previous ones remain active: key a does not match certificate b',
  ]);
});

function findingsOf(status: mokv.v1.IStatusResponse) {
  const node = mokv.v1.StatusResponse.create({ ...status, servers: [{ id: 'n1' }] });
  return [
    ...certificateFindings(
      assess({ now, pool: undefined, status: node, nodes: new Map([['n1', node]]) }),
    ),
  ];
}

function expiringIn(days: number, use: string, managed: boolean) {
  return findingsOf({ certificates: [{ use, managed, expiryMs: now + days * 86_400_000 }] });
}

it("announces a CA's last year, without making an unmanaged cluster unhealthy", () => {
  expect(expiringIn(366, 'ca', true)).toEqual([]);
  expect(expiringIn(364, 'ca', true)).toMatchObject([{ code: 'ca-expiring', severity: 'warning' }]);
  expect(expiringIn(364, 'ca', false)).toMatchObject([{ severity: 'notice' }]);
  expect(expiringIn(3, 'ca', true)).toMatchObject([{ code: 'certificate-expiring' }]);
});

it('suggests manual renewal only for an unmanaged certificate', () => {
  expect(expiringIn(3, 'peer', false)[0]?.fix).toContain('mokv cert renew');
  expect(expiringIn(3, 'peer', true)[0]?.fix).toContain('renews it automatically');
});

it('reports a localhost certificate on a network address as a notice', () => {
  expect(findingsOf({ uncoveredHost: '10.0.0.1' })).toMatchObject([
    { severity: 'notice', fix: expect.stringContaining('--host 10.0.0.1') },
  ]);
});

it('reports a CA key that other users can read as a notice', () => {
  expect(findingsOf({ caKeyWarning: 'ca-key.pem has mode 0644' })).toMatchObject([
    { code: 'ca-key-exposed', severity: 'notice', evidence: 'ca-key.pem has mode 0644' },
  ]);
});
