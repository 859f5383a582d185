import { expect, it, onTestFinished, vi } from 'vitest';
import { UserSemaphore } from './user-semaphore.ts';

it('queues calls while slots are being released, then rejects them with the limit', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const lists = new UserSemaphore({
    what: 'lists',
    perUserMax: 1,
    perUserKey: 'lists-per-user-max',
  });
  const places = Array.from({ length: 5 }, () => lists.takeOrWait('fleet'));
  for (const place of places.slice(0, 3)) {
    using _ = await place;
    vi.advanceTimersByTime(1500);
  }
  await places[3];
  await lists.takeOrWait('other');
  vi.advanceTimersByTime(2000);
  await expect(places[4]).rejects.toMatchObject({
    code: 'RESOURCE_EXHAUSTED',
    hint: 'close some of them, or raise lists-per-user-max',
  });
});
