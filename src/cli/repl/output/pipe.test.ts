import { expect, it } from 'vitest';
import { commandContext } from '../../../../test/support/cli/command-run.ts';
import { runPipe } from './pipe.ts';

const files = { cacert: 'ca.pem', cert: 'c.pem', key: 'k.pem' };

it.each([
  [
    { endpoints: 'a:1', token: 'secret', inherited: [{ endpoints: 'b:1,c:1', ...files }] },
    'CACERT=ca.pem CERT=c.pem ENDPOINTS=b:1,c:1 KEY=k.pem',
  ],
  [{ endpoints: 'a:1', ...files, inherited: [{ insecure: true }] }, 'ENDPOINTS=a:1 INSECURE=true'],
  [{ token: 'secret', inherited: [{ endpoints: 'b:1' }] }, 'ENDPOINTS=b:1 TOKEN=secret'],
  [
    { ...files, inherited: [{ endpoints: 'b:1', tokenFile: 't' }] },
    'CACERT=ca.pem ENDPOINTS=b:1 TOKEN_FILE=t',
  ],
])('a program after | gets only the settings in use of %j', async (environment, expected) => {
  const context = commandContext([], { environment });
  const names = ['CACERT', 'CERT', 'ENDPOINTS', 'INSECURE', 'KEY', 'TOKEN', 'TOKEN_FILE'];
  const script = `echo ${names.map((name) => `\${MOKV_${name}+${name}=$MOKV_${name}}`).join(' ')}`;
  expect(await runPipe(context, script, async () => 0, context)).toBe(0);
  expect(context.stdout.text).toBe(`${expected}\n`);
});
