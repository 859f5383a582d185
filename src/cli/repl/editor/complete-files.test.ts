import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { commandContext } from '../../../../test/support/cli/command-run.ts';
import { completeLine } from './complete.ts';

let directory: string;

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'mokv-complete-'));
  await mkdir(join(directory, 'conf'));
  for (const name of ['app.yml', 'my file', '.env', 'odd\x1b'])
    await writeFile(join(directory, name), '');
});

afterAll(() => rm(directory, { recursive: true }));

it.each<[string, string[]]>([
  ['apply DIR/', ['DIR/app.yml ', 'DIR/conf/', '"DIR/my file" ']],
  ['import DIR/.', ['DIR/.env ']],
  ['set k @DIR/a', ['@DIR/app.yml ']],
  ['.read DIR/c', ['DIR/conf/']],
  ['set k DIR/a', []],
  ['status @DIR/a', []],
  ['set k -- @DIR/a', []],
  ['apply DIR/gone/', []],
])('completes file names in %j', async (line, expected) => {
  const inDirectory = (text: string): string => text.replace('DIR', directory);
  const { candidates } = await completeLine(commandContext([]), inDirectory(line));
  expect(candidates.map(({ text }) => text)).toEqual(expected.map(inDirectory));
});

it('does not let the first 200 files decide what Tab inserts', async () => {
  const names = [...Array.from({ length: 200 }, (_, at) => `log-a${at}`), 'log-b'];
  for (const name of names) await writeFile(join(directory, 'conf', name), '');
  expect(await completeLine(commandContext([]), `apply ${directory}/conf/`)).toMatchObject({
    candidates: { length: 200 },
    common: `${directory}/conf/log-`,
    isCutOff: true,
  });
});
