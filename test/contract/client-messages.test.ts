import { rolldown } from 'rolldown';
import { expect, it } from 'vitest';
import { usedMessages } from '../../scripts/build/used-messages.ts';
import { withoutUnused } from '../../scripts/build/without-unused.ts';
import type * as Services from '../../src/api/services.ts';

it('the built client can encode every request and decode every response', async () => {
  const bundle = await rolldown({
    input: 'src/api/services.ts',
    platform: 'node',
    plugins: [withoutUnused, usedMessages('src/client/index.ts')],
  });
  const { output } = await bundle.generate({ format: 'es' });
  const code = Buffer.from(output[0].code).toString('base64');
  const services: typeof Services = await import(`data:text/javascript;base64,${code}`);
  const methods = Object.values(services).flatMap((service) => Object.values(service));
  expect(methods.length).toBeGreaterThan(40);
  for (const { path, requestSerialize, responseDeserialize } of methods) {
    expect(requestSerialize({}), path).toEqual(Buffer.alloc(0));
    expect(() => responseDeserialize(Buffer.alloc(0)), path).not.toThrow();
  }
});
