import { until } from '../../support/poll.ts';
import type { Program } from '../../support/processes/program-process.ts';
import { ControlledProcess } from '../controlled-process.ts';
import type { Contents, ControlCommand, ControlRequest, NodeState } from './control-protocol.ts';

/** The target of a membership change or leadership transfer. */
export interface Peer {
  readonly id: string;
  readonly address: string;
}

/** A Raft node in a child process, controlled over stdin and stdout (control-protocol.ts). */
export class RaftProcess extends ControlledProcess<ControlRequest> implements Peer {
  readonly address: string;

  constructor(id: string, address: string, program: Program) {
    super(id, program);
    this.address = address;
  }

  /** Starts the node and waits until it responds. */
  async start(...flags: readonly string[]): Promise<void> {
    this.spawn(flags);
    await this.state();
  }

  set(key: string, value: Uint8Array): Promise<unknown> {
    return this.#ask('set', { key, value: Buffer.from(value).toString('base64') });
  }

  delete(key: string): Promise<unknown> {
    return this.#ask('delete', { key });
  }

  /** Commits a raw log entry. Only supported by Go nodes. */
  append(data: Uint8Array): Promise<unknown> {
    return this.#ask('append', { value: Buffer.from(data).toString('base64') });
  }

  async dump(): Promise<Contents> {
    return (await this.#ask('dump', {})) as Contents;
  }

  async state(): Promise<NodeState> {
    return (await this.#ask('state', {})) as NodeState;
  }

  addVoter({ id, address }: Peer): Promise<unknown> {
    return this.#ask('add-voter', { server: id, address });
  }

  addNonvoter({ id, address }: Peer): Promise<unknown> {
    return this.#ask('add-nonvoter', { server: id, address });
  }

  demote({ id }: Peer): Promise<unknown> {
    return this.#ask('demote', { server: id });
  }

  remove({ id }: Peer): Promise<unknown> {
    return this.#ask('remove', { server: id });
  }

  /** Transfers leadership to the target. Resolves once this node has stepped down. */
  transferTo({ id, address }: Peer): Promise<unknown> {
    return this.#ask('transfer', { server: id, address });
  }

  /** Polls until the node's state satisfies the condition, and returns it. */
  until(what: string, holds: (state: NodeState) => boolean): Promise<NodeState> {
    return until(`${this.id} ${what}`, async () => {
      const state = await this.state();
      return holds(state) ? state : undefined;
    });
  }

  #ask(command: ControlCommand, parameters: Partial<ControlRequest>): Promise<unknown> {
    return this.ask({ ...parameters, command });
  }
}
