import { appendFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { readSmallText } from '../../shared/files/small-file.ts';
import { jsonOrNothing } from '../../shared/formats/json.ts';
import type { AuditedAct } from '../server/audit.ts';

/** The actor is a user with a certificate, the node itself, or a system user while the node was stopped. */
export type Actor =
  | {
      readonly user?: string;
      readonly address: string;
      readonly token?: string;
      readonly certificate?: object;
    }
  | { readonly node: string }
  | { readonly system_user: string; readonly host: string };

/** One line of the audit log. docs/running/audit.md describes its fields. */
export interface AuditRecord extends Omit<AuditedAct, 'caller' | 'kind'> {
  /** ISO 8601 in UTC, with milliseconds. */
  readonly time: string;
  readonly node: string;
  readonly cluster?: string | undefined;
  /** `node` is for events of the node itself, such as its start. */
  readonly kind: AuditedAct['kind'] | 'node';
  readonly actor: Actor;
}

const actorTexts = new WeakMap<Actor, string>();

/**
 * Returns one line of JSON. JSON.stringify for the whole record would take three times as long, mostly for the actor,
 * which is the same for a whole connection. The other fields contain no characters that JSON would escape.
 */
export function lineOf(record: AuditRecord): string {
  const { time, node, cluster, kind, actor, method, operation, object, outcome, revision } = record;
  let actorText = actorTexts.get(actor);
  if (actorText === undefined) {
    actorText = JSON.stringify(actor);
    actorTexts.set(actor, actorText);
  }
  const place = cluster === undefined ? '' : `"cluster":"${cluster}",`;
  const what = operation === undefined ? '' : `"operation":"${operation}",`;
  const end = revision === undefined ? '' : `,"revision":${revision}`;
  return (
    `{"time":"${time}","node":"${node}",${place}"kind":"${kind}","actor":${actorText},` +
    `"method":"${method}",${what}"object":${JSON.stringify(object)},"outcome":"${outcome}"${end}}\n`
  );
}

/** Records of what was done to the data while no node used it. The next start copies them to the audit log. */
export class OfflineRecords {
  readonly #path: string;

  constructor(dataDir: string) {
    this.#path = join(dataDir, 'audit-left');
  }

  /** Resolves when the record is on the disk. */
  async leave(record: AuditRecord): Promise<void> {
    await appendFile(this.#path, lineOf(record), { mode: 0o600, flush: true });
  }

  async read(): Promise<readonly AuditRecord[]> {
    const text = await readSmallText(this.#path).catch(() => '');
    // A power failure may have left the last line incomplete.
    return text.split('\n').flatMap((line) => jsonOrNothing(line) ?? []) as AuditRecord[];
  }

  async remove(): Promise<void> {
    await rm(this.#path, { force: true });
  }
}
