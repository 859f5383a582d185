import { expect, it } from 'vitest';
import { type ErrorReason, MokvError } from '../../../shared/errors.ts';
import type { RequestId } from '../../kv-api.ts';
import { type SentWrite, WriteIds } from './write-ids.ts';

it.each<[ErrorReason, RequestId | undefined, string]>([
  ['quota', undefined, 'RESOURCE_EXHAUSTED'],
  ['quota', { client: 'mine', sequence: 1 }, 'OUTCOME_UNKNOWN'],
  ['overload', undefined, 'OUTCOME_UNKNOWN'],
])('reports %s after a lost response, with the ID %j, as %s', (reason, chosenId, code) => {
  const ids = new WriteIds(() => 'client');
  const write: SentWrite = {
    id: undefined,
    chosenId,
    needsId: false,
    sentId: undefined,
    unknown: undefined,
  };
  ids.prepare(write, 0);
  ids.handleFailure(write, new MokvError('OUTCOME_UNKNOWN', 'lost'), 0);
  const refusal = new MokvError('RESOURCE_EXHAUSTED', 'no', { metadata: { reason } });
  expect(ids.finalError(write, refusal)).toMatchObject({ code });
});
