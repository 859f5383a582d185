// A preload module (node --import 'profiled-process.ts?FILE' program) that starts CPU profiling on SIGUSR2 and writes
// the profile to FILE on exit. --cpu-prof would mostly capture startup.
import { writeFileSync } from 'node:fs';
import { Session } from 'node:inspector';

const file = decodeURIComponent(new URL(import.meta.url).search.slice(1));
const session = new Session();
session.connect();

process.once('SIGUSR2', () => {
  session.post('Profiler.enable');
  session.post('Profiler.start');
  // The node's own exit handler may end the process.
  process.prependOnceListener('exit', () => {
    // A same-thread inspector session invokes the callback synchronously.
    session.post('Profiler.stop', (error, { profile }) => {
      if (error === null) writeFileSync(file, JSON.stringify(profile));
    });
  });
});
