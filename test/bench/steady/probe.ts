// The other client, in a process of its own: it sets and gets one key, one call at a time. Each message
// of its parent is answered with the waits since the message before.
import { createHistogram } from 'node:perf_hooks';
import { setTimeout as delay } from 'node:timers/promises';
import { api } from '../../../src/api/gen/messages.js';
import { openConnection } from '../load/open-connection.ts';
import type { SystemName, Target } from '../load/plan.ts';
import { etcdPut, etcdRange } from '../scenarios/etcd-calls.ts';
import { mokvGet, mokvSet } from '../scenarios/mokv-calls.ts';

export interface Waits {
  readonly calls: number;
  readonly failures: number;
  readonly p99Ms: number;
  readonly longestMs: number;
}

const { system, target } = JSON.parse(process.argv[2] ?? '') as {
  system: SystemName;
  target: Target;
};
const connection = await openConnection(target);
const keys = { next: () => 'probe/00000000000000000', isExhausted: () => false };
const work = { keys, value: Buffer.alloc(128, 'v'), dice: 0 };
const calls =
  system === 'etcd'
    ? [etcdPut(work), etcdRange('linearizable')(work)]
    : [mokvSet(work), mokvGet(api.Consistency.CONSISTENCY_LINEARIZABLE)(work)];
const waits = createHistogram();
let failures = 0;
let isAsked = false;
process.on('message', () => {
  isAsked = true;
});
process.on('disconnect', () => process.exit());
for (;;) {
  for (const { path, message, failuresIn } of calls) {
    const sentMs = performance.now();
    const pieces: Buffer[] = [];
    await new Promise<void>((ended) => {
      connection.call(path, message, { data: (piece) => pieces.push(piece), ended });
      connection.flush();
    });
    waits.record(Math.ceil((performance.now() - sentMs) * 1000));
    failures += failuresIn(pieces);
    await delay(4);
  }
  if (!isAsked) continue;
  const times = { p99Ms: waits.percentile(99) / 1000, longestMs: waits.max / 1000 };
  process.send?.({ calls: waits.count, failures, ...times } satisfies Waits);
  waits.reset();
  failures = 0;
  isAsked = false;
}
