import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { transformSync } from 'esbuild';
import { within } from '../../src/shared/async/within.ts';
import { shellWord } from '../../src/shared/text/shell-word.ts';
import { compileCache, currentProgram } from '../support/processes/mokv-process.ts';
import { type Activity, perYear, times } from './activity.ts';
import type { Probe, Usage } from './growth.ts';
import { call, type Lab } from './lab.ts';

/** Ends a synchronized update of the screen. */
const endOfFrame = '\x1b[?2026l';

export const clientActivities: readonly Activity[] = [
  inLibrary('calls', { name: 'library: calls', count: 160, perYear: 10 * perYear.everySecond }),
  inLibrary('streams', { name: 'library: watches', count: 100, perYear: perYear.everyMinute }),
  inLibrary('locks', { name: 'library: locks', count: 60, perYear: perYear.everyMinute }),
  inLibrary('clients', { name: 'library: clients', count: 20, perYear: perYear.everyMinute }),
  inLibrary('stubCalls', { name: 'grpc-js: calls', count: 300, perYear: 10 * perYear.everySecond }),
  inLibrary('stubs', { name: 'grpc-js: channels', count: 10, perYear: perYear.daily }),
  {
    name: 'watch: changes and leader changes',
    count: 500,
    perYear: perYear.everySecond,
    start: async (lab, stack) => {
      const watch = stack.use(new Client(lab, mokv('watch', 'feed/')));
      await watch.printed('watching');
      const repeat = async (count: number): Promise<void> => {
        await lab.electNext();
        await times(count, (id) => lab.kv.set(`feed/${id % 100}`, `${id}`), 64);
        const { revision } = await lab.kv.set('feed/last', 'x');
        await lab.kv.set('feed/last', `after-${revision}`);
        await watch.printed(`after-${revision}`);
      };
      return { repeat, probes: [watch] };
    },
  },
  {
    name: 'repl: piped commands',
    count: 50,
    perYear: perYear.everySecond,
    start: async (lab, stack) => {
      const repl = stack.use(new Client(lab, mokv('repl')));
      const send = async (id: number): Promise<void> => {
        // `count` runs alone, whereas plain writes run concurrently.
        repl.type(`set status ${'x'.repeat(8000)}\n`.repeat(7));
        repl.type(`count config/\nset status done-${id}\nget status\n`);
        await repl.printed(`done-${id}`);
      };
      return { repeat: (count) => times(count / 10, send, 1), probes: [repl] };
    },
  },
  {
    name: 'repl: typed commands',
    count: 20,
    perYear: perYear.everyMinute,
    start: async (lab, stack) => {
      const repl = stack.use(new Client(lab, mokv('repl'), 'terminal'));
      const send = async (id: number): Promise<void> => {
        await lab.kv.set('status', `done-${id}`);
        repl.type(id % 10 === 0 ? 'get status | cat\r' : 'get status\r');
        await repl.printed(`done-${id}`);
      };
      return { repeat: (count) => times(count, send, 1), probes: [repl] };
    },
  },
  {
    name: 'run --rolling: restarts',
    count: 6,
    perYear: perYear.hourly,
    start: async (lab, stack) => {
      await lab.kv.set('service/build', 'first');
      const rolling = [
        '--rolling',
        'web',
        '--register',
        'instances/a',
        '--check',
        'true',
        '--ttl',
        '10m',
      ];
      const quickly = ['--settle', '1ms', '--drain', '1ms', '--min-uptime', '1ms'];
      const program = ['sh', '-c', 'echo "runs $BUILD."; exec sleep infinity'];
      const words = mokv('run', '--prefix', 'service/', ...rolling, ...quickly, '--', ...program);
      const run = stack.use(new Client(lab, words));
      await run.printed('runs first.');
      const deploy = async (id: number): Promise<void> => {
        await lab.kv.set('service/build', `${id}`);
        await run.printed(`runs ${id}.`);
      };
      return { repeat: (count) => times(count, deploy, 1), probes: [run] };
    },
  },
  {
    name: 'top: view changes',
    count: 9,
    perYear: perYear.everyMinute,
    start: async (lab, stack) => {
      const top = await openTop(lab, stack);
      let view = 1;
      const showNext = async (): Promise<void> => {
        view = 1 + (view % 9);
        top.type(`${view}`);
        await top.printed(endOfFrame);
      };
      return { repeat: (count) => times(count, showNext, 1), probes: [top] };
    },
  },
  {
    name: 'top: seconds left open',
    count: 1,
    perYear: perYear.everySecond,
    start: async (lab, stack) => {
      const top = await openTop(lab, stack);
      const repeat = async (count: number): Promise<void> => {
        let left = count;
        for await (const _ of lab.kv.cluster.stats({ seconds: 1, follow: true })) {
          if (left === 0) return;
          left -= 1;
        }
      };
      return { repeat, probes: [top, ...lab.nodes] };
    },
  },
];

