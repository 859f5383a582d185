import { expect, it } from 'vitest';
import { Shutdown } from './shutdown.ts';

const never = () => new Promise<void>(() => undefined);
const deadline = { ms: 10, dataDir: '/data' };

it('stops other components while a writer flushes, and waits for the writer last', async () => {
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

it('attributes a hung write to the disk', async () => {
  const shutdown = new Shutdown();
  shutdown.addWriter(never);
  await expect(shutdown.stop(deadline)).rejects.toMatchObject({
    code: 'DISK',
    message: 'shutdown timed out after 0.01 s: a write to /data is still pending',
  });
});

it('does not blame the disk for another hung component, and still stops the rest', async () => {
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
