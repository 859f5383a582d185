import { expect, it } from 'vitest';
import { toCallStatus } from '../../../api/error-status.ts';
import { statusCodes } from '../../../api/status.ts';
import { quotaError } from '../../../shared/guards/guard.ts';
import { toRejectionError } from '../../replica/proposals.ts';
import { tooManyConnections } from '../grpc/listener/connection-slots.ts';
import { stalledRequestError, throwResponseLost } from '../memory/call-memory.ts';
import { UserSemaphore } from '../memory/user-semaphore.ts';
import { toEtcdStatus } from './errors.ts';

function secondWatch(perUserMax: number, totalMax: number): void {
  const slots = new UserSemaphore({ what: 'watches', perUserMax, totalMax });
  slots.take('app');
  slots.take('app');
}

function statusOf(fail: () => unknown) {
  try {
    return toEtcdStatus(toCallStatus(fail()));
  } catch (error) {
    return toEtcdStatus(toCallStatus(error));
  }
}

it.each([
  ['connections', () => tooManyConnections({ limit: 'connections-max', open: 1, max: 1 })],
  ['watches', () => secondWatch(2, 1)],
  ['watches, all of one user', () => secondWatch(1, 1)],
  ['memory', stalledRequestError],
])('reports a node at its limit of %s as unavailable', (_, fail) => {
  expect(statusOf(fail).code).toBe(statusCodes.UNAVAILABLE);
});

it.each([
  ["a user's limit", () => secondWatch(1, 2)],
  ['a quota', () => quotaError({ name: 'app/', quotaBytes: 1 }, 1)],
  ['a backlog of the cluster', () => toRejectionError({ type: 'overloaded' })],
])('keeps the status of %s', (_, fail) => {
  expect(statusOf(fail).code).toBe(statusCodes.RESOURCE_EXHAUSTED);
});

it('does not report an applied write as refused', () => {
  const { details } = statusOf(() => throwResponseLost(stalledRequestError()));
  expect(details).toBe('etcdserver: request timed out');
});
