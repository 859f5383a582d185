// Compares the measured memory of various stores with their estimated footprint (src/node/kv/footprint.ts):
//   node test/bench/footprint.ts [MEBIBYTES] [NAME]
import { measureInSubprocess, shapes } from '../support/kv/store-shapes.ts';

const [mebibytes = '256', wanted = ''] = process.argv.slice(2);

for (const name of Object.keys(shapes).filter((each) => each.includes(wanted))) {
  const { count, footprint, heapBytes, bufferBytes, residentBytes } = await measureInSubprocess(
    name,
    Number(mebibytes),
  );
  const each = (bytes: number) => (bytes / count).toFixed(0).padStart(8);
  const columns = [
    name.padEnd(28),
    `heap ${each(heapBytes)} of ${each(footprint.heapBytes)}`,
    `with buffers ${each(heapBytes + bufferBytes)} of ${each(footprint.bytes)}`,
    `resident ${(residentBytes / 2 ** 20).toFixed(0)} MiB`,
  ];
  process.stdout.write(`${columns.join('   ')}\n`);
}
