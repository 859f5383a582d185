import { expect, it } from 'vitest';
import {
  arrive,
  exampleDashboard,
  exampleDetails,
  exampleNowMs,
} from '../../../test/support/tui/example-dashboard.ts';
import { textOf } from '../../terminal/styled-text.ts';
import { nodeLines } from './node-detail.ts';

it('formats the log, newest entry first, above the configuration', () => {
  process.env.TZ = 'UTC';
  const state = arrive(
    exampleDashboard({ size: { columns: 120, rows: 40 } }),
    exampleNowMs,
    exampleDetails,
  );
  const lines = nodeLines(state, 'n1', 116).map(textOf);
  expect(
    lines.slice(lines.indexOf('Log, newest first') + 1, lines.indexOf('Configuration')),
  ).toEqual([
    '12:03:39 WARN  peer is not responding  peer=n3 error={"message":"connection refused"}',
    '12:01:02 INFO  became the leader  term=7',
    'not JSON \\x1b[31m',
  ]);
});

it('dims a log level that it does not know', () => {
  const log = ['{"level":"constructor","time":"2026-03-14T12:01:02.000Z"}'];
  const details = exampleDetails.map((one) =>
    one.type === 'nodeDetail'
      ? { ...one, value: { ...one.value, info: { ...one.value.info, log } } }
      : one,
  );
  const state = arrive(
    exampleDashboard({ size: { columns: 120, rows: 40 } }),
    exampleNowMs,
    details,
  );
  const level = nodeLines(state, 'n1', 116)
    .flat()
    .find(({ text }) => text === 'CONSTRUCTOR ');
  expect(level?.tone).toBe('dim');
});
