import type { AdminAction } from '../../../shared/events/cluster-event.ts';
import { redactSecrets } from '../../../shared/text/secret-text.ts';
import { unixTimeMs } from '../../../shared/time/unix-time.ts';
import type { Journal } from '../../observability/journal.ts';
import type { LineWriter } from '../../observability/line-writer.ts';
import type {
  AuditedAction,
  AuditedCaller,
  AuditObject,
  AuditRecorder,
} from '../../server/audit.ts';
import { KeyScope } from '../../server/audit.ts';
import { type Actor, type AuditRecord, formatAuditLine } from './audit-record.ts';
import { FailedAttempts } from './failed-attempts.ts';

export interface AuditLogOptions {
  readonly nodeName: string;
  readonly keys: { readonly writes: readonly string[]; readonly reads: readonly string[] };
  readonly writer: LineWriter;
  readonly journal: Journal;
}

/** Records actions by users and by the node itself. Admin actions also go to the event journal. */
export class AuditLog implements AuditRecorder {
  readonly writes: KeyScope | undefined;
  readonly reads: KeyScope | undefined;
  /** Returns the cluster ID, or undefined until it is known. */
  clusterId: () => string | undefined = () => undefined;
  readonly #options: AuditLogOptions;
  /** Caches the actor per connection, since all calls on a connection share it. */
  readonly #actors = new WeakMap<AuditedCaller['auth'], Actor>();
  readonly #failedAttempts = new FailedAttempts((attempt) => this.#recordCall(attempt));
  #timeMs = 0;
  #timeText = '';

  constructor(options: AuditLogOptions) {
    this.#options = options;
    this.writes = KeyScope.of(options.keys.writes);
    this.reads = KeyScope.of(options.keys.reads);
  }

  /** Why audit writes are failing, or undefined if they succeed. */
  get failure(): string | undefined {
    return this.#options.writer.failure;
  }

  record(act: AuditedAction): void {
    if (act.kind === 'auth' && act.outcome !== 'OK') this.#failedAttempts.add(act);
    else this.#recordCall(act);
  }

  #recordCall({ caller, ...act }: AuditedAction): void {
    // A token may have been pasted in place of a name.
    if (act.kind === 'admin') act.object = JSON.parse(redactSecrets(JSON.stringify(act.object)));
    this.add(this.#buildRecord(act, this.#actorOf(caller)));
  }

  /** Records a membership, policy or certificate change initiated by the node itself. */
  recordNodeAction(method: string, object: AuditObject, outcome = 'OK'): void {
    this.add({ ...this.#ownRecord('admin', method, object), outcome });
  }

  /** Records node startup or shutdown. */
  recordLifecycle(method: 'Start' | 'Stop', object: AuditObject): void {
    this.#failedAttempts.flush();
    this.add(this.#ownRecord('node', method, object));
  }

  /** Returns the placeholder line for records that could not be written. */
  formatLostRecords(records: number): string {
    return formatAuditLine(this.#ownRecord('node', 'LoseRecords', { records }));
  }

  /** Adds a prebuilt record, such as one for an offline operation. */
  add(record: AuditRecord): void {
    const { writer, journal } = this.#options;
    writer.write(formatAuditLine(record));
    const event = toAdminEvent(record);
    if (event !== undefined) journal.record(event);
  }

  #ownRecord(kind: AuditRecord['kind'], method: string, object: AuditObject): AuditRecord {
    const act = { kind, method: `node/${method}`, object, outcome: 'OK' };
    return this.#buildRecord(act, { node: this.#options.nodeName });
  }

  #buildRecord(act: Omit<AuditRecord, 'time' | 'node' | 'actor'>, actor: Actor): AuditRecord {
    const { nodeName: node } = this.#options;
    return { ...act, time: this.#time(), node, cluster: this.clusterId(), actor };
  }

  /**
   * Returns the current timestamp. It is cached per millisecond, because formatting it costs more than the rest of the
   * audit line.
   */
  #time(): string {
    const nowMs = unixTimeMs();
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

/** Audit record fields to omit from events, because they contain access rules, which reveal key names. */
const policyRuleFields = new Set(['added', 'removed']);

/**
 * Builds the `mokv events` entry for an admin action. Returns undefined for other records and for denied calls, which
 * already have an event.
 */
function toAdminEvent(record: AuditRecord): AdminAction | undefined {
  const { kind, method, object, outcome, actor } = record;
  if (kind !== 'admin' || outcome === 'PERMISSION_DENIED' || outcome === 'UNAUTHENTICATED') {
    return undefined;
  }
  const details = Object.entries(object)
    .filter(([name]) => !policyRuleFields.has(name))
    .map(([name, value]) => [name, abbreviateDigest(`${value}`)]);
  return {
    code: 'admin',
    method,
    outcome,
    ...identify(actor),
    object: Object.fromEntries(details),
  };
}

/** Shortens a SHA-256 digest and returns other values unchanged. */
function abbreviateDigest(value: string): string {
  return /^[0-9a-f]{64}$/.test(value) ? value.slice(0, 12) : value;
}

function identify(actor: Actor): Pick<AdminAction, 'actor' | 'origin'> {
  if ('node' in actor) return { actor: actor.node };
  if ('system_user' in actor) return { actor: actor.system_user, origin: actor.host };
  return { actor: `${actor.user}`, origin: actor.address };
}
