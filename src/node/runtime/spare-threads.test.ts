import { setImmediate } from 'node:timers/promises';
import { expect, it } from 'vitest';
import {
  configurationFileInUse,
  onLogThread,
  onSpareThread,
  withConfigurationFile,
} from './spare-threads.ts';

it('gives one thread each to hung config files, the log, and all other files', async () => {
  const mount = Promise.withResolvers<void>();
  const begun: string[] = [];
  const hanging = (name: string) => () => {
    begun.push(name);
    return mount.promise;
  };
  const calls = ['a.pem', 'b.pem'].map((file) => withConfigurationFile(file, hanging(file)));
  await setImmediate();
  calls.push(...['audit', 'backup'].map((name) => onSpareThread(hanging(name))));
  calls.push(onLogThread(hanging('log')));
  await setImmediate();
  const before = [[...begun], configurationFileInUse()?.file];
  mount.reject(new Error('unmounted'));
  await Promise.allSettled(calls);
  expect(before).toEqual([['a.pem', 'audit', 'log'], 'a.pem']);
  expect(begun.slice(3).sort()).toEqual(['b.pem', 'backup']);
});