async function openTop(lab: Lab, stack: AsyncDisposableStack): Promise<Client> {
  const top = stack.use(new Client(lab, mokv('top'), 'terminal'));
  top.recentBytesPerSecond = 8 * 1024;
  await top.printed('n3');
  return top;
}

/** Leaks on purpose. */
export const leakingActivity = inLibrary('leak', { name: 'leak', count: 200, perYear: 1 });

function inLibrary(kind: string, activity: Omit<Activity, 'start'>): Activity {
  return {
    ...activity,
    start: async (lab, stack) => {
      const source = readFileSync(join(import.meta.dirname, 'library-program.ts'), 'utf8');
      const { code } = transformSync(source, { loader: 'ts' });
      const program = stack.use(new Client(lab, ['--input-type=module', '--eval', code]));
      const send = (): Promise<void> => {
        program.type(`${kind} ${activity.count}\n`);
        return program.printed('done\n');
      };
      const repeat = (count: number): Promise<void> => times(count / activity.count, send, 1);
      return { repeat, probes: [program] };
    },
  };
}

function mokv(...words: string[]): string[] {
  return [currentProgram, ...words];
}

/** A probed Node.js process. It runs in this checkout, so that it can import mokv by name. */
class Client implements Probe, AsyncDisposable {
  readonly name = 'client';
  recentBytesPerSecond = 0;
  readonly measure: () => Promise<Usage>;
  readonly #child;
  readonly #closed: Promise<unknown>;
  #unread = '';
  #onOutput: (() => void) | undefined;

  constructor(lab: Lab, words: readonly string[], terminal?: 'terminal') {
    const { prefix, read } = lab.createProbe();
    this.measure = async () => ({ ...(await read()), series: 0, journalEvents: 0 });
    const line = [...prefix, process.execPath, ...words];
    const script = `stty cols 120 rows 40; exec ${line.map(shellWord).join(' ')}`;
    const [command = '', ...rest] = terminal ? ['script', '-qefc', script, '/dev/null'] : line;
    const env = {
      ...lab.env,
      PATH: process.env.PATH,
      NODE_COMPILE_CACHE: compileCache,
      TERM: 'xterm-256color',
    };
    this.#child = spawn(command, rest, { env, cwd: import.meta.dirname });
    this.#closed = once(this.#child, 'close');
    for (const stream of [this.#child.stdout, this.#child.stderr]) {
      stream.setEncoding('utf8').on('data', (text: string) => {
        this.#unread = (this.#unread + text).slice(-1_000_000);
        this.#onOutput?.();
      });
    }
  }

  type(text: string): void {
    this.#unread = '';
    this.#child.stdin.write(text);
  }

  /** Waits for the text, and discards the output so far. */
  async printed(text: string): Promise<void> {
    const found = new Promise<true>((resolve) => {
      this.#onOutput = () => this.#unread.includes(text) && resolve(true);
      this.#onOutput();
    });
    const result = await within(call.timeoutMs, found, this.#closed);
    if (result !== true) {
      const what = `${result === undefined ? 'timed out' : 'exited'} before printing ${JSON.stringify(text)}`;
      throw new Error(`the client ${what}: ${this.#unread.slice(-2000)}`);
    }
    this.#unread = '';
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#child.kill('SIGTERM');
    await this.#closed;
  }
}
