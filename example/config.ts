// Keeps a running program's configuration up to date:  node example/config.ts
// To change it while the program runs:  mokv set config/web '{"greeting":"good evening"}'
import { once } from 'node:events';
import { connect } from 'mokv';

interface Config {
  readonly greeting: string;
}

await using kv = await connect();
const stored = kv.json<Config>('config/');
await stored.create('web', { greeting: 'hello' });

// With { cacheFile: PATH }, the program can also start during an outage.
await using config = await stored.follow();
const greet = (name: string) => console.log(`${config.get('web')?.greeting}, ${name}`);
greet('Ada');

const changed = once(config, 'change');
await stored.set('web', { greeting: 'good morning' });
await changed;
greet('Ada');
