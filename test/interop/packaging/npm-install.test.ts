// Tests each way of installing mokv with npm, outside the checkout.
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { oldestNode } from '../../../scripts/build/node-check.js';
import { version } from '../../../src/shared/version.ts';
import { runSamples } from '../../support/manual/reader.ts';
import { MarkedSamples } from '../../support/manual/samples.ts';
import { hasProgram } from '../../support/prerequisites.ts';
import { NodeProcess } from '../../support/processes/mokv-process.ts';
import { runsPackages } from '../../support/processes/packaged-release.ts';
import { Terminal } from '../../support/processes/terminal.ts';
import { copyRepository, fetchTool, hasRegistry, pathOfUser, shellOfUser } from './npm-user.ts';

const what = 'the tests of the installs';
const isPossible = runsPackages(what) && hasRegistry(what) && hasProgram('tmux', what, '-V');
const samples = new MarkedSamples('npm');

describe.runIf(isPossible).each([
  { npm: '11', node: oldestNode },
  { npm: '12', node: process.versions.node },
])('with npm $npm and Node.js $node, mokv installs', { timeout: 900_000 }, ({ npm, node }) => {
  let directory: string;
  let tools: string[];
  const at = (path: string): string => join(directory, path);
  const git = (...args: string[]): string =>
    execFileSync('git', args, { cwd: at('repository'), encoding: 'utf8' }).trim();
  const shell = (script: string, { cwd = at('repository'), prefix = directory }) =>
    shellOfUser(script, { cwd, prefix, tools });

  beforeAll(() => {
    directory = mkdtempSync(join(tmpdir(), 'mokv-install-'));
    copyRepository(at('repository'));
    tools = [fetchTool('npm', npm, directory)];
    if (node !== process.versions.node) tools.push(fetchTool('node', node, directory));
  });

  afterAll(() => rmSync(directory, { recursive: true }));

  it('from the tarball, globally as documented', async () => {
    const prefix = at('of-tarball');
    const page = samples.under('docs/install.md', 'From a tarball');
    expect(await runSamples(page, (script) => shell(script, { prefix }))).toEqual([]);
    expect(git('status', '--porcelain')).toBe('');
    await use(join(prefix, 'bin/mokv'));
  });

  it('from the tarball, into a project', async () => {
    const cwd = createProject('project-of-tarball', {});
    const installed = await shell(`npm install ../repository/mokv-${version}.tgz`, { cwd });
    expect(installed).toMatchObject({ code: 0, stderr: '' });
    await use(join(cwd, 'node_modules/.bin/mokv'));
  });

  it('from git, globally as documented', async () => {
    const prefix = at('of-git');
    const page = samples.under('docs/install.md', 'From git');
    expect(await runSamples(page, (script) => shell(script, { prefix }))).toEqual([]);
    expect(samples.left).toEqual([]);
    await use(join(prefix, 'bin/mokv'));
  });

  it('from git, into a project', async () => {
    const url = `git+file://${at('repository')}`;
    const cwd = createProject('project-of-git', { allowScripts: { [url]: true } });
    writeFileSync(join(cwd, '.npmrc'), 'allow-git=root\n');
    expect(await shell(`npm install ${url}`, { cwd })).toMatchObject({ code: 0, stderr: '' });
    await use(join(cwd, 'node_modules/.bin/mokv'));

    const program = `
      const { startNode } = require('mokv/node');
      startNode().then(async (node) => {
        const kv = (await node.connect()).text();
        await kv.set('greeting', 'hello');
        console.log(await kv.get('greeting'));
        await node.stop();
      });`;
    writeFileSync(join(cwd, 'program.cjs'), program);
    const ran = await shell('node program.cjs', { cwd });
    expect(ran).toEqual({ code: 0, stdout: 'hello\n', stderr: '' });
  });

  /** Runs serve, set, get and top. */
  async function use(program: string): Promise<void> {
    const server = await NodeProcess.create(mkdtempSync(at('home-')));
    server.program = program;
    onTestFinished(async () => void (await server.end('SIGKILL')));
    await server.start();
    const run = (...args: string[]) => server.run(args, { program });
    const build = { version, commit: git('rev-parse', 'HEAD').slice(0, 7) };
    expect(JSON.parse((await run('version', '--server', '-j')).stdout)).toMatchObject({
      ...build,
      server: build,
    });
    expect(await run('set', 'greeting', 'hello')).toMatchObject({ code: 0, stderr: '' });
    expect(await run('get', 'greeting')).toEqual({ code: 0, stdout: 'hello', stderr: '' });

    const env = { HOME: server.home, MOKV_ENDPOINTS: server.endpoint, PATH: pathOfUser(...tools) };
    const terminal = await Terminal.start(`${program} top`, { columns: 80, rows: 24, env });
    onTestFinished(() => terminal.close());
    await terminal.shows('greeting');
    await terminal.keys('q');
    await terminal.showsAtEnd('ended with 0');
  }

  function createProject(name: string, manifest: object): string {
    mkdirSync(at(name));
    writeFileSync(join(at(name), 'package.json'), JSON.stringify(manifest));
    return at(name);
  }
});
