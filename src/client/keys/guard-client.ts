import type { mokv } from '../../api/gen/messages.js';
import { keysService } from '../../api/services.ts';
import { ignoreMokvError } from '../../shared/errors.ts';
import {
  type Check,
  checkFields,
  isBoolean,
  isText,
  isWholeNumber,
} from '../../shared/formats/check-fields.ts';
import {
  type Guard,
  isBuiltIn,
  prefixOfGuard,
  readGuard,
  type SchemaFormat,
} from '../../shared/guards/guard.ts';
import { Secrets } from '../../shared/guards/secrets.ts';
import { checkRequired } from '../check-arguments.ts';
import { clientCall } from '../client-call.ts';
import type { CallOptions } from '../kv-api.ts';
import { callKinds } from '../routing/call-kinds.ts';
import type { RoutedCalls } from '../routing/routed-calls.ts';

/** A change to a guard. A rule that is left out stays as it is. */
export interface GuardRules {
  /** The limit for the keys and values under a prefix. 0 removes the quota. */
  readonly quotaBytes?: number | undefined;
  /** A JSON Schema. Null removes the schema. */
  readonly schema?: object | boolean | null | undefined;
  /** How `schema` reads values. By default, a value that is not JSON is a string. */
  readonly format?: SchemaFormat | undefined;
  /** Whether mokv's commands and dashboard mask the values. */
  readonly secret?: boolean | undefined;
}

export interface SetGuardOptions extends CallOptions {
  /** Sets the guard even if existing keys fail its schema or exceed its quota. */
  readonly force?: boolean | undefined;
  /** Only checks the guard and the existing keys. */
  readonly dryRun?: boolean | undefined;
}

export interface ListedGuard extends Guard {
  readonly builtIn: boolean;
  /** For a quota: the size of the current keys and values, which it limits. */
  readonly usedBytes: number;
  /** For a quota: the size of the retained versions, which it doesn't limit. */
  readonly retainedBytes: number;
}

export interface SetGuardResult {
  readonly guard: ListedGuard;
  /** How many existing keys fail the schema. */
  readonly invalidKeys: number;
  /** The first 100 of them. */
  readonly failures: readonly { readonly key: string; readonly problem: string }[];
}

const isSchema: Check = (value) =>
  typeof value === 'object' || typeof value === 'boolean' ? undefined : 'an object';

const ruleChecks = {
  quotaBytes: isWholeNumber,
  schema: isSchema,
  format: isText,
  secret: isBoolean,
};

/** Manages quotas, schemas and secrets. Changes require `admin` permission on the cluster. */
export class GuardClient {
  readonly #calls: RoutedCalls;

  constructor(calls: RoutedCalls) {
    this.#calls = calls;
  }

  /** Lists the guards of keys that the caller may read or write, sorted by name, with the built-in ones last. */
  list(options: CallOptions = {}): Promise<readonly ListedGuard[]> {
    return this.#list({}, options);
  }

  /**
   * Lists only the secret guards, which also works without a leader.
   * @internal
   */
  listSecrets(options: CallOptions = {}): Promise<readonly Guard[]> {
    return this.#list({ secretsOnly: true }, options);
  }

  /**
   * Falls back to the built-in guards if the cluster's cannot be fetched.
   * @internal
   */
  async secrets(options: CallOptions = {}): Promise<Secrets> {
    const guards = await this.listSecrets(options).catch(ignoreMokvError);
    return guards ? new Secrets(guards) : Secrets.builtIn;
  }

  /**
   * Creates or changes the guard of a prefix that ends in a slash, or of a pattern. Without `force`, rejects with
   * CONDITION_FAILED if existing keys fail the schema or exceed the quota.
   */
  set(name: string, rules: GuardRules, options: SetGuardOptions = {}): Promise<SetGuardResult> {
    return clientCall({ method: 'setGuard', key: name }, options, async (call) => {
      checkRequired('the name', name, isText);
      checkFields('the guard', rules, ruleChecks);
      const { quotaBytes = null, schema, format = '', secret = null } = rules;
      const text = schema === null ? '' : (JSON.stringify(schema) ?? null);
      const { force = false, dryRun = false } = call;
      const request = { name, quotaBytes, schema: text, format, secret, force, dryRun };
      const { guard, invalidKeys, failures } = await this.#calls.unary(
        keysService.setGuard,
        request,
        callKinds.leaderChange,
        call,
      );
      return {
        guard: toListedGuard(guard ?? {}),
        invalidKeys,
        failures: failures.map(({ key, problem }) => ({ key: key ?? '', problem: problem ?? '' })),
      };
    });
  }

  /** Removes a guard with all of its rules, if it exists. */
  async remove(name: string, options: CallOptions = {}): Promise<void> {
    await this.set(name, { quotaBytes: 0, schema: null, secret: false }, options);
  }

  #list(request: mokv.v1.IGuardsRequest, options: CallOptions): Promise<ListedGuard[]> {
    return clientCall({ method: 'guards' }, options, async (call) => {
      const { guards } = await this.#calls.unary(keysService.guards, request, callKinds.read, call);
      return guards.map(toListedGuard);
    });
  }
}

/** @internal */
export type Quota = Pick<ListedGuard, 'quotaBytes' | 'usedBytes'>;

/** @internal By the prefix that they limit. */
export type Quotas = ReadonlyMap<string, Quota>;

/** @internal */
export function quotasOf(guards: readonly ListedGuard[]): Quotas {
  const limited = guards.filter(({ quotaBytes }) => quotaBytes > 0);
  return new Map(limited.map((guard) => [prefixOfGuard(guard.name), guard]));
}

/** @internal Rounds down, so that it reaches 90% together with the warning. */
export function percentUsed({ usedBytes, quotaBytes }: Quota): string {
  return `${Math.floor((100 * usedBytes) / quotaBytes)}%`;
}

function toListedGuard({ guard, usedBytes, retainedBytes }: mokv.v1.IListedGuard): ListedGuard {
  const rules = readGuard(guard ?? {});
  const builtIn = isBuiltIn(rules.name);
  return { ...rules, builtIn, usedBytes: usedBytes ?? 0, retainedBytes: retainedBytes ?? 0 };
}
