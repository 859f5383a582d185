import { expect, it } from 'vitest';
import { CapturedLog } from '../../../../test/support/captured-log.ts';
import { MokvError } from '../../../shared/errors.ts';
import { scaleReader } from './stateful-set.ts';

const set = { metadata: {}, spec: { replicas: 3 }, status: { replicas: 5 } };
const gone = { name: 'kv', replicas: 0, pods: 0 };

it.each([
  ['a StatefulSet that is scaling down', set, { name: 'kv', replicas: 3, pods: 5 }, 0],
  [
    'a StatefulSet that is being deleted',
    { ...set, metadata: { deletionTimestamp: 'now' } },
    gone,
    0,
  ],
  ['none', undefined, gone, 1],
  ['a refusal', new MokvError('PERMISSION_DENIED', 'no'), undefined, 1],
  ['a missing response', new MokvError('UNAVAILABLE', 'down'), undefined, 1],
])('reads %s, and warns about it once at most', async (_, answer, scale, warnings) => {
  const log = new CapturedLog();
  const get = async <Found>() => {
    if (answer instanceof Error) throw answer;
    return answer as Found;
  };
  const read = scaleReader({ get }, 'kv', log);
  expect([await read(), await read()]).toEqual([scale, scale]);
  expect(log.lines).toHaveLength(warnings);
});

it('treats the StatefulSet as deleted only after persistent permission errors', async () => {
  let isRefused = true;
  const get = async <Found>() => {
    if (isRefused) throw new MokvError('PERMISSION_DENIED', 'no');
    return set as Found;
  };
  const read = scaleReader({ get }, 'kv', new CapturedLog());
  const readOften = (times: number) => Promise.all(Array.from({ length: times }, read));
  expect(await readOften(29)).not.toContainEqual(gone);
  isRefused = false;
  await read();
  isRefused = true;
  expect(await readOften(29)).not.toContainEqual(gone);
  expect(await read()).toEqual(gone);
});
