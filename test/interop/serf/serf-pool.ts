import { randomBytes } from 'node:crypto';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { expect } from 'vitest';
import { freePorts } from '../../support/free-port.ts';
import { pauseAfter } from '../../support/poll.ts';
import type { MemberState } from './control-protocol.ts';
import { GossipProcess } from './gossip-process.ts';
import { SerfAgent } from './serf-agent.ts';

export interface PoolOptions {
  /** The `serf` executable to run. */
  readonly program: string;
  readonly isEncrypted: boolean;
}

export type PoolMember = SerfAgent | GossipProcess;

/**
 * Logged when only the TCP fallback probe succeeds. A few are expected on a busy machine, whereas broken UDP would log
 * one for every probe. Serf 0.9 and 0.10 word it differently.
 */
const udpProbeTimeout =
  /\[WARN\] memberlist: Was able to connect to \S+ (but other|over TCP but UDP) probes failed/;
const udpProbeTimeoutsMax = 2;

/** A gossip pool of Serf agents and mokv members. Members must be started explicitly. */
export class SerfPool {
  readonly home: string;
  /** The base64 encryption key, or undefined for a plaintext pool. */
  readonly key: string | undefined;
  readonly #program: string;
  readonly #members: PoolMember[] = [];

  private constructor(home: string, { program, isEncrypted }: PoolOptions) {
    this.home = home;
    this.#program = program;
    this.key = isEncrypted ? newKey() : undefined;
  }

  static async create(options: PoolOptions): Promise<SerfPool> {
    return new SerfPool(await mkdtemp(join(tmpdir(), 'mokv-serf-')), options);
  }

  /** Creates a Serf agent, by default with the pool's key. */
  async agent(name: string, { key }: Pick<SerfPool, 'key'> = this): Promise<SerfAgent> {
    const [port, rpcPort] = await freePorts(2);
    const agent = new SerfAgent({
      ...(await this.#files(name, port, key)),
      program: this.#program,
      rpcAddress: `127.0.0.1:${rpcPort}`,
      eventFile: join(this.home, `${name}-events`),
    });
    this.#members.push(agent);
    return agent;
  }

  async mokv(name: string, { key }: Pick<SerfPool, 'key'> = this): Promise<GossipProcess> {
    const [port] = await freePorts(1);
    const member = new GossipProcess(await this.#files(name, port, key));
    this.#members.push(member);
    return member;
  }

  /** Starts each [member, seed] pair in order, waiting for the pool to converge in between. */
  async assemble(...pairs: readonly (readonly [PoolMember, PoolMember?])[]): Promise<void> {
    for (const [position, [member, seed]] of pairs.entries()) {
      await member.start(...(seed === undefined ? [] : [seed]));
      const present = pairs.slice(0, position + 1).map(([one]) => one);
      const states = Object.fromEntries(present.map(({ id }) => [id, 'alive']));
      await this.expectViews(present, states);
    }
  }

  /** Waits until all viewers see exactly the members in `states`, with those states and identical tags. */
  async expectViews(
    viewers: readonly PoolMember[],
    states: Readonly<Record<string, string>>,
  ): Promise<void> {
    for (const viewer of viewers) {
      const seen = async () => statesOf(await viewer.members());
      await untilEqual(`what ${viewer.id} sees`, seen, states);
    }
    const [first, ...others] = viewers;
    for (const other of others) {
      const what = `what ${other.id} sees, compared with ${first?.id}`;
      const members = sorted((await first?.members()) ?? []);
      await untilEqual(what, async () => sorted(await other.members()), members);
    }
  }

  /**
   * Waits until each member's snapshot file lists the others, so that it can rejoin after a restart. Sends user events,
   * because a Serf agent flushes the file only on later writes.
   */
  async untilSnapshotListsPeers(...members: readonly PoolMember[]): Promise<void> {
    for (const { id } of members) {
      const missing = async () => {
        await members[0]?.userEvent('written', '');
        const text = await readFile(this.#snapshotFileOf(id), 'utf8').catch(() => '');
        const others = members.map((other) => other.id).filter((name) => name !== id);
        return others.filter((name) => !text.includes(`alive: ${name} `));
      };
      await untilEqual(`what the snapshot file of ${id} lacks`, missing, []);
    }
  }

  /** Returns the agents' warnings, except those that would also occur in an all-Serf pool. */
  warnings(...expected: readonly RegExp[]): readonly string[] {
    const agents = this.#members.filter((member) => member instanceof SerfAgent);
    const lines = agents.flatMap(({ id, warnings }) =>
      warnings
        .filter((line) => !expected.some((pattern) => pattern.test(line)))
        .map((line) => `${id}: ${line}`),
    );
    const late = lines.filter((line) => udpProbeTimeout.test(line));
    return late.length > udpProbeTimeoutsMax
      ? lines
      : lines.filter((line) => !udpProbeTimeout.test(line));
  }

  logs(): string {
    return this.#members.map(({ id, log }) => `--- ${id}\n${log.slice(-4000)}\n`).join('');
  }

  async close(): Promise<void> {
    await Promise.all(this.#members.map((member) => member.kill()));
    await rm(this.home, { recursive: true });
  }

  keyFileOf(name: string): string {
    return join(this.home, `${name}.keys`);
  }

  async #files(name: string, port: number | undefined, key: string | undefined) {
    const keyFile = key === undefined ? undefined : this.keyFileOf(name);
    if (keyFile !== undefined) await writeFile(keyFile, JSON.stringify([key]), { mode: 0o600 });
    return {
      name,
      address: `127.0.0.1:${port}`,
      tags: { role: name, kind: 'test' },
      keyFile,
      snapshotFile: this.#snapshotFileOf(name),
    };
  }

  #snapshotFileOf(name: string): string {
    return join(this.home, `${name}.snapshot`);
  }
}

/** Generates a base64 AES-256 key. */
export function newKey(): string {
  return randomBytes(32).toString('base64');
}

function statesOf(members: readonly MemberState[]): Readonly<Record<string, string>> {
  return Object.fromEntries(members.map(({ name, status }) => [name, status]));
}

function sorted(members: readonly MemberState[]): readonly MemberState[] {
  return members.toSorted((a, b) => (a.name < b.name ? -1 : 1));
}

/** Waits until `probe` returns the expected value, or fails like `expect`. Safe in concurrent tests. */
export async function untilEqual<Value>(
  what: string,
  probe: () => Promise<Value>,
  expected: Value,
): Promise<void> {
  const start = performance.now();
  for (;;) {
    const begun = performance.now();
    const found = await probe();
    const now = performance.now();
    if (isDeepStrictEqual(found, expected) || now - start > 30_000) {
      expect(found, what).toEqual(expected);
      return;
    }
    await delay(Math.max(pauseAfter(now - begun, now - start), 100));
  }
}
