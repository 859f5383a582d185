import { globSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import { releasedSamples } from '../../../test/support/processes/released-build.ts';
import type { ClusterEvent, WireEvent } from './cluster-event.ts';
import { decodeEvent, encodeEvent } from './event-codec.ts';
import { formatEvent } from './format-event.ts';

it('decodes the recorded events of releases, and encodes them as it did', () => {
  for (const wire of globSync('*/events.ndjson', { cwd: releasedSamples })
    .map(dirname)
    .flatMap(recordedBy)) {
    const event = decodeEvent(wire) ?? expect.unreachable(wire.text);
    const encoded = encodeEvent(event);
    expect(encoded).toMatchObject(wire);
    expect(decodeEvent({ ...encoded, text: '' })).toEqual(event);
    expect(formatEvent(wire)).not.toMatch(/=|undefined|NaN/);
  }
});

it('formats stored admin events as sentences', () => {
  const sentences = recordedBy('c18bc58').map((wire) => formatEvent(wire).replace(/:\d+\)$/, ')'));
  expect(sentences).toEqual(
    expect.arrayContaining([
      'n1 added n2 to the cluster (reason: gossip)',
      'root created user bob (from 127.0.0.1)',
      'root created role ops (from 127.0.0.1)',
      'root undrained the node (from 127.0.0.1)',
      'root failed to hand leadership to n9: NOT_FOUND (from 127.0.0.1)',
    ]),
  );
});

const action = { code: 'admin', outcome: 'OK', actor: 'ann', origin: 'host' } as const;

it.each<[ClusterEvent, string]>([
  [
    { ...action, method: 'data/Restore', object: { file: '/my backup', with_users: 'true' } },
    'ann restored the data directory from a backup (file: /my backup, with users, from host)',
  ],
  [
    {
      ...action,
      method: '/etcdserverpb.Cluster/MemberAdd',
      object: { member: 'n4', non_voter: 'false' },
    },
    'ann added n4 to the cluster (from host)',
  ],
  [
    { ...action, method: '/mokv.v1.Cluster/Future', object: { a: '1' } },
    'Future a=1 (ann at host asked for it)',
  ],
])('formats %j with and without the new fields', (event, sentence) => {
  const wire = encodeEvent(event);
  const { method = '', outcome = '' } = wire.fields ?? {};
  expect(formatEvent(wire)).toBe(sentence);
  expect(formatEvent({ ...wire, fields: { method, outcome } })).toBe(sentence);
});

it.each(['eclipse', 'constructor', 'leader-elected'])(
  'keeps the text of an unknown or incomplete event: %s',
  (code) => {
    const wire = { type: 'leader', text: 'it is dark', cause: 'the moon', fields: { code } };
    expect(decodeEvent(wire)).toBeUndefined();
    expect(formatEvent(wire)).toBe('it is dark (the moon)');
  },
);

function recordedBy(commit: string): WireEvent[] {
  const lines = readFileSync(join(releasedSamples, commit, 'events.ndjson'), 'utf8').trim();
  return lines.split('\n').flatMap((line) => {
    const { type, text, cause, fields } = JSON.parse(line);
    // Of the events without a code, nodes store only admin events.
    return fields?.code || type === 'admin'
      ? { type, text, cause: cause ?? undefined, fields }
      : [];
  });
}
