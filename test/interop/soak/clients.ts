import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readFile, rename, rm } from 'node:fs/promises';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { hasProgram, missing } from '../../support/prerequisites.ts';
import type { Program } from '../../support/processes/program-process.ts';
import type { Cluster } from '../etcd/clusters.ts';
import { etcdProgram, hasEtcdPrograms } from '../etcd/programs.ts';

type Files = NonNullable<Cluster['tls']>;

export interface Client {
  readonly name: string;
  program(url: string, files: Files): Program;
}

/** Each installer returns undefined if its client is unavailable and allowed to be skipped. */
const installers = {
  clientv3: installClientv3,
  'python-etcd3': installPythonEtcd3,
  jetcd: installJetcd,
  mokv: async () => positional(process.execPath, [source('mokv-client.ts')]),
} satisfies Record<string, (what: string) => Promise<Client['program'] | undefined>>;

/** Disabling the optimizing compiler and parallel GC halves the CPU time of short Java programs. */
const lightJava = ['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC'];

const run = promisify(execFile);

/** Installs the available clients, and also returns the names of the skipped ones. */
export async function installClients(): Promise<{ clients: Client[]; skipped: string[] }> {
  const clients: Client[] = [];
  const skipped: string[] = [];
  for (const [name, install] of Object.entries(installers)) {
    const program = await install(`the ${name} soak tests`);
    if (program) clients.push({ name, program });
    else skipped.push(name);
  }
  return { clients, skipped };
}

async function installClientv3(what: string) {
  if (!hasEtcdPrograms(what)) return undefined;
  const command = await etcdProgram('clientv3');
  return (url: string, { ca, cert, key }: Files): Program => {
    const files = [`--cacert=${ca}`, `--cert=${cert}`, `--key=${key}`];
    return { command, args: [`--endpoints=${url}`, ...files, '--timeout=10000h', 'soak'] };
  };
}

async function installPythonEtcd3(what: string) {
  const packages = await pythonPackages(what);
  if (!packages) return undefined;
  return positional('env', [`PYTHONPATH=${packages}`, 'python3', source('python/client.py')]);
}

/** Returns the directory where python-etcd3 is installed. */
export async function pythonPackages(what: string): Promise<string | undefined> {
  if (!hasProgram('python3', what, '--version')) return undefined;
  const pins = source('python/requirements.txt');
  const { stdout: version } = await run('python3', ['--version']);
  return cachedInstall(what, version + (await readFile(pins)), (directory) =>
    run('python3', ['-m', 'pip', 'install', '--quiet', '--target', directory, '-r', pins]),
  );
}

async function installJetcd(what: string) {
  const program = await jetcdProgram(what, 'SoakClient.java');
  return program && positional(program.command, program.args);
}

/** Returns a command that runs a file from the `java` directory with jetcd. */
export async function jetcdProgram(what: string, file: string): Promise<Program | undefined> {
  if (!hasProgram('javac', what, '-version') || !hasProgram('mvn', what, '-v')) return undefined;
  const pom = source('java/pom.xml');
  const goal = 'org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy-dependencies';
  const env = { ...process.env, MAVEN_OPTS: [process.env.MAVEN_OPTS, ...lightJava].join(' ') };
  const jars = await cachedInstall(what, await readFile(pom, 'utf8'), (directory) =>
    run('mvn', ['-B', '-q', '-f', pom, goal, `-DoutputDirectory=${directory}`], { env }),
  );
  if (!jars) return undefined;
  // Java compiles a single-file program on launch.
  const args = [...lightJava, '-Dfile.encoding=UTF-8', '-cp', `${jars}/*`, source(`java/${file}`)];
  return { command: 'java', args };
}

/** Returns a cache directory for the pinned packages, calling `fill` to populate it on first use. */
export async function cachedInstall(
  what: string,
  pins: string,
  fill: (directory: string) => Promise<unknown>,
): Promise<string | undefined> {
  const cache = join(process.env.XDG_CACHE_HOME || join(homedir(), '.cache'), 'mokv-soak');
  const directory = join(cache, createHash('sha256').update(pins).digest('hex').slice(0, 16));
  if (existsSync(directory)) return directory;
  await mkdir(cache, { recursive: true });
  const unfinished = await mkdtemp(`${directory}.`);
  try {
    await fill(unfinished);
    await rename(unfinished, directory);
  } catch (error) {
    await rm(unfinished, { recursive: true, force: true });
    if (existsSync(directory)) return directory; // a concurrent run populated it first
    missing('registries', what, `cannot fetch their packages: ${error}`);
    return undefined;
  }
  return directory;
}

function positional(command: string, args: readonly string[]): Client['program'] {
  return (url, { ca, cert, key }) => ({ command, args: [...args, url, ca, cert, key] });
}

function source(path: string): string {
  return join(import.meta.dirname, path);
}
