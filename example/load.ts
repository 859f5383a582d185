// Bulk-loads a large file of `name,value` lines, with backpressure from the cluster:
//   node example/load.ts < prices.csv
import { createInterface } from 'node:readline';
import { connect, type ImportedItem } from 'mokv';

await using kv = await connect();

async function* items(): AsyncGenerator<ImportedItem<string>> {
  for await (const line of createInterface({ input: process.stdin })) {
    const [name, value] = line.split(',', 2);
    if (name && value !== undefined) yield { key: `prices/${name}`, value };
  }
}

const { written } = await kv.import(items(), {
  patienceMs: 30_000,
  onProgress: ({ sent }) => process.stderr.write(`\r${sent}`),
});
process.stderr.write('\n');
console.log(`${written} prices`);
