// Preloaded into a process under test. Answers each connection to the socket LEAK_PROBE with the process's usage after
// garbage collection. Plain JavaScript, because it also runs on Node 20.
const { EventEmitter, getEventListeners } = require('node:events');
const { readdirSync } = require('node:fs');
const { Session } = require('node:inspector/promises');
const { createServer } = require('node:net');
const { dirname, join } = require('node:path');
const { setTimeout: delay } = require('node:timers/promises');
const v8 = require('node:v8');
const { runInNewContext } = require('node:vm');

const socketPath = process.env.LEAK_PROBE;
// Don't probe child processes.
delete process.env.NODE_OPTIONS;
const allocatedBytes = require(join(dirname(socketPath), 'malloc-usage.node'));

v8.setFlagsFromString('--expose-gc');
const collectGarbage = runInNewContext('gc');
// Compiling and discarding code changes the heap by more than a small leak does.
v8.setFlagsFromString('--no-flush-bytecode');
v8.setFlagsFromString('--max-optimized-bytecode-size=0');

/** Every emitter and signal that has had a listener. */
let sources = [];
const isTracked = Symbol('isTracked');

function track(prototype, method) {
  const original = prototype[method];
  prototype[method] = function (...words) {
    if (this && !Object.hasOwn(this, isTracked) && Object.isExtensible(this)) {
      Object.defineProperty(this, isTracked, { value: true });
      sources.push(new WeakRef(this));
    }
    return original.apply(this, words);
  };
}
for (const method of ['on', 'addListener', 'prependListener'])
  track(EventEmitter.prototype, method);
track(EventTarget.prototype, 'addEventListener');

function countListeners() {
  sources = sources.filter((source) => source.deref() !== undefined);
  let count = 0;
  for (const source of sources.map((one) => one.deref())) {
    const names = source instanceof EventTarget ? ['abort'] : (source.eventNames?.() ?? []);
    for (const name of names) count += getEventListeners(source, name).length;
  }
  return count;
}

/**
 * Ink caches the sizes of up to 8,192 texts, and then drops half of them at once, so its caches grow in almost every
 * batch. They are private, but the inspector can list all maps.
 */
async function findTextCaches() {
  const session = new Session();
  session.connect();
  const { result } = await session.post('Runtime.evaluate', { expression: 'Map.prototype' });
  const prototypeObjectId = result.objectId;
  const { objects } = await session.post('Runtime.queryObjects', { prototypeObjectId });
  const functionDeclaration = 'function () { globalThis.allMaps = this; }';
  await session.post('Runtime.callFunctionOn', { objectId: objects.objectId, functionDeclaration });
  session.disconnect();
  const isPrototype = (map) => Object.hasOwn(map, 'constructor');
  const caches = globalThis.allMaps.splice(0).filter((map) => !isPrototype(map) && map.maxSize);
  if (caches.length !== 2) throw new Error(`expected Ink's 2 caches, but found ${caches.length}`);
  return caches;
}

let textCaches = process.argv.includes('top') ? undefined : [];

async function measure() {
  textCaches ??= await findTextCaches();
  for (const cache of textCaches) cache.clear();
  // Finalizers run between collections, and can release more objects.
  collectGarbage();
  await delay(5);
  const listeners = countListeners();
  await delay(0);
  collectGarbage();
  const spaces = v8.getHeapSpaceStatistics().filter((one) => !/code|trusted/.test(one.space_name));
  const heapBytes = spaces.reduce((sum, space) => sum + space.space_used_size, 0);
  // Buffers are freed in the background.
  await delay(5);
  const files = readdirSync('/proc/self/fd').length;
  return {
    heapBytes,
    nativeBytes: allocatedBytes(),
    files,
    listeners,
    uptimeSeconds: process.uptime(),
  };
}

createServer({ allowHalfOpen: true }, async (socket) => socket.end(JSON.stringify(await measure())))
  .listen(socketPath)
  .unref();
