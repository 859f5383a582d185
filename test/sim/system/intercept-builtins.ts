import fs from 'node:fs';
import { registerHooks, syncBuiltinESMExports } from 'node:module';
import os from 'node:os';
import timers from 'node:timers';
import { loadLevelDb } from '../../../src/node/storage/log-database.ts';
import { call, fileCalls, type Handle } from './file-calls.ts';
import { currentSystem, type System } from './system.ts';

let diverted: Promise<unknown> | undefined;

/**
 * Patches the Node.js file, timer and clock APIs so that code inside a simulated system uses simulated versions. This
 * lets the storage, read path and watches run unmodified. Other code still gets the real APIs, except for LevelDB.
 */
export async function interceptBuiltins(): Promise<void> {
  diverted ??= divertAll();
  await diverted;
}

function divertAll(): Promise<unknown> {
  interceptFiles();
  interceptTime();
  separateIntervals();
  syncBuiltinESMExports();
  const level = import.meta.resolve('./level.ts');
  registerHooks({
    resolve: (specifier, context, next) =>
      specifier === 'level' ? { url: level, shortCircuit: true } : next(specifier, context),
  });
  // Preload the module, because its first import takes real time.
  return loadLevelDb();
}

function interceptFiles(): void {
  const calls = new Map<string, Simulated>(Object.entries(fileCalls));
  for (const [name, real] of Object.entries(fs.promises)) {
    if (typeof real !== 'function') continue;
    const simulated = calls.get(name);
    divert(fs.promises, name, (system, ...rest) => {
      if (simulated === undefined) throw new Error(`file-calls.ts does not implement ${name}`);
      return call(system, () => simulated(system, ...rest));
    });
  }
  type Done = (error: unknown, result?: unknown) => void;
  divert(fs, 'stat', (_, ...[path, , done]: [string, object, Done]) => {
    fs.promises.stat(path).then((stats) => done(null, stats), done);
  });
  divert(fs, 'writev', (_, ...[handle, parts, at, done]: [Handle, Buffer[], number, Done]) => {
    handle.writev(parts, at).then((bytes) => done(null, bytes), done);
  });
}

function interceptTime(): void {
  for (const owner of [globalThis, timers]) {
    divert(owner, 'setTimeout', (system, work: () => void, ms: number) =>
      Timer.once(system, ms, work),
    );
    divert(owner, 'setInterval', (system, work: () => void, ms: number) =>
      Timer.every(system, ms, work),
    );
    divert(owner, 'setImmediate', (system, work: () => void) => Timer.once(system, 0, work));
    for (const name of ['clearTimeout', 'clearInterval']) {
      divert(owner, name, (_, timer: Timer | undefined) => timer?.cancel());
    }
  }
  const delay = (system: System, ms = 0) => new Promise<void>((done) => system.setTimer(ms, done));
  divert(timers.promises, 'setTimeout', delay);
  divert(timers.promises, 'setImmediate', (system) => delay(system, system.turnMs()));
  divert(Date, 'now', ({ clock }) => clock.wall());
  divert(performance, 'now', ({ clock }) => clock.now());
  divert(os, 'uptime', ({ clock }) => clock.uptime());
  // Report an idle event loop, since running code takes no virtual time.
  divert(performance, 'eventLoopUtilization', () => ({ active: 0 }));
}

/** Intervals share a timer if they see the same `setTimeout`, so each simulated process gets its own copy. */
function separateIntervals(): void {
  let shared = setTimeout;
  const copies = new WeakMap<System, unknown>();
  Object.defineProperty(globalThis, 'setTimeout', {
    get: () => {
      const system = currentSystem.getStore();
      if (system === undefined) return shared;
      if (!copies.has(system)) copies.set(system, shared.bind(undefined));
      return copies.get(system);
    },
    set: (replacement) => {
      shared = replacement;
    },
  });
}

type Simulated = (system: System, ...rest: never[]) => unknown;

function divert(owner: object, name: string, simulated: Simulated): void {
  const real = Reflect.get(owner, name);
  const either = (...rest: never[]): unknown => {
    const system = currentSystem.getStore();
    return system === undefined ? real.apply(owner, rest) : simulated(system, ...rest);
  };
  // Inherit from the real function so that `promisify` finds its custom properties.
  Reflect.set(owner, name, Object.setPrototypeOf(either, real));
}

/** A simulated `NodeJS.Timeout`. */
class Timer {
  readonly #set: () => () => void;
  #cancel: (() => void) | undefined;

  static once(system: System, delayMs: number, work: () => void): Timer {
    return new Timer(() => system.setTimer(delayMs, work));
  }

  static every(system: System, intervalMs: number, work: () => void): Timer {
    const timer = Timer.once(system, intervalMs, () => {
      timer.refresh();
      work();
    });
    return timer;
  }

  private constructor(set: () => () => void) {
    this.#set = set;
    this.#cancel = set();
  }

  cancel(): void {
    this.#cancel?.();
    this.#cancel = undefined;
  }

  /** Restarts the timer unless it was canceled. */
  refresh(): void {
    this.#cancel?.();
    this.#cancel &&= this.#set();
  }

  ref(): this {
    return this;
  }

  unref(): this {
    return this;
  }
}
