import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { summarize } from './summary.ts';

it("counts retries, failed hooks and files that cannot load, from vitest's real report", () => {
  const cwd = mkdtempSync(join(tmpdir(), 'mokv-summary-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  writeFileSync(join(cwd, 'broken.test.js'), 'throw new Error("no tool");');
  writeFileSync(
    join(cwd, 'mixed.test.js'),
    `let attempts = 0;
    it('good', () => {});
    it('bad', () => { throw new Error('wrong'); });
    it('flaky', { retry: 1 }, () => { if (attempts++ === 0) throw new Error('race'); });
    it.skip('excused');`,
  );
  writeFileSync(
    join(cwd, 'hook.test.js'),
    `describe('group', () => {
      afterAll(() => { throw new Error('no ' + 'cleanup'); });
      it('good', () => {});
    });`,
  );
  const reporters = ['--reporter=dot', '--reporter=json', '--outputFile=report.json'];
  const args = [resolve('node_modules/.bin/vitest'), 'run', '--globals', '--no-isolate'];
  const run = spawnSync(process.execPath, [...args, ...reporters], { cwd, encoding: 'utf8' });
  const files = JSON.parse(readFileSync(join(cwd, 'report.json'), 'utf8')).testResults;

  const { lines, hasPassed } = summarize(
    [{ name: 'tests', exitCode: 1, seconds: 2, output: run.stderr, files }],
    { MOKV_TEST_SEED: '7' },
  );
  expect(hasPassed).toBe(false);
  expect(lines.at(-1)).toBe('2 passed, 4 failed, 1 skipped');
  expect(lines.slice(0, -2).sort()).toEqual([
    expect.stringMatching(/^FAILED .*broken.test.js\nno tool/),
    expect.stringMatching(/^FAILED .*hook.test.js\n.*no cleanup/s),
    expect.stringMatching(/^FAILED .* > bad\nError: wrong/),
    ...['broken', 'hook', 'mixed'].map((name) =>
      expect.stringMatching(`^REPEAT MOKV_TEST_SEED=7 npm run test:all -- .*/${name}.test.js$`),
    ),
    expect.stringMatching(/^RETRIED .* > flaky\nError: race/),
    'SKIPPED excused',
  ]);
});

it.each([0, 1])('counts a step without tests that exits with %i', (exitCode) => {
  const output = `${'progress\n'.repeat(1000)}import cycle\n`;
  const { lines, hasPassed } = summarize(
    [{ name: 'check', exitCode, seconds: 9, output, files: [] }],
    {},
  );
  expect(lines[0]?.endsWith('import cycle')).toBe(exitCode !== 0);
  expect(hasPassed).toBe(exitCode === 0);
  expect(lines.slice(-2)).toEqual(['check 9 s', `0 passed, ${exitCode} failed, 0 skipped`]);
});
