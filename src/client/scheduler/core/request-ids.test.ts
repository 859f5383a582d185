import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { RequestIds } from './request-ids.ts';

describe('RequestIds', () => {
  it('numbers requests and reports the lowest one without a response', () => {
    const ids = new RequestIds(() => 'me');
    const [first, second, third] = [ids.open(), ids.open(), ids.open()];
    expect(ids.toMessage(third)).toEqual({ client: 'me', sequence: 3, firstOpen: 1 });
    ids.close(first);
    expect(ids.toMessage(third)).toEqual({ client: 'me', sequence: 3, firstOpen: 2 });
    ids.close(second);
    ids.close(third);
    expect(ids.toMessage(ids.open())).toEqual({ client: 'me', sequence: 4, firstOpen: 4 });
  });

  it('changes the client name before the cluster would evict an open ID', () => {
    const ids = new RequestIds(() => 'me');
    const stuck = ids.open();
    for (let count = 0; count < 511; count += 1) ids.close(ids.open());
    const next = ids.open();
    expect(next).toEqual({ client: 'me.2', sequence: 1 });
    expect(ids.toMessage(stuck)).toEqual({ client: 'me', sequence: 1, firstOpen: 1 });
    ids.close(stuck);
    expect(ids.open()).toEqual({ client: 'me.2', sequence: 2 });
  });

  it('reports the lowest open ID regardless of closing order', async () => {
    await fc.assert(
      fc.property(fc.array(fc.option(fc.nat(600), { nil: 'open' as const })), (steps) => {
        const ids = new RequestIds(() => 'me');
        const open = new Set<number>();
        for (const step of steps) {
          if (step === 'open') open.add(ids.open().sequence);
          else {
            ids.close({ client: 'me', sequence: step });
            open.delete(step);
          }
          const [firstOpen = 1000] = open;
          const last = steps.length + 1;
          const { firstOpen: told } = ids.toMessage({ client: 'me', sequence: last });
          if (open.size > 0) expect(told).toBe(firstOpen);
        }
      }),
    );
  });

  it('keeps a limited number of IDs with unknown outcomes open', () => {
    const ids = new RequestIds(() => 'me');
    for (let count = 0; count < 64; count += 1) ids.leaveUnresolved(ids.open());
    expect(ids.toMessage(ids.open()).firstOpen).toBe(1);
    ids.leaveUnresolved(ids.open());
    expect(ids.toMessage(ids.open()).firstOpen).toBe(2);
  });

  it('omits firstOpen for a caller-supplied ID', () => {
    const ids = new RequestIds(() => 'me');
    expect(ids.toMessage({ client: 'you', sequence: 9 })).toEqual({ client: 'you', sequence: 9 });
  });
});
