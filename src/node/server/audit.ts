import type { PeerCertificate } from 'node:tls';
import { MokvError } from '../../shared/errors.ts';
import type { ByteString } from '../../shared/keys/byte-string.ts';
import { contains, intersection, type KeyRange, rangeOfName } from '../kv/key-range.ts';

/** What something was done to, by its names; never a value or a secret. */
export type AuditObject = Readonly<Record<string, string | number | boolean | readonly string[]>>;

export interface AuditedCaller {
  /** Undefined when the caller could not be authenticated. */
  readonly user: string | undefined;
  readonly peer: string;
  /** The same object for the calls of a connection that have the same token, or none. */
  readonly auth: {
    readonly token?: { readonly id: string; readonly hash: string };
    readonly sslPeerCertificate?: Pick<PeerCertificate, 'serialNumber' | 'fingerprint256'>;
  };
}

/** One thing that somebody did or tried to do. */
export interface AuditedAct {
  readonly kind: 'admin' | 'write' | 'read';
  readonly caller: AuditedCaller;
  readonly method: string;
  /** What the method did to the key, where it can do several things. */
  readonly operation?: string | undefined;
  readonly object: AuditObject;
  /** The code of the error, or OK. */
  readonly outcome: string;
  readonly revision?: number | undefined;
}

/** The audit log as the services need it; audit/audit-log.ts is the real one. */
export interface AuditRecorder {
  /** The keys whose writes are recorded; undefined for none. */
  readonly writes: KeyScope | undefined;
  readonly reads: KeyScope | undefined;
  /** Never throws, and waits for nothing. */
  record(act: AuditedAct): void;
}

/** The keys with one of several prefixes. */
export class KeyScope {
  readonly #ranges: readonly KeyRange[];

  private constructor(prefixes: readonly string[]) {
    this.#ranges = prefixes.map((prefix) => rangeOfName({ prefix }));
  }

  /** Returns undefined without prefixes. A star at the end of a prefix, as in a policy, changes nothing. */
  static of(patterns: readonly string[]): KeyScope | undefined {
    if (patterns.length === 0) return undefined;
    return new KeyScope(patterns.map((pattern) => pattern.replace(/\*$/, '')));
  }

  /** Whether it has the key, or can have a key of the range. */
  meets(keys: ByteString | KeyRange): boolean {
    return this.#ranges.some((range) =>
      typeof keys === 'string' ? contains(range, keys) : intersection(range, keys),
    );
  }
}

/** The outcome in the record of a call that ended with this error, or without any. */
export function outcomeOf(error: unknown): string {
  if (error === undefined) return 'OK';
  return error instanceof MokvError ? error.code : 'INTERNAL';
}
