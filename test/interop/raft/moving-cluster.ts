import { mkdtempSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePorts } from '../../support/free-port.ts';
import { mokv, NodeProcess } from '../../support/processes/mokv-process.ts';
import { RaftProcess } from './raft-process.ts';

export type Wire = 'TLS' | 'plain text';

/** Go nodes named go1 to go3, and the `mokv serve` processes that replace them. */
export class MovingCluster {
  readonly home = mkdtempSync(join(tmpdir(), 'mokv-moving-'));
  readonly #program: string;
  readonly #isPlain: boolean;
  readonly #ends: (() => Promise<unknown>)[] = [];

  constructor(goProgram: string, wire: Wire) {
    this.#program = goProgram;
    this.#isPlain = wire === 'plain text';
  }

  /** Starts go1 and waits until it leads. */
  async bootstrap(...flags: readonly string[]): Promise<RaftProcess> {
    if (!this.#isPlain) await this.#cert('init', '--host', 'go1,go2,go3');
    const leader = await this.goNode('go1', '--bootstrap', ...flags);
    await leader.until('leads', ({ role }) => role === 'leader');
    return leader;
  }

  /** Starts a Go node. Like mökv, it expects its own name in the certificates of its peers. */
  async goNode(id: string, ...flags: readonly string[]): Promise<RaftProcess> {
    const address = `127.0.0.1:${(await freePorts(1))[0]}`;
    const args = ['--id', id, '--addr', address, '--dir', join(this.home, id)];
    if (!this.#isPlain) {
      const { cert, key } = await this.#peerFiles(id);
      args.push('--cert', cert, '--key', key, '--ca', this.file('ca.pem'), '--server-name', id);
    }
    const node = new RaftProcess(id, address, { command: this.#program, args });
    this.#ends.push(() => node.kill());
    await node.start(...flags);
    return node;
  }

  /** Creates an empty mokv node without starting it. */
  async mokvNode(id: string): Promise<NodeProcess> {
    const flags = ['--node-name', id, '--bootstrap=false', '--data-dir', join(this.home, id)];
    if (this.#isPlain) flags.push('--insecure');
    else {
      const { cert, key } = await this.#peerFiles(id);
      flags.push('--peer-tls-cert-file', cert, '--peer-tls-key-file', key);
    }
    const node = await NodeProcess.create(this.home, flags);
    this.#ends.push(() => node.end('SIGKILL'));
    return node;
  }

  file(name: string): string {
    return join(this.home, '.mokv', name);
  }

  async close(): Promise<void> {
    await Promise.all(this.#ends.map((end) => end()));
    await rm(this.home, { recursive: true });
  }

  async #peerFiles(id: string) {
    await this.#cert('peer', id, '--hosts-from', this.file('server.pem'));
    return { cert: this.file(`${id}-peer.pem`), key: this.file(`${id}-peer-key.pem`) };
  }

  async #cert(...args: readonly string[]): Promise<void> {
    const { code, stderr } = await mokv(['cert', ...args], { env: { HOME: this.home } });
    if (code !== 0) throw new Error(stderr);
  }
}
