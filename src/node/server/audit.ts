import type { PeerCertificate } from 'node:tls';
import { MokvError } from '../../shared/errors.ts';
import type { ByteString } from '../../shared/keys/byte-string.ts';
import { contains, intersection, type KeyRange, resolveRangeSpec } from '../kv/key-range.ts';

/** Identifies the target of an audited action. Never contains stored values or secrets. */
export type AuditObject = Readonly<Record<string, string | number | boolean | readonly string[]>>;

export interface PresentedToken {
  readonly id: string;
  readonly hash: string;
  /** Whether the node accepted it because of `mokv token enable`, and not because of its own client-auth. */
  readonly needsSwitch?: boolean;
}

export interface AuditedCaller {
  /** Undefined when the caller could not be authenticated. */
  readonly user: string | undefined;
  readonly peer: string;
  /** The caller's User-Agent, which forwarded calls carry along. It is not audited, because anyone can forge it. */
  readonly program?: string;
  readonly auth: Credentials;
}

/** What a call has presented. Calls on the same connection with the same token (or no token) share this object. */
export interface Credentials {
  readonly token?: PresentedToken | undefined;
  readonly sslPeerCertificate?:
    | (Pick<PeerCertificate, 'serialNumber' | 'fingerprint256' | 'valid_from' | 'valid_to'> &
        CertificateName)
    | undefined;
}

/** The fields that decide which user a certificate names. */
export interface CertificateName {
  readonly ca?: boolean;
  readonly subject?: { readonly CN?: unknown };
}

/** An audited action, whether or not it succeeded. */
export interface AuditedAction {
  readonly kind: 'admin' | 'auth' | 'write' | 'read';
  readonly caller: AuditedCaller;
  readonly method: string;
  /** The operation on the key, for methods that support several. */
  readonly operation?: string | undefined;
  readonly object: AuditObject;
  /** The error code, or OK. */
  readonly outcome: string;
  readonly revision?: number | undefined;
}

/** The services' interface to the audit log, implemented in audit/audit-log.ts. */
export interface AuditRecorder {
  /** The keys whose writes are audited; undefined if none are. */
  readonly writes: KeyScope | undefined;
  readonly reads: KeyScope | undefined;
  /** Writes an audit record. Never throws or blocks. */
  record(act: AuditedAction): void;
}

/** A set of keys defined by a list of prefixes. */
export class KeyScope {
  readonly #ranges: readonly KeyRange[];

  private constructor(prefixes: readonly string[]) {
    this.#ranges = prefixes.map((prefix) => resolveRangeSpec({ prefix }));
  }

  /** Returns undefined for an empty list. A trailing `*`, as used in policies, is ignored. */
  static of(patterns: readonly string[]): KeyScope | undefined {
    if (patterns.length === 0) return undefined;
    return new KeyScope(patterns.map((pattern) => pattern.replace(/\*$/, '')));
  }

  /** Whether the scope contains the key or overlaps the range. */
  overlaps(keys: ByteString | KeyRange): boolean {
    return this.#ranges.some((range) =>
      typeof keys === 'string' ? contains(range, keys) : intersection(range, keys),
    );
  }
}

/** Returns a call's audit outcome: its error code, or OK. */
export function outcomeOf(error: unknown): string {
  if (error === undefined) return 'OK';
  return error instanceof MokvError ? error.code : 'INTERNAL';
}
