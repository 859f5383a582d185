import type { AdminAction } from '../../shared/events/cluster-event.ts';
import type { Journal } from '../observability/journal.ts';
import type { LineWriter } from '../observability/line-writer.ts';
import type { AuditedAct, AuditedCaller, AuditObject, AuditRecorder } from '../server/audit.ts';
import { KeyScope } from '../server/audit.ts';
import { type Actor, type AuditRecord, lineOf } from './audit-record.ts';

export interface AuditLogOptions {
  readonly nodeName: string;
  readonly keys: { readonly writes: readonly string[]; readonly reads: readonly string[] };
  readonly writer: LineWriter;
  readonly journal: Journal;
}

/** Records what users and the node itself did. Administrative actions are also recorded in the journal. */
export class AuditLog implements AuditRecorder {
  readonly writes: KeyScope | undefined;
  readonly reads: KeyScope | undefined;
  /** Returns the id of the node's cluster as soon as it is known. */
  clusterId: () => string | undefined = () => undefined;
  readonly #options: AuditLogOptions;
  /** The actor of each connection, which is the same for all of its calls. */
  readonly #actors = new WeakMap<AuditedCaller['auth'], Actor>();
  #timeMs = 0;
  #timeText = '';

  constructor(options: AuditLogOptions) {
    this.#options = options;
    this.writes = KeyScope.of(options.keys.writes);
    this.reads = KeyScope.of(options.keys.reads);
  }

  /** Why records are not written; undefined while they are. */
  get failure(): string | undefined {
    return this.#options.writer.failure;
  }

  record({ caller, ...act }: AuditedAct): void {
    this.add(this.#recordOf(act, this.#actorOf(caller)));
  }

  /** Records what the node did by itself to members, policy and certificates. */
  did(method: string, object: AuditObject, outcome = 'OK'): void {
    this.add({ ...this.#ownRecord('admin', method, object), outcome });
  }

  /** Records that the node has started, or stops. */
  ran(method: 'Start' | 'Stop', object: AuditObject): void {
    this.add(this.#ownRecord('node', method, object));
  }

  /** Returns the line that replaces records which could not be written. */
  lineOfLost(records: number): string {
    return lineOf(this.#ownRecord('node', 'LoseRecords', { records }));
  }

  /** Adds a complete record, for example of something that was done while the node did not run. */
  add(record: AuditRecord): void {
    const { writer, journal } = this.#options;
    writer.write(lineOf(record));
    const event = eventOf(record);
    if (event !== undefined) journal.record(event);
  }

  #ownRecord(kind: AuditRecord['kind'], method: string, object: AuditObject): AuditRecord {
    const act = { kind, method: `node/${method}`, object, outcome: 'OK' };
    return this.#recordOf(act, { node: this.#options.nodeName });
  }

  #recordOf(act: Omit<AuditRecord, 'time' | 'node' | 'actor'>, actor: Actor): AuditRecord {
    const { nodeName: node } = this.#options;
    return { ...act, time: this.#time(), node, cluster: this.clusterId(), actor };
  }

  /** Formatting a time takes longer than the rest of a line, so records of the same millisecond share the text. */
  #time(): string {
    const nowMs = Date.now();
    if (nowMs !== this.#timeMs) this.#timeText = new Date(nowMs).toISOString();
    this.#timeMs = nowMs;
    return this.#timeText;
  }

  #actorOf(caller: AuditedCaller): Actor {
    const { user, peer, auth } = caller;
    const known = this.#actors.get(auth);
    if (known !== undefined && 'user' in known && known.user === user) return known;
    const { serialNumber, fingerprint256 } = auth.sslPeerCertificate ?? {};
    const actor = {
      ...(user === undefined ? {} : { user }),
      address: peer,
      ...(auth.token && { token: auth.token.id }),
      ...(fingerprint256 === undefined
        ? {}
        : { certificate: { serial: serialNumber, sha256: fingerprint256 } }),
    };
    this.#actors.set(auth, actor);
    return actor;
  }
}

/** These fields contain access rules, which name keys. */
const rulesOfPolicy = new Set(['added', 'removed']);

/**
 * The event that `mokv events` shows for an administrative action. It names no keys, because everybody who may observe
 * can read it. Undefined for other records, and for denied calls, which have an event already.
 */
function eventOf(record: AuditRecord): AdminAction | undefined {
  const { kind, method, object, outcome, actor } = record;
  if (kind !== 'admin' || outcome === 'PERMISSION_DENIED' || outcome === 'UNAUTHENTICATED') {
    return undefined;
  }
  const details = Object.entries(object)
    .filter(([name]) => !rulesOfPolicy.has(name))
    .map(([name, value]) => [name, shown(`${value}`)]);
  return {
    code: 'admin',
    method,
    outcome,
    ...identify(actor),
    object: Object.fromEntries(details),
  };
}

/** Shortens a SHA-256 digest, and returns other values as they are. */
function shown(value: string): string {
  return /^[0-9a-f]{64}$/.test(value) ? value.slice(0, 12) : value;
}

function identify(actor: Actor): Pick<AdminAction, 'actor' | 'origin'> {
  if ('node' in actor) return { actor: actor.node };
  if ('system_user' in actor) return { actor: actor.system_user, origin: actor.host };
  return { actor: `${actor.user}`, origin: actor.address };
}
