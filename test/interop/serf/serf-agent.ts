import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { until } from '../../support/poll.ts';
import { ProgramProcess } from '../../support/processes/program-process.ts';
import type { MemberState, QueryResult, Tags } from './control-protocol.ts';
import type { MemberOptions } from './gossip-process.ts';

const run = promisify(execFile);

export interface AgentOptions extends MemberOptions {
  /** The `serf` executable to run. */
  readonly program: string;
  readonly rpcAddress: string;
  /** The file to which the event handler appends `NAME PAYLOAD` for each user event. */
  readonly eventFile: string;
}

/** A real Serf agent, controlled through its CLI. It responds to `echo` queries with their payload. */
export class SerfAgent extends ProgramProcess {
  readonly id: string;
  readonly address: string;
  readonly eventFile: string;
  readonly #program: string;
  readonly #rpc: readonly string[];
  readonly #earlierWarnings: string[] = [];

  constructor(options: AgentOptions) {
    const { program, name, address, rpcAddress, tags, keyFile, snapshotFile } = options;
    const args = [
      ...['agent', '-node', name, '-bind', address, '-rpc-addr', rpcAddress],
      ...['-snapshot', snapshotFile, '-log-level', 'debug'],
      ...[
        '-event-handler',
        'query:echo=printf %s "$(cat)"',
        '-event-handler',
        eventHandler(options),
      ],
      ...Object.entries(tags).flatMap(([tag, value]) => ['-tag', `${tag}=${value}`]),
      ...(keyFile === undefined ? [] : ['-keyring-file', keyFile]),
    ];
    super({ command: program, args });
    this.id = name;
    this.address = address;
    this.eventFile = options.eventFile;
    this.#program = program;
    this.#rpc = ['-rpc-addr', rpcAddress];
  }

  /** Starts the agent and waits until it accepts commands. The agent exits if it cannot join. */
  async start(...seeds: readonly { readonly address: string }[]): Promise<void> {
    this.#earlierWarnings.push(...warningsIn(this.log));
    const child = this.spawn(seeds.flatMap(({ address }) => ['-join', address]));
    child.stdout?.on('data', (chunk: Buffer) => this.keep(chunk));
    await until(`the agent ${this.id} to run`, async () => {
      if (!this.isRunning) throw new Error(`the agent ${this.id} ended: ${this.log}`);
      return this.members().catch(() => undefined);
    });
  }

  async members(): Promise<readonly MemberState[]> {
    const { members } = JSON.parse(await this.serf('members', '-format', 'json')) as Members;
    return members.map(({ name, addr, status, tags }) => ({ name, address: addr, status, tags }));
  }

  setTags(tags: Tags): Promise<string> {
    const flags = Object.entries(tags).flatMap(([tag, value]) => ['-set', `${tag}=${value}`]);
    return this.serf('tags', ...flags);
  }

  userEvent(name: string, payload: string): Promise<string> {
    return this.serf('event', '-coalesce=false', name, payload);
  }

  async query(name: string, payload: string): Promise<QueryResult> {
    const answer = JSON.parse(await this.serf('query', '-format', 'json', name, payload)) as Answer;
    return { acks: [...answer.Acks].sort(), responses: answer.Responses };
  }

  /** Leaves the pool and waits for the agent to exit. */
  async leave(): Promise<void> {
    await this.serf('leave');
    await until(`the agent ${this.id} to end`, () => !this.isRunning || undefined);
  }

  /** Runs a command against the agent and returns its output. Rejects on failure. */
  async serf(command: string, ...args: readonly string[]): Promise<string> {
    const { stdout } = await run(this.#program, [command, ...this.#rpc, ...args]);
    return stdout;
  }

  /** All warnings and errors logged across restarts, without timestamps. */
  get warnings(): readonly string[] {
    return [...this.#earlierWarnings, ...warningsIn(this.log)];
  }
}

interface Members {
  readonly members: readonly (Omit<MemberState, 'address'> & { readonly addr: string })[];
}

interface Answer {
  readonly Acks: readonly string[];
  readonly Responses: Tags;
}

function eventHandler({ eventFile }: AgentOptions): string {
  return `user=(printf '%s ' "$SERF_USER_EVENT"; cat) >> ${eventFile}`;
}

/** Ignore agent.ipc messages, which concern CLI commands rather than gossip. */
const warningPattern = /\[(?:WARN|ERR)\] (?!agent\.ipc:).*/;

function warningsIn(log: string): readonly string[] {
  return log.split('\n').flatMap((line) => warningPattern.exec(line)?.[0] ?? []);
}
