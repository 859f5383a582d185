import { execFile } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { hasProgram } from '../../support/prerequisites.ts';
import { ControlledProcess } from '../controlled-process.ts';
import { cachedInstall } from '../soak/clients.ts';

export interface WatchState {
  readonly changes: [key: string, value: string][];
  keepAlives: number;
  /** Number of times the stream closed or failed to open. */
  retries: number;
  /** Why the watch has stopped permanently. */
  failure?: string;
}

const run = promisify(execFile);
/** Version 4 stays, because it ignores an event ID without data, and the keep-alive message allows for that. */
const eventSources = ['eventsource-4@npm:eventsource@4.1.1', 'eventsource-5@npm:eventsource@5.1.9'];

/** An HTTP library in its own process. An EventSource can only watch. */
export class ClientProcess extends ControlledProcess<{
  id: number;
  command: string;
  args: string[];
}> {
  /** Creates, reads, replaces, lists and deletes keys under the prefix. Rejects on an unexpected result. */
  exercise(prefix: string): Promise<unknown> {
    return this.ask({ command: 'exercise', args: [prefix] });
  }

  /** Resolves with the HTTP status. */
  write(key: string): Promise<unknown> {
    return this.ask({ command: 'write', args: [key] });
  }

  watch(prefix: string, after: string): Promise<unknown> {
    return this.ask({ command: 'watch', args: [prefix, after] });
  }

  async state(): Promise<WatchState> {
    const state = (await this.ask({ command: 'state', args: [] })) as WatchState;
    if (state.failure) throw new Error(`the watch of ${this.id} failed: ${state.failure}`);
    return state;
  }
}

/** Returns the directory that has the packages eventsource-4 and eventsource-5. */
export async function installEventSources(what: string): Promise<string | undefined> {
  const directory = await cachedInstall(what, `${eventSources}`, (prefix) =>
    run('npm', ['install', '--prefix', prefix, '--ignore-scripts', '--no-audit', ...eventSources]),
  );
  return directory && join(directory, 'node_modules');
}

/** Returns the directory that has requests, httpx and openapi-python-client. */
export async function installPythonClients(what: string): Promise<string | undefined> {
  if (!hasProgram('python3', what, '--version')) return undefined;
  const pins = join(import.meta.dirname, 'requirements.txt');
  const { stdout: version } = await run('python3', ['--version']);
  return cachedInstall(what, version + (await readFile(pins)), (directory) =>
    run('python3', ['-m', 'pip', 'install', '--quiet', '--target', directory, '-r', pins]),
  );
}

/** Generates the Python package `generated` in the directory. Rejects on any warning, such as a skipped operation. */
export async function generateClient(packages: string, directory: string): Promise<void> {
  const flags = ['--path', 'proto/openapi.yaml', '--meta', 'none', '--fail-on-warning'];
  const PATH = `${join(packages, 'bin')}:${process.env.PATH}`;
  await run(
    'python3',
    [
      '-m',
      'openapi_python_client',
      'generate',
      ...flags,
      '--output-path',
      join(directory, 'generated'),
    ],
    { env: { ...process.env, PATH, PYTHONPATH: packages } },
  );
}
