// `npm test` covers Node.js and sh, in src/trees/formats/env-file.test.ts.
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { formatEnv, formatShell } from '../../../src/trees/formats/env-file.ts';
import { exportableValues, itemsOf, readInShell, scriptValues } from '../../support/env-values.ts';
import { hasProgram } from '../../support/prerequisites.ts';
import { cachedInstall } from '../soak/clients.ts';

const what = 'the tests of .env parsers';
const dotenv = 'python-dotenv==1.2.5';
const packages =
  hasProgram('python3', what, '--version') &&
  (await cachedInstall(what, dotenv, async (directory) =>
    execFileSync('python3', ['-m', 'pip', 'install', '--quiet', '--target', directory, dotenv]),
  ));

const cwd = mkdtempSync(join(tmpdir(), 'mokv-env-'));
afterAll(() => rmSync(cwd, { recursive: true }));

const values = await exportableValues(5000);
const items = itemsOf(values);
const text = formatEnv([{ key: `it's="a/`, value: Buffer.of() }, ...items], '');
writeFileSync(join(cwd, '.env'), text);
const variables = Object.fromEntries(values.map((value, at) => [`V${at}`, value]));

it.runIf(packages)('python-dotenv reads a .env export unchanged', () => {
  const program = 'import dotenv, json; print(json.dumps(dotenv.dotenv_values(".env")))';
  const env = { ...process.env, PYTHONPATH: `${packages}` };
  expect(JSON.parse(`${execFileSync('python3', ['-Bc', program], { cwd, env })}`)).toEqual(
    variables,
  );
});

it.runIf(hasProgram('docker-compose', what))('Compose reads a .env export unchanged', () => {
  writeFileSync(join(cwd, 'compose.yaml'), 'name: a\nservices: {a: {image: a, env_file: .env}}');
  const printed = execFileSync('docker-compose', ['config', '--format', 'json'], { cwd });
  // Compose prints a file that it could read again, so it doubles each $.
  const { services } = JSON.parse(`${printed}`.replaceAll('$$', '$'));
  expect(services.a.environment).toEqual(variables);
});

describe.each(['bash', 'zsh'].filter((one) => hasProgram(one, what, '--version')))(
  '%s',
  (shell) => {
    it('reads a .env export unchanged', () => {
      expect(readInShell(shell, `set -a\n${text}`, items)).toEqual(items);
    });

    it('reads a shell export unchanged', async () => {
      const all = itemsOf(await scriptValues(2000));
      expect(readInShell(shell, formatShell(all, ''), all)).toEqual(all);
    });

    it('gets no value for a variable that it would evaluate', () => {
      const list = shell === 'zsh' ? 'typeset +i' : 'declare -i | cut -d" " -f3';
      const { stdout } = spawnSync(shell, ['-c', list], {
        encoding: 'utf8',
        env: { PATH: process.env.PATH },
      });
      const names = stdout.match(/^[A-Z_]+/gm) ?? [];
      expect(names).toContain('OPTIND');
      for (const key of names) {
        // A read-only variable is rejected before its value is evaluated.
        if (spawnSync(shell, ['-c', `${key}=$${key}`]).status !== 0) continue;
        expect(() => formatShell([{ key, value: Buffer.from('a') }], ''), key).toThrow(
          'only numbers',
        );
      }
    });
  },
);
