// Runs under Deno: deno-client.ts ENDPOINT OPTIONS_AS_JSON. Prints the value that it wrote and read back, or the error.
import { pathToFileURL } from 'node:url';
import type * as Library from 'mokv';

const [endpoint = '', options = ''] = process.argv.slice(2);
const { connect }: typeof Library = await import(pathToFileURL('dist/client.js').href);
try {
  await using kv = await connect(endpoint, { ...JSON.parse(options), failFast: true });
  await kv.set('deno/鍵', 'größe');
  process.stdout.write(`${(await kv.get('deno/鍵'))?.value}`);
} catch (error) {
  process.stdout.write(`${error}`);
}
