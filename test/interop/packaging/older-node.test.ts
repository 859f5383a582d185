import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { oldestNode } from '../../../scripts/build/node-check.js';
import { runsPackages } from '../../support/processes/packaged-release.ts';
import { copyRepository, fetchTool, hasRegistry, shellOfUser } from './npm-user.ts';

const what = 'the tests with older versions of Node.js';

describe.runIf(runsPackages(what) && hasRegistry(what))('an older Node.js', () => {
  const nodes = new Map<string, string>();
  let directory: string;
  const rejection = (range: string): string =>
    `mokv: Node\\.js ${oldestNode} or newer is required, found ${range}[.\\d]+\n`;

  function shell(range: string, script: string, cwd = '.') {
    const node = nodes.getOrInsertComputed(range, () => fetchTool('node', range, directory));
    return shellOfUser(script, {
      cwd,
      prefix: directory,
      tools: [node, join(directory, 'npm-11')],
    });
  }

  beforeAll(() => {
    directory = mkdtempSync(join(tmpdir(), 'mokv-older-'));
    fetchTool('npm', '11', directory);
    copyRepository(join(directory, 'repository'));
  });

  afterAll(() => rmSync(directory, { recursive: true }));

  // Ubuntu 22.04 has Node.js 12.
  it.each(['12', '20', '22', '24', '26.8'])('%s gets one line from the programs', async (range) => {
    for (const program of ['dist/mokv.js', 'bin/mokv', 'node scripts/prepare.js']) {
      expect(await shell(range, `${program} version`)).toEqual({
        code: 1,
        stdout: '',
        stderr: expect.stringMatching(`^${rejection(range)}$`),
      });
    }
  });

  it.each(['20', '22', '24', '26.8'])(
    '%s gets that line as an error from the libraries',
    async (range) => {
      for (const name of ['mokv', 'mokv/node', 'mokv/grpc-js']) {
        for (const load of [`await import("${name}")`, `require("${name}")`]) {
          const program = `(async () => ${load})().catch((error) => console.log(error.message))`;
          const { stdout } = await shell(range, `node --eval '${program}'`);
          expect(stdout, load).toMatch(new RegExp(`^${rejection(range)}$`));
        }
      }
    },
  );

  it.each([
    'npm ci',
    'npm install --global --allow-git=root --allow-scripts="git+file://$PWD" "git+file://$PWD"',
  ])('fails %s with that line', { timeout: 300_000 }, async (command) => {
    const { code, stderr } = await shell('22', command, join(directory, 'repository'));
    expect([code, stderr.match(new RegExp(rejection('22'), 'g'))?.length]).toEqual([1, 1]);
  });
});
