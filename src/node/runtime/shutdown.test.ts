import { expect, it } from 'vitest';
import { Shutdown } from './shutdown.ts';

const never = () => new Promise<void>(() => undefined);
const deadline = { ms: 10, dataDir: '/data' };

it('stops the other parts while one writes, and waits for that one at the end', async () => {
  const shutdown = new Shutdown();
  const stopped: string[] = [];
  const first = Promise.withResolvers<void>();
  shutdown.add(() => {
    stopped.push('first');
    setImmediate(first.resolve);
  });
  shutdown.addWriter(() => first.promise.then(() => void stopped.push('writer')));
  shutdown.add(() => Promise.reject(new Error('the last one fails')));
  await expect(shutdown.stop()).rejects.toThrow('the last one fails');
  expect(stopped).toEqual(['first', 'writer']);
});

it('blames the disk for a write that does not return', async () => {
  const shutdown = new Shutdown();
  shutdown.addWriter(never);
  await expect(shutdown.stop(deadline)).rejects.toMatchObject({
    code: 'DISK',
    message: 'the stop was given up after 0.01 s: a write to /data has not returned',
  });
});

it('does not blame it for another part that hangs, and still tells the rest to stop', async () => {
  const shutdown = new Shutdown();
  let isClosed = false;
  shutdown.addWriter(() => {
    isClosed = true;
    return never();
  });
  shutdown.add(never);
  await expect(shutdown.stop(deadline)).rejects.toMatchObject({ code: 'INTERNAL' });
  expect(isClosed).toBe(true);
});
