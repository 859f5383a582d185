// Loaded into a node with --import: its timers of ten minutes and more run so fast that an hour takes 24 seconds.
// Shorter ones stay, because clients and peers answer in real time.
import { syncBuiltinESMExports } from 'node:module';
import timers from 'node:timers';
import promises from 'node:timers/promises';

const longMs = 600_000;
const speed = 150;

/** `at` is the place of the time among the arguments. */
function hasten<Name extends string>(owner: Record<Name, object>, name: Name, at: number): void {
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
  hasten(globalThis, name, 1);
  hasten(timers, name, 1);
  hasten(promises, name, 0);
}
syncBuiltinESMExports();
