// Runs the documentation samples that no other test covers. See docs/internals/testing.md for the conventions.
import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { inBackground, programOf, runSamples } from '../../support/manual/reader.ts';
import { pages, type Sample, samplesOf } from '../../support/manual/samples.ts';
import { canRun } from '../../support/prerequisites.ts';
import { type CommandResult, compileCache } from '../../support/processes/mokv-process.ts';
import { buildMs, etcdProgram, hasEtcdPrograms } from '../etcd/programs.ts';

const samples = pages
  .flatMap(samplesOf)
  .filter(({ marks }) => marks.test === undefined && !('diagram' in marks));

/** All samples on a page share one node, unless `run=NAME` puts some in a separate run. */
const runs = Map.groupBy(samples, ({ page, marks }) => [page, marks.run ?? ''].join(' ').trim());

/** When started as root, nginx switches to a user that does not exist here. */
const withNginx = `
  mkdir -p /var/{lib,log}/nginx
  printf '#!/bin/sh\\nexec unshare --user %s "$@"' "$(type -P nginx)" > programs/nginx; chmod +x programs/nginx`;

/** Setup that each page assumes, in addition to a running node. */
const pageSetups: Readonly<Record<string, string>> = {
  'docs/from-etcd.md': `
    etcd --data-dir etcd &> etcd.log &
    etcd --data-dir back --{listen,advertise}-client-urls=http://127.0.0.1:3379 \\
      --listen-peer-urls=http://127.0.0.1:3380 &> back.log &
    old() { etcdctl --endpoints 127.0.0.1:2379 "$@"; }
    old put app/port 8080 --command-timeout 60s; old put app/empty ''
    old put services/web-1 up --lease "$(old lease grant 600 | cut -d' ' -f2)"`,
  // A mokv node and a one-entry log file simulate mökv. replace-nodes.test.ts tests against mökv's real Raft library.
  'docs/from-mokv.md': `
    mokv set greeting hello; mkdir -p /var/lib/old/raft
    printf '\\xa4Data\\xb2\\x00\\x0a\\x08greeting\\x12\\x05hello' > /var/lib/old/raft/log`,
  // Waits until backup-command has encrypted a backup with the key and has removed the plaintext.
  'docs/running/backups.md encrypted': `
    age-keygen -o backup-key.txt; age-keygen -y backup-key.txt > backup-recipients.txt
    mokv set config/pool 20
    until saved=$(ls /var/backups/mokv/*.age | tail -1) && [ ! -e "\${saved%.age}" ] &&
      age -d -i backup-key.txt "$saved" | mokv export --from-backup - | grep pool; do sleep 0.1; done
    cp "$saved" backup.snap.age; mokv delete config/pool`,
  'docs/using/recipes.md nginx': withNginx,
  'docs/using/recipes.md rolling': withNginx,
  'docs/running/monitoring.md': `cp ${resolve('deploy/prometheus/rules.yaml')} .`,
};

/** Node settings that a page omits, because they only keep the test from waiting. */
const pageSettings: Readonly<Record<string, string>> = {
  'docs/running/backups.md encrypted': 'backup-every: 2s\n',
};

/** Isolates the script as host n1 with its own loopback, so the default ports are free and no process outlives it. */
const ownMachine = [
  ...['unshare', '--map-root-user', '--net', '--uts'],
  ...['--pid', '--fork', '--kill-child', '--mount-proc'],
];
const boot = `ip link set lo up; hostname n1; mount -t tmpfs tmpfs /var
echo '127.0.0.1 localhost n1 old new' > /var/hosts; mount --bind /var/hosts /etc/hosts`;

describe.runIf(hasOwnMachines())('the samples produce the documented output', () => {
  it.for([...runs])('%s', { timeout: buildMs }, async ([name, ofRun], { skip }) => {
    const home = createHome();
    const situation = pageSetups[name] ?? '';
    const text = [situation, ...ofRun.map(({ code }) => code)].join('\n');
    const missing = await providePrograms(text, join(home, 'programs'));
    if (missing !== undefined) skip(`it needs ${missing}`);
    const flaws = await runSamples(withNode(ofRun, situation, pageSettings[name]), (script) =>
      onOwnMachine(script, home),
    );
    expect(flaws.length, flaws.join('\n')).toBe(0);
  });
});

