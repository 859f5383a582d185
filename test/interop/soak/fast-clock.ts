// Preloaded into a node with --import. Accelerates timers of ten minutes or more so that an hour takes 24 seconds.
// Shorter timers are unchanged, because clients and peers respond in real time.
import { syncBuiltinESMExports } from 'node:module';
import timers from 'node:timers';
import promises from 'node:timers/promises';

const longMs = 600_000;
const speed = 150;

/** `at` is the index of the delay argument. */
function accelerate<Name extends string>(
  owner: Record<Name, object>,
  name: Name,
  at: number,
): void {
  owner[name] = new Proxy(owner[name], {
    apply(timer: () => unknown, self, args) {
      return Reflect.apply(
        timer,
        self,
        args[at] >= longMs ? args.with(at, args[at] / speed) : args,
      );
    },
  });
}

for (const name of ['setTimeout', 'setInterval'] as const) {
  accelerate(globalThis, name, 1);
  accelerate(timers, name, 1);
  accelerate(promises, name, 0);
}
syncBuiltinESMExports();
