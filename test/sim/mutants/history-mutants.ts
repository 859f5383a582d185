import { type Mutant, one } from './mutant.ts';

const kv = 'src/node/kv';

export const historyMutants: readonly Mutant[] = [
  one('history: a change inherits the previous author', `${kv}/stamp.ts`, {
    'last.user === user &&': '',
  }),
  one('history: authors are recorded before all nodes support them', `${kv}/store.ts`, {
    "if (this.#supports('authors'))\n": 'if (true)\n',
  }),
  {
    ...one('history: value types are recorded before all nodes support them', `${kv}/store.ts`, {
      "this.#supports('valueTypes')": 'true',
    }),
    unitTest: 'src/node/server/mokv/value-types.test.ts',
  },
  one('history: a snapshot loses retained versions', `${kv}/snapshot/snapshot-reader.ts`, {
    'retention: this.#retention,': 'retention: new Retention(this.#retention.rules),',
  }),
  one('history: a restore loses authors', `${kv}/staged-restore.ts`, {
    'PackedItem, pack }': 'PackedItem, pack, unpack }',
    '#addRecord(record: KeyRecord): void {':
      '#addRecord(record: KeyRecord): void { const packed = record.packed(); return this.#insert(pack(keyOf(packed), { ...unpack(packed), stamp: undefined }));',
    '{ value, stamp, ': '{ value, ',
  }),
  one('history: a counter ignores decrements', `${kv}/commands/increment.ts`, {
    'before + by': 'before + (by < 0n ? 0n : by)',
  }),
  one('expiry: a step of the wall clock shortens TTLs', 'src/node/replica/slewed-clock.ts', {
    '!isClose && this.#mayStep()': '!isClose',
  }),
];
