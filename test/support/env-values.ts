// biome-ignore-all lint/suspicious/noTemplateCurlyInString: the strings are .env syntax
import { execFileSync } from 'node:child_process';
import * as fc from 'fast-check';
import { MokvError } from '../../src/shared/errors.ts';
import { formatEnv } from '../../src/trees/formats/env-file.ts';
import { testSeed } from './seeded-random.ts';

export const commonValues = [
  '',
  '-----BEGIN KEY-----\nMIIB+/==\n-----END KEY-----\n',
  '{"key": "a\\nb", "quote": "\\"", "$ref": "#/a"}',
  'postgres://ann:p%40ss@db:5432/app?sslmode=require&a=b#c',
  '$2y$10$N9qo8uLOickgx2ZMRZoMye',
  'pa$$`w0rd`!#',
  "it's 5$ # or less!",
  "default-src 'self';\n\timg-src *",
  "'^\\d+\\.\\d+$'",
  'C:\\new\\table',
  '${PORT:8080}',
  ' größe 😀 ',
];

const syntax = [
  ..."'''\"\\\\$$#`!\n\t =:~{}()*&;anx0é😀\r\x01\x7f\x85\u2028\ufeff",
  '${X}',
  '${X:',
];
const unit = fc.oneof(
  { arbitrary: fc.constantFrom(...syntax), weight: 4 },
  fc.string({ unit: 'grapheme-ascii', minLength: 1, maxLength: 1 }),
);

async function generateValues(numRuns: number): Promise<string[]> {
  const values = await fc.sample(fc.string({ unit, maxLength: 6 }), { numRuns, seed: testSeed });
  return [...commonValues, ...values];
}

/** Generates values, and keeps those that `export -o env` accepts. */
export async function exportableValues(count: number): Promise<string[]> {
  return (await generateValues(count)).filter((value) => {
    try {
      return formatEnv(itemsOf([value]), '');
    } catch (error) {
      if (error instanceof MokvError) return false;
      throw error;
    }
  });
}

/** Generates values for `export -o sh`, including every byte but NUL next to a quote. */
export async function scriptValues(count: number): Promise<(string | Buffer)[]> {
  const bytes = Array.from({ length: 255 }, (_, at) => Buffer.of(at + 1, 0x27, at + 1));
  return [...(await generateValues(count)), ...bytes];
}

export function itemsOf(values: readonly (string | Buffer)[]) {
  return values.map((value, at) => ({ key: `V${at}`, value: Buffer.from(value) }));
}

/** Runs a script, and returns the variables as a child process inherits them. */
export function readInShell(
  shell: string,
  script: string | Buffer,
  items: readonly { key: string }[],
) {
  const input = Buffer.concat([Buffer.from(script), Buffer.from('env -0')]);
  const lines = execFileSync(shell, { input, encoding: 'latin1' }).split('\0');
  const variables = new Map(lines.map((line) => [line.split('=', 1)[0], line]));
  return items.map(({ key }) => {
    const value = variables.get(key)?.slice(key.length + 1);
    return { key, value: value === undefined ? value : Buffer.from(value, 'latin1') };
  });
}
