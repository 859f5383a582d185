// Preloaded into a process under test. Answers each connection to the socket LEAK_PROBE with the process's usage after
// garbage collection.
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

/** Lists all objects of a built-in class, including private ones. */
async function findAll({ name }) {
  const session = new Session();
  session.connect();
  const { result } = await session.post('Runtime.evaluate', { expression: `${name}.prototype` });
  const prototypeObjectId = result.objectId;
  const { objects } = await session.post('Runtime.queryObjects', { prototypeObjectId });
  const functionDeclaration = 'function () { globalThis.found = this; }';
  await session.post('Runtime.callFunctionOn', { objectId: objects.objectId, functionDeclaration });
  session.disconnect();
  return globalThis.found.splice(0).filter((one) => !Object.hasOwn(one, 'constructor'));
}

let caches;

/** These buffers have caps, but their sizes vary by more than a leak would add. */
async function emptyDashboardBuffers() {
  // Ink caches the sizes of up to 8,192 texts, and then drops half of them at once.
  caches ??= (await findAll(Map)).filter((map) => map.maxSize);
  if (caches.length !== 2) throw new Error(`expected Ink's 2 caches, but found ${caches.length}`);
  for (const cache of caches) cache.clear();
  // The number of past states in 15 minutes depends on the timing of the polls. React also keeps earlier lists.
  const histories = (await findAll(Array)).filter((list) => list[0]?.heard && list[0].quorum);
  if (histories.length === 0) throw new Error("found no list of the dashboard's past states");
  for (const history of histories) history.splice(0, history.length - 1);
}

function usedHeapBytes() {
  const spaces = v8.getHeapSpaceStatistics().filter((one) => !/code|trusted/.test(one.space_name));
  return spaces.reduce((sum, space) => sum + space.space_used_size, 0);
}
// Readings can be too high until this code has warmed up, which can hide a leak.
for (let count = 0; count < 100; count += 1) usedHeapBytes();

async function measure() {
  if (process.argv.includes('top')) await emptyDashboardBuffers();
  // Finalizers run between collections, and can release more objects.
  collectGarbage();
  await delay(5);
  const listeners = countListeners();
  await delay(0);
  collectGarbage();
  const heapBytes = usedHeapBytes();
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
