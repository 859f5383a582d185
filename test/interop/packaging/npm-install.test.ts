// Tests each way of installing mokv with npm, outside the checkout.
import { execFile, execFileSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { version } from '../../../src/shared/version.ts';
import { runSamples } from '../../support/manual/reader.ts';
import { MarkedSamples } from '../../support/manual/samples.ts';
import { hasProgram } from '../../support/prerequisites.ts';
import { type CommandResult, NodeProcess } from '../../support/processes/mokv-process.ts';
import { Terminal } from '../../support/processes/terminal.ts';

const samples = new MarkedSamples('npm');
const directory = mkdtempSync(join(tmpdir(), 'mokv-install-'));
/** A copy of the working tree without dependencies or build output. */
const repository = join(directory, 'repository');
const url = `git+file://${repository}`;
const git = (...args: string[]): string =>
  execFileSync('git', args, { cwd: repository, encoding: 'utf8' }).trim();

beforeAll(() => {
  const listing = ['ls-files', '-z', '--cached', '--others', '--exclude-standard'];
  const files = execFileSync('git', listing, { encoding: 'utf8' }).split('\0');
  for (const file of files.filter(existsSync)) cpSync(file, join(repository, file));
  git('init', '--quiet');
  git('add', '.');
  git('-c', 'user.name=mokv', '-c', 'user.email=mokv@localhost', 'commit', '-qm', 'mokv');
});

afterAll(() => rmSync(directory, { recursive: true }));

const hasTmux = hasProgram('tmux', 'the tests of the installs', '-V');

describe.runIf(hasTmux)('mokv runs serve, set, get and top', { timeout: 900_000 }, () => {
  it('from the tarball, installed globally as documented', async () => {
    const prefix = join(directory, 'of-tarball');
    const page = samples.under('docs/install.md', 'From a tarball');
    expect(await runSamples(page, (script) => shell(script, { prefix }))).toEqual([]);
    expect(git('status', '--porcelain')).toBe('');
    await use(join(prefix, 'bin/mokv'));
  });

  it('from the tarball, installed into a project', async () => {
    const cwd = makeProject('project-of-tarball', {});
    const installed = await shell(`npm install ${repository}/mokv-${version}.tgz`, { cwd });
    expect(installed).toMatchObject({ code: 0, stderr: '' });
    await use(join(cwd, 'node_modules/.bin/mokv'));
  });

  it('from git, installed globally as documented', async () => {
    const prefix = join(directory, 'of-git');
    const page = samples.under('docs/install.md', 'From git');
    expect(await runSamples(page, (script) => shell(script, { prefix }))).toEqual([]);
    expect(samples.left).toEqual([]);
    await use(join(prefix, 'bin/mokv'));
  });

  it('from git, installed into a project', async () => {
    const cwd = makeProject('project-of-git', { allowScripts: { [url]: true } });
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
});

async function use(program: string): Promise<void> {
  const node = await NodeProcess.create(mkdtempSync(join(directory, 'home-')));
  node.program = program;
  onTestFinished(async () => void (await node.end('SIGKILL')));
  await node.start();
  const run = (...args: string[]) => node.run(args, { program });
  const build = { version, commit: git('rev-parse', 'HEAD').slice(0, 7) };
  expect(JSON.parse((await run('version', '--server', '-j')).stdout)).toMatchObject({
    ...build,
    node: process.versions.node,
    server: build,
  });
  expect(await run('set', 'greeting', 'hello')).toMatchObject({ code: 0, stderr: '' });
  expect(await run('get', 'greeting')).toEqual({ code: 0, stdout: 'hello', stderr: '' });

  const env = { HOME: node.home, MOKV_ENDPOINTS: node.endpoint, PATH: pathOfUser() };
  const terminal = await Terminal.start(`${program} top`, { columns: 80, rows: 24, env });
  onTestFinished(() => terminal.close());
  await terminal.shows('greeting');
  await terminal.keys('q');
  await terminal.showsAtEnd('ended with 0');
}

function makeProject(name: string, manifest: object): string {
  const path = join(directory, name);
  mkdirSync(path);
  writeFileSync(join(path, 'package.json'), JSON.stringify(manifest));
  return path;
}

/** Returns PATH without the directories that `npm run` prepends. */
function pathOfUser(): string {
  const others = (process.env.PATH ?? '').split(delimiter);
  const own = others.filter((entry) => !entry.includes('node_modules'));
  return [dirname(process.execPath), ...own].join(delimiter);
}

/** Runs a script with the local npm registry and cache settings, but without the other variables set by `npm run`. */
function shell(script: string, { cwd = repository, prefix = directory }): Promise<CommandResult> {
  const isOfRun = /^npm_(?!config_(registry|cache|userconfig)$)/;
  const env = {
    ...Object.fromEntries(Object.entries(process.env).filter(([name]) => !isOfRun.test(name))),
    PATH: join(prefix, 'bin') + delimiter + pathOfUser(),
    npm_config_prefix: prefix,
    npm_config_prefer_offline: 'true',
  };
  return new Promise((done) => {
    const child = execFile('bash', ['--norc', '-c', script], { cwd, env }, (_, stdout, stderr) =>
      done({ code: child.exitCode, stdout, stderr }),
    );
  });
}
