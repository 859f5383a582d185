import { expect, it } from 'vitest';
import { type AuditRecord, formatAuditLine } from './audit-record.ts';

it('escapes terminal and bidirectional controls, and keeps their values', () => {
  const text = 'a\x1b\x9b\u202e';
  const record: AuditRecord = {
    time: '2027-01-01T00:00:00.000Z',
    node: 'n1',
    kind: 'write',
    actor: { user: text, address: '127.0.0.1:1' },
    method: 'Set',
    object: { key: text },
    outcome: 'OK',
  };
  const line = formatAuditLine(record);
  expect(line).toMatch(/^[ -~]+\n$/);
  expect(JSON.parse(line)).toEqual(record);
});
