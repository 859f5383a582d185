import { bundledProgram } from '../../support/processes/bundled-program.ts';
import { ControlledProcess } from '../controlled-process.ts';
import type {
  ControlCommand,
  ControlRequest,
  KeyOperation,
  KeyResponses,
  MemberState,
  QueryResult,
  RecordedEvent,
  Tags,
} from './control-protocol.ts';

const program = await bundledProgram(new URL('./mokv-member.ts', import.meta.url));

export interface MemberOptions {
  readonly name: string;
  /** The gossip bind address. */
  readonly address: string;
  readonly tags: Tags;
  /** Path of a JSON array of base64 keys. Enables encryption. */
  readonly keyFile: string | undefined;
  readonly snapshotFile: string;
}

/** A mokv gossip member in a child process. */
export class GossipProcess extends ControlledProcess<ControlRequest> {
  readonly address: string;

  constructor({ name, address, tags, keyFile, snapshotFile }: MemberOptions) {
    const args = [
      ...[program, '--name', name, '--addr', address, '--snapshot', snapshotFile],
      ...Object.entries(tags).flatMap(([tag, value]) => ['--tag', `${tag}=${value}`]),
      ...(keyFile === undefined ? [] : ['--key-file', keyFile]),
    ];
    super(name, { command: process.execPath, args });
    this.address = address;
  }

  /** Starts the member and waits until it responds. It joins in the background. */
  async start(...seeds: readonly { readonly address: string }[]): Promise<void> {
    this.spawn(seeds.flatMap(({ address }) => ['--join', address]));
    await this.members();
  }

  async members(): Promise<readonly MemberState[]> {
    return (await this.#ask({ command: 'members' })) as MemberState[];
  }

  async recordedEvents(): Promise<readonly RecordedEvent[]> {
    return (await this.#ask({ command: 'happenings' })) as RecordedEvent[];
  }

  setTags(tags: Tags): Promise<unknown> {
    return this.#ask({ command: 'set-tags', tags });
  }

  userEvent(name: string, payload: string): Promise<unknown> {
    return this.#ask({ command: 'user-event', name, payload });
  }

  async query(name: string, payload: string): Promise<QueryResult> {
    return (await this.#ask({ command: 'query', name, payload })) as QueryResult;
  }

  async keys(operation: KeyOperation, key = ''): Promise<KeyResponses> {
    return (await this.#ask({ command: 'keys', operation, key })) as KeyResponses;
  }

  forceLeave(name: string, prune = false): Promise<unknown> {
    return this.#ask({ command: 'force-leave', name, prune });
  }

  /** Leaves the pool and stops the process. */
  async leave(): Promise<void> {
    await this.#ask({ command: 'leave' });
    await this.kill();
  }

  #ask(command: ControlCommand): Promise<unknown> {
    return this.ask(command);
  }
}
