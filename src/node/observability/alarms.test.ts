import { expect, it } from 'vitest';
import { CapturedLog } from '../../../test/support/captured-log.ts';
import { Alarms } from './alarms.ts';
import { Journal } from './journal.ts';

const kind = 'damaged-file';

function setUp() {
  const log = new CapturedLog();
  const journal = new Journal(Date.now);
  return { log, journal, alarms: new Alarms(log, journal) };
}

it('logs raising and clearing once each, and shows the latest message', () => {
  const { log, journal, alarms } = setUp();
  alarms.raise({ kind, message: 'for 1 s', remedy: 'wait' });
  const [first] = alarms.raised;
  alarms.raise({ kind, message: 'for 2 s', remedy: 'act' });
  expect(alarms.raised).toEqual([
    { kind, severity: 'critical', message: 'for 2 s', remedy: 'act', sinceMs: first?.sinceMs },
  ]);
  alarms.clear(kind);
  alarms.clear(kind);
  expect(alarms.raised).toEqual([]);
  expect(log.lines.map(({ level, message }) => `${level} ${message}`)).toEqual([
    'error alarm raised',
    'info alarm ended',
  ]);
  expect(journal.after(0)).toMatchObject([
    { type: 'alarm', text: 'for 1 s', fields: { kind, state: 'raised' } },
    { type: 'alarm', text: 'ended: for 2 s', fields: { kind, state: 'ended' } },
  ]);
});

it('keeps kinds and subjects apart', () => {
  const { alarms } = setUp();
  const about = (subject: string) => ({ subject, message: subject, remedy: '' });
  alarms.raise({ kind: 'contents-differ', ...about('a') });
  alarms.set(kind, [about('a'), about('b')]);
  alarms.set(kind, [about('b'), about('c')]);
  expect(alarms.raised.map((one) => `${one.kind} ${one.subject}`)).toEqual([
    'contents-differ a',
    'damaged-file b',
    'damaged-file c',
  ]);
  expect(alarms.counts()).toContainEqual({ kind, severity: 'critical', count: 2 });
  alarms.set(kind, []);
  expect(alarms.counts()).toContainEqual({ kind, severity: 'critical', count: 0 });
});
