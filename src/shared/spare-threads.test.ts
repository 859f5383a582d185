import { setImmediate } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { configurationFileInUse, onSpareThread, withConfigurationFile } from './spare-threads.ts';

it('gives configuration files that hang one thread, and all that hangs three', async () => {
  const mount = Promise.withResolvers<void>();
  const begun: string[] = [];
  const hanging = (name: string) => () => {
    begun.push(name);
    return mount.promise;
  };
  const calls = ['a.pem', 'b.pem'].map((file) => withConfigurationFile(file, hanging(file)));
  await setImmediate();
  calls.push(...['log', 'audit', 'backup'].map((name) => onSpareThread(hanging(name))));
  await setImmediate();
  const before = [[...begun], configurationFileInUse()?.file];
  mount.reject(new Error('unmounted'));
  await Promise.allSettled(calls);
  expect(before).toEqual([['a.pem', 'log', 'audit'], 'a.pem']);
  expect(begun.slice(3).sort()).toEqual(['b.pem', 'backup']);
});