it('the TypeScript samples type-check', async () => {
  const home = createHome();
  for (const sample of samples.filter(({ language }) => language === 'ts')) {
    writeFileSync(join(home, `${sample.place.replaceAll(/\W/g, '-')}.ts`), programOf(sample));
  }
  const compilerOptions = { noUnusedLocals: false };
  const config = { extends: resolve('tsconfig.json'), compilerOptions, include: ['docs-*.ts'] };
  writeFileSync(join(home, 'tsconfig.json'), JSON.stringify(config));
  expect(await run([resolve('node_modules/.bin/tsc')], home)).toMatchObject({
    code: 0,
    stdout: '',
  });
});

/** Prepends steps that start a node with the samples marked `config`, unless the page starts its own node. */
function withNode(ofRun: readonly Sample[], situation: string, settings = ''): Sample[] {
  const startsNode = ({ marks, code }: Sample): boolean =>
    marks.background === '' || code.includes('mokv serve --top');
  if (ofRun.some(startsNode)) return [...ofRun];
  const isConfig = ({ marks }: Sample): boolean => 'config' in marks;
  const config = ofRun.filter(isConfig).map(({ code }) => code);
  const first = { ...(ofRun[0] as Sample), marks: {} };
  const start = inBackground('mokv cert init\nmokv serve --config-file .node.yaml');
  return [
    {
      ...first,
      marks: { file: '.node.yaml' },
      code: `bootstrap: true\n${settings}${config.join('')}`,
    },
    { ...first, language: 'sh', code: `${start}\n${situation}` },
    ...ofRun.filter((sample) => !isConfig(sample)),
  ];
}

/** Creates a directory that serves as the reader's home, checkout and project. */
function createHome(): string {
  const home = mkdtempSync(join(tmpdir(), 'mokv-manual-'));
  onTestFinished(() => rmSync(home, { recursive: true }));
  mkdirSync(join(home, 'node_modules'));
  mkdirSync(join(home, 'programs'));
  symlinkSync(resolve('.'), join(home, 'node_modules/mokv'));
  for (const path of [
    'bin',
    'example',
    'node_modules/@grpc',
    'node_modules/@types',
    'node_modules/zod',
  ]) {
    symlinkSync(resolve(path), join(home, path));
  }
  writeFileSync(join(home, 'package.json'), '{ "type": "module" }');
  return home;
}

/** Sets up the programs that `text` calls. Returns the name of one that is unavailable, if any. */
async function providePrograms(text: string, directory: string): Promise<string | undefined> {
  const calls = (name: string): boolean => new RegExp(`(^|[\\s(])${name} `).test(text);
  for (const name of (['etcd', 'etcdctl'] as const).filter(calls)) {
    if (!hasEtcdPrograms(`samples with ${name}`)) return name;
    symlinkSync(await etcdProgram(name), join(directory, name));
  }
  return ['age', 'coredns', 'curl', 'dig', 'grpcurl', 'jq', 'nginx', 'openssl', 'promtool']
    .filter(calls)
    .find(
      (name) =>
        !canRun(name, `samples with ${name}`, ['bash', '-c', `PATH=$PATH:/usr/sbin; type ${name}`]),
    );
}

function onOwnMachine(script: string, home: string): Promise<CommandResult> {
  const path = [join(home, 'programs'), resolve('bin'), dirname(process.execPath)];
  return run([...ownMachine, 'bash', '--norc', '-c', `${boot}\n${script}`], home, {
    PATH: [...path, process.env.PATH, '/usr/sbin'].join(':'),
    HOME: home,
    LANG: 'C.UTF-8',
    NODE_COMPILE_CACHE: compileCache,
  });
}

function run(
  [command = '', ...args]: readonly string[],
  cwd: string,
  env = process.env,
): Promise<CommandResult> {
  return new Promise((done) => {
    const options = { cwd, env, timeout: 240_000, killSignal: 'SIGKILL' } as const;
    const child = execFile(command, args, options, (_error, stdout, stderr) =>
      done({ code: child.exitCode, stdout, stderr }),
    );
  });
}

function hasOwnMachines(): boolean {
  const what = 'the samples of the documentation';
  return canRun('namespaces', what, [...ownMachine, 'sh', '-ec', boot]);
}
