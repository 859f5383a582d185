// The leader's CPU time to check one set, with each setup of guards: node test/bench/write-gate.ts
import type { Command } from '../../src/node/kv/commands/command.ts';
import { WriteGate } from '../../src/node/server/store/gate/write-gate.ts';
import { noRules } from '../../src/shared/guards/guard.ts';
import { byteStringOfText } from '../../src/shared/keys/byte-string.ts';
import { applyAt, newStore } from '../support/kv/past-model.ts';
import { guardSetups } from './compare/guards.ts';
import { keyAt } from './load/key-source.ts';

const [keys, setsPerRound, rounds, repeats] = [100_000, 64, 4000, 7];
const value = Buffer.alloc(128, 'v');
const setOf = (at: number): Command => ({
  type: 'set',
  key: byteStringOfText(keyAt((at * 7919) % keys)),
  value,
});

for (const [setup, rules] of Object.entries(guardSetups)) {
  const store = newStore();
  applyAt(store, 1, ...Array.from({ length: keys }, (_, at) => setOf(at)));
  const guards = rules.map(([name, { quotaBytes = 0, schema, secret = false }]) => {
    return { ...noRules, name, quotaBytes, secret, schema: schema ? JSON.stringify(schema) : '' };
  });
  const change = { version: 0, name: '', subject: undefined, loginKey: '', trust: { guards } };
  applyAt(store, 1, { type: 'setSubject', ...change });
  const gate = new WriteGate(() => undefined);
  const measure = (): number => {
    let ms = 0;
    for (let round = 0; round < rounds; round += 1) {
      const waiting = Array.from({ length: setsPerRound }, (_, at) => ({
        command: setOf(round * setsPerRound + at),
        done: (error: unknown): void => {
          throw error;
        },
      }));
      const started = performance.now();
      const { clusterVersion } = store;
      const check = gate.begin({ store, term: 1, lastIndex: 0, clusterVersion, waiting });
      for (const proposal of waiting) check.admit(proposal);
      ms += performance.now() - started;
    }
    return (1000 * ms) / (rounds * setsPerRound);
  };
  const micros = Array.from({ length: repeats }, measure).sort((a, b) => a - b);
  process.stdout.write(`${setup}\t${micros[repeats >> 1]?.toFixed(2)} µs\n`);
}
