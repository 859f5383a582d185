import { type Mutant, one } from './mutant.ts';

const kv = 'src/node/kv';

export const pastMutants: readonly Mutant[] = [
  one('the past: a change gets the author of the one before it', `${kv}/stamp.ts`, {
    'last.user === user &&': '',
  }),
  one('the past: changes have authors before all nodes know them', `${kv}/store.ts`, {
    "if (this.#has('authors'))\n": 'if (true)\n',
  }),
  one('the past: a snapshot loses the kept versions', `${kv}/snapshot/snapshot-reader.ts`, {
    'retention: this.#retention,': 'retention: new Retention(this.#retention.rules),',
  }),
  one('the past: a restore loses the authors', `${kv}/staged-restore.ts`, {
    'PackedItem, pack }': 'PackedItem, pack, unpack }',
    '#addRecord(record: KeyRecord): void {':
      '#addRecord(record: KeyRecord): void { const packed = record.packed(); return this.#insert(pack(keyOf(packed), { ...unpack(packed), stamp: undefined }));',
    '{ value, stamp, ': '{ value, ',
  }),
  one('the past: a counter does not go down', `${kv}/commands/increment.ts`, {
    'before + by': 'before + (by < 0n ? 0n : by)',
  }),
];
