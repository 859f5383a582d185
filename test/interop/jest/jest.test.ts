// Runs a user's tests under Jest, which loads the package in a `vm` context of its own and can fake its timers.
import { execFile } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { cachedInstall } from '../soak/clients.ts';

const run = promisify(execFile);
const pin = 'jest@30.5.2';
const installed = await cachedInstall('the tests under Jest', pin, (directory) =>
  run('npm', ['install', '--prefix', directory, '--ignore-scripts', '--no-audit', pin]),
);

const modes = [
  {
    extension: 'cjs',
    flags: [],
    start: "const suite = require('./suite.cjs');",
    load: "[require('mokv'), require('mokv/node')]",
  },
  {
    extension: 'mjs',
    flags: ['--experimental-vm-modules'],
    start: "import { jest } from '@jest/globals'; import suite from './suite.cjs';",
    load: "[await import('mokv'), await import('mokv/node')]",
  },
];

describe.runIf(installed)('under Jest, the package', { timeout: 300_000 }, () => {
  let cwd: string;

  beforeAll(async () => {
    cwd = mkdtempSync(join(tmpdir(), 'mokv-jest-'));
    const pack = ['pack', '--ignore-scripts', '--silent', '--pack-destination', cwd];
    const { stdout: tarball } = await run('npm', pack);
    writeFileSync(join(cwd, 'package.json'), '{ "private": true }');
    await run('npm', ['install', '--offline', `./${tarball.trim()}`], { cwd });
    cpSync(join(import.meta.dirname, 'suite.cjs'), join(cwd, 'suite.cjs'));
  });

  afterAll(() => rmSync(cwd, { recursive: true }));

  it.each(modes)('works in a .$extension file', async ({ extension, flags, start, load }) => {
    // When the timers are faked, relative to importing mokv.
    const files = ['never', 'before', 'after'].map((fakeTimers) => {
      const file = `${fakeTimers}.test.${extension}`;
      const globals = '{ jest, test, expect, beforeAll, afterAll }';
      const call = `suite(${globals}, async () => ${load}, '${fakeTimers}');`;
      writeFileSync(join(cwd, file), `${start}\n${call}\n`);
      return file;
    });
    const jest = join(`${installed}`, 'node_modules/jest/bin/jest.js');
    const options = ['--runInBand', '--json', '--testTimeout=30000', '--cacheDirectory=cache'];
    // Jest does not exit while anything is left running.
    const { stdout } = await run(process.execPath, [...flags, jest, ...options, ...files], {
      cwd,
      env: { PATH: process.env.PATH, HOME: cwd },
      timeout: 280_000,
    });
    expect(JSON.parse(stdout)).toMatchObject({ success: true, numPassedTestSuites: files.length });
  });
});
