import { join } from 'node:path';
import { within } from '../../../shared/async/within.ts';
import { MokvError } from '../../../shared/errors.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import type { NodeVerb } from '../../../terminal/dashboard-host.ts';
import { configVariables } from '../../framework/environment.ts';
import { ChildNode } from '../shared/nodes/child-node.ts';
import { configFileOf } from './prepare-cluster.ts';

const limits = { stopMs: 10_000 } as const;

/** The node processes of a development cluster. */
export class DevNodes {
  readonly #directory: string;
  readonly #processes = new Map<string, ChildNode>();
  #isClosed = false;

  constructor(directory: string) {
    this.#directory = directory;
  }

  /** The latest process of each node, by name. It may have exited. */
  get processes(): ReadonlyMap<string, ChildNode> {
    return this.#processes;
  }

  spawn(name: string): ChildNode {
    if (this.#isClosed) throw new MokvError('CANCELLED', 'the cluster is shutting down');
    const variables = Object.entries(configVariables()).filter(([key]) => !key.startsWith('MOKV_'));
    const child = new ChildNode({
      flags: { 'config-file': configFileOf(this.#directory, name) },
      logFile: join(this.#directory, `${name}.log`),
      env: Object.fromEntries(variables),
    });
    this.#processes.set(name, child);
    return child;
  }

  /** Handles the dashboard's kill, stop, start and restart actions. Without a name, starts every stopped node. */
  async control(verb: NodeVerb, name: string | undefined): Promise<string> {
    if (name !== undefined) return this.#control(verb, name);
    const down = [...this.#processes].filter(([, child]) => !child.isRunning);
    const results = await Promise.all(down.map(([one]) => this.#start(one)));
    return results.join('; ') || 'all nodes are running';
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.all([...this.#processes.values()].map(stopOrKill));
  }

  /** Kills all node processes without waiting for them to exit. */
  killAll(): void {
    for (const child of this.#processes.values()) void child.kill();
  }

  async #control(verb: NodeVerb, name: string): Promise<string> {
    const child = this.#processes.get(name);
    if (child === undefined) {
      const names = [...this.#processes.keys()].join(', ');
      throw new MokvError('NOT_FOUND', `unknown node ${quoted(name)}: this cluster runs ${names}`);
    }
    if (verb === 'restart') await stopOrKill(child);
    if (verb === 'restart' || verb === 'start') return this.#start(name);
    if (!child.isRunning) return `${name} is already down; press U to start it`;
    await (verb === 'kill' ? child.kill() : stopOrKill(child));
    return `${verb === 'kill' ? 'killed' : 'stopped'} ${name}; press U to restart it`;
  }

  async #start(name: string): Promise<string> {
    if (this.#processes.get(name)?.isRunning) return `${name} is already running`;
    const child = this.spawn(name);
    if (await child.started) return `started ${name}`;
    throw await exitError(name, child);
  }
}

/** Resolves when the node exits, with an error that gives the reason. */
export async function exitError(name: string, child: ChildNode): Promise<MokvError> {
  const { description, reason } = await child.exited;
  const message = `${name} ${description}${reason === undefined ? '' : `: ${reason.message}`}`;
  return new MokvError('UNAVAILABLE', message);
}

async function stopOrKill(child: ChildNode): Promise<void> {
  if ((await within(limits.stopMs, child.stop())) === undefined) await child.kill();
}
