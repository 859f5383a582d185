import type { Scope } from '../../../src/client/scheduler/core/call.ts';
import { MokvError } from '../../../src/shared/errors.ts';
import type { Rng } from '../rng.ts';

export const keys = ['a/1', 'a/2', 'a/3', 'b/1', 'b/2'];

/** One operation as a message carries it. `number` is its place in call order. */
export interface Sent {
  readonly number: number;
  readonly scope: Scope;
  readonly id:
    | { client?: string | null; sequence?: number | null; firstOpen?: number | null }
    | undefined;
}

/** A read's result lists the writes that it saw. */
export type Answer = readonly number[] | MokvError;

type Role = 'leader' | 'follower' | 'deposed' | 'elected' | 'without ids' | 'overloaded' | 'full';

export function keysOf({ keys: own, prefixes }: Scope): string[] {
  return keys.filter((key) => own.includes(key) || prefixes.some((one) => key.startsWith(one)));
}

/** A cluster that deduplicates by request ID, and whose servers may change their role in the middle of a message. */
export class ModelCluster {
  /** The numbers of the applied writes, in log order. */
  readonly log: number[] = [];
  readonly #logByKey = new Map(keys.map((key) => [key, [] as number[]]));
  readonly #sessions = new Map<string, { firstOpen: number; applied: Set<number> }>();
  readonly #rng: Rng;
  faultRate: number;

  constructor(rng: Rng, faultRate: number) {
    this.#rng = rng;
    this.faultRate = faultRate;
  }

  logOf(key: string): readonly number[] {
    return this.#logByKey.get(key) ?? [];
  }

  /**
   * Runs a message. The client gets at least the first `sure` answers: a server that rejects a write and applies a later
   * one sends the rejection before that one is committed. `isHeard` is false if the client has stopped listening.
   */
  run(message: readonly Sent[], isHeard: boolean): { answers: Answer[]; sure: number } {
    const faults: Role[] = ['follower', 'deposed', 'without ids', 'overloaded', 'full'];
    if (isHeard) faults.push('elected');
    const role = this.#rng.chance(this.faultRate) ? this.#rng.pick(faults) : 'leader';
    const [turn = 0, logged = 0] = [0, 0].map(() => this.#rng.integer(0, message.length));
    const hasIds = message.every(({ id, scope }) => id || scope.isRead);
    const rejections: Partial<Record<Role, readonly (MokvError['code'] | undefined)[]>> = {
      follower: ['NOT_LEADER', 'NOT_LEADER'],
      deposed: ['OUTCOME_UNKNOWN', 'NOT_LEADER'],
      elected: ['NOT_LEADER', undefined],
      overloaded: [undefined, 'RESOURCE_EXHAUSTED'],
      'without ids': hasIds ? ['UNIMPLEMENTED', 'UNIMPLEMENTED'] : [],
    };
    const answers = message.map((sent, position) => {
      if (sent.scope.isRead) return this.#read(sent, role);
      if (role === 'full' && sent.scope.growth > turn % 2) return failure('RESOURCE_EXHAUSTED');
      const code = rejections[role]?.[position < turn ? 0 : 1];
      if (code === 'OUTCOME_UNKNOWN' && position < logged) this.#write(sent);
      return code === undefined ? this.#write(sent) : failure(code);
    });
    return { answers, sure: role === 'elected' ? turn : 0 };
  }

  #read({ scope }: Sent, role: Role): Answer {
    if (role === 'deposed' && this.#rng.chance(0.5)) return failure('NO_LEADER');
    return [...this.logOf(scope.keys[0] ?? '')];
  }

  #write({ number, scope, id }: Sent): Answer {
    if (id !== undefined) {
      const session = this.#sessions.get(`${id.client}`) ?? { firstOpen: 0, applied: new Set() };
      this.#sessions.set(`${id.client}`, session);
      const sequence = id.sequence ?? 0;
      if (sequence < session.firstOpen) return failure('OUTCOME_UNKNOWN');
      session.firstOpen = Math.max(session.firstOpen, id.firstOpen ?? 0);
      if (session.applied.has(sequence)) return [];
      session.applied.add(sequence);
    }
    this.log.push(number);
    for (const key of keysOf(scope)) this.#logByKey.get(key)?.push(number);
    return [];
  }
}

function failure(code: MokvError['code']): MokvError {
  return new MokvError(code, 'a simulated failure');
}
