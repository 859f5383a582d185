import { appendFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { readSmallText } from '../../../shared/files/small-file.ts';
import { tryParseJson } from '../../../shared/formats/json.ts';
import { jsonText } from '../../../shared/text/quoted.ts';
import type { AuditedAction } from '../../server/audit.ts';

/** Who performed an action: a client, the node itself, or an OS user running an offline command. */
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
export interface AuditRecord extends Omit<AuditedAction, 'caller' | 'kind'> {
  /** ISO 8601 in UTC, with milliseconds. */
  readonly time: string;
  readonly node: string;
  readonly cluster?: string | undefined;
  /** `node` marks lifecycle events such as startup. */
  readonly kind: AuditedAction['kind'] | 'node';
  readonly actor: Actor;
}

const actorTexts = new WeakMap<Actor, string>();

/**
 * Formats a record as one line of JSON. Built by hand because JSON.stringify on the whole record is three times slower,
 * mostly due to the actor, which is cached per connection. The interpolated fields never need escaping.
 */
export function formatAuditLine(record: AuditRecord): string {
  const { time, node, cluster, kind, actor, method, operation, object, outcome, revision } = record;
  const actorText = actorTexts.getOrInsertComputed(actor, () => jsonText(actor));
  const clusterField = cluster === undefined ? '' : `"cluster":"${cluster}",`;
  const operationField = operation === undefined ? '' : `"operation":"${operation}",`;
  const revisionField = revision === undefined ? '' : `,"revision":${revision}`;
  return (
    `{"time":"${time}","node":"${node}",${clusterField}"kind":"${kind}","actor":${actorText},` +
    `"method":"${method}",${operationField}"object":${jsonText(object)},"outcome":"${outcome}"${revisionField}}\n`
  );
}

/** Audit records for offline operations on the data directory. The next startup copies them to the audit log. */
export class OfflineRecords {
  readonly #path: string;

  constructor(dataDir: string) {
    this.#path = join(dataDir, 'audit-left');
  }

  /** Resolves once the record is flushed to disk. */
  async append(record: AuditRecord): Promise<void> {
    await appendFile(this.#path, formatAuditLine(record), { mode: 0o600, flush: true });
  }

  async read(): Promise<readonly AuditRecord[]> {
    const text = await readSmallText(this.#path).catch(() => '');
    // A power failure may have left the last line incomplete.
    return text.split('\n').flatMap((line) => tryParseJson(line) ?? []) as AuditRecord[];
  }

  async remove(): Promise<void> {
    await rm(this.#path, { force: true });
  }
}
