import { status } from '@grpc/grpc-js';
import { beforeEach, describe, expect, it } from 'vitest';
import { CapturedLog } from '../../../../test/support/captured-log.ts';
import { MokvError } from '../../../shared/errors.ts';
import { Journal } from '../../observability/journal.ts';
import { permissionDenied } from '../access/denials.ts';
import { createAccessLogger, createDenialRecorder } from './access-log.ts';
import type { CallRecord } from './interceptor.ts';

const onlyFile = { subjects: new Map(), mayBeStaleFor: () => false };

const served: CallRecord = {
  method: '/api.KV/Get',
  user: 'root',
  peer: '127.0.0.1:4242',
  code: status.OK,
  durationMs: 1.23456,
  error: undefined,
  key: 'a\n',
};
const facts = { method: '/api.KV/Get', user: 'root', peer: '127.0.0.1:4242', ms: 1.235 };

describe('createAccessLogger', () => {
  let log: CapturedLog;

  beforeEach(() => {
    log = new CapturedLog();
  });

  it('logs each successful call at debug level, with its key escaped', () => {
    createAccessLogger(log)(served);
    createAccessLogger(log)({ ...served, key: undefined });
    expect(log.lines).toEqual([
      { level: 'debug', facts: { ...facts, code: 'OK', key: '"a\\n"' }, message: 'call' },
      { level: 'debug', facts: { ...facts, code: 'OK' }, message: 'call' },
    ]);
  });

  it('logs why a call was rejected, without the key', () => {
    const error = new MokvError('NO_LEADER', 'no leader is known');
    createAccessLogger(log)({ ...served, code: status.UNAVAILABLE, error });
    expect(log.lines).toEqual([
      {
        level: 'info',
        facts: { ...facts, code: 'UNAVAILABLE', reason: 'NO_LEADER' },
        message: 'call',
      },
    ]);
  });

  it('logs unexpected errors in full', () => {
    const error = new TypeError('x is undefined');
    createAccessLogger(log)({ ...served, code: status.INTERNAL, error });
    expect(log.lines).toEqual([
      { level: 'error', facts: { ...facts, code: 'INTERNAL', error }, message: 'call' },
    ]);
  });
});

it('records the user and method of a denial, but not the key', () => {
  const journal = new Journal(() => 1);
  createDenialRecorder(journal)({
    method: '/api.KV/Get',
    user: 'anna',
    peer: '127.0.0.1:4242',
    durationMs: 1,
    code: status.PERMISSION_DENIED,
    key: 'secret/a',
    error: permissionDenied(onlyFile, 'anna', 'consume', 'secret/a'),
  });
  const events = journal.after(0);
  expect(events.map(({ text }) => text)).toEqual(['user "anna" was denied /api.KV/Get']);
  expect(JSON.stringify(events)).not.toContain('secret');
});
