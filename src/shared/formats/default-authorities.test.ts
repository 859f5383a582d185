import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { lazyRootsFlags } from './default-authorities.ts';

function trusted(flags: readonly string[], env: Record<string, string>): string[] {
  const program = `
    import { getCACertificates } from 'node:tls';
    import { defaultAuthorities } from '${new URL('default-authorities.ts', import.meta.url)}';
    console.log(JSON.stringify(defaultAuthorities() ?? getCACertificates('default')));`;
  const words = [...flags, '--input-type=module', '--eval', program];
  return JSON.parse(execFileSync(process.execPath, words, { env, encoding: 'utf8' }));
}

it.each([{}, { NODE_USE_SYSTEM_CA: '1' }])("restores Node's default CAs with %o", (env) => {
  const usual = trusted([], env);
  expect(usual.length).toBeGreaterThan(50);
  expect(trusted(lazyRootsFlags, env)).toEqual(usual);
});

it("leaves a user's own --use-openssl-ca in effect", () => {
  expect(trusted(['--use-openssl-ca'], {})).toEqual([]);
});
