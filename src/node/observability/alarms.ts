import { unixTimeMs } from '../../shared/time/unix-time.ts';
import { Interval } from '../runtime/interval.ts';
import type { Logger } from '../runtime/logger.ts';
import type { Journal } from './journal.ts';

const limits = {
  pollMs: 500,
  /** An alarm clears only after its cause has been absent this long, so that a flapping alarm is logged once. */
  clearDelayMs: 5000,
} as const;

type Severity = 'warning' | 'critical';

/** Severity by alarm kind. The kinds are public API, listed in docs/running/alarms.md. */
const severities = {
  'nothing-committed': 'critical',
  'disk-hangs': 'critical',
  'disk-slow': 'warning',
  'disk-full': 'critical',
  'disk-nearly-full': 'warning',
  'entries-not-delivered': 'warning',
  behind: 'warning',
  'contents-differ': 'critical',
  'damaged-file': 'critical',
  'commit-missing': 'warning',
  'only-copy': 'critical',
  'file-hangs': 'warning',
  'log-not-written': 'warning',
  'mended-file': 'warning',
  'readable-files': 'warning',
  'renewal-failed': 'warning',
  'not-in-sync': 'warning',
  'cannot-join': 'warning',
  'gossip-blocked': 'warning',
  'second-cluster': 'critical',
  'store-full': 'critical',
  'store-nearly-full': 'warning',
} as const satisfies Record<string, Severity>;

export type AlarmKind = keyof typeof severities;

/** Alarms that are suppressed while a more severe alarm with the same cause is active. */
const supersededBy: Partial<Record<AlarmKind, AlarmKind>> = {
  'store-nearly-full': 'store-full',
  'disk-slow': 'disk-hangs',
  'disk-nearly-full': 'disk-full',
};

/**
 * How long a cause must last before `pollAlarms` raises its alarm. Lag includes any time without a leader, so after an
 * outage every node, even the new leader, is behind until it has applied the first entry of the term. In any
 * election, a follower may lack the last commits.
 */
const raiseDelaysMs: Partial<Record<AlarmKind, number>> = { behind: 2000, 'commit-missing': 5000 };

export interface Alarm {
  readonly kind: AlarmKind;
  /** Distinguishes alarms of the same kind: a peer or file name. */
  readonly subject?: string | undefined;
  /** One-line description, displayed after the node name. */
  readonly message: string;
  /** The suggested fix: a command if there is one, otherwise an instruction. */
  readonly remedy: string;
}

export interface RaisedAlarm extends Alarm {
  readonly severity: Severity;
  /** When the alarm was raised, in Unix milliseconds. */
  readonly sinceMs: number;
}

/** This node's active alarms. They are not persisted, and last until the component that raised them clears them. */
export class Alarms {
  readonly #log: Logger;
  readonly #journal: Journal;
  #raised: readonly RaisedAlarm[] = [];

  constructor(log: Logger, journal: Journal) {
    this.#log = log;
    this.#journal = journal;
  }

  /** Oldest first. */
  get raised(): readonly RaisedAlarm[] {
    return this.#raised;
  }

  /** Raises an alarm. If it is already active, updates its message and fix without logging. */
  raise(alarm: Alarm): void {
    const { kind, subject, message, remedy } = alarm;
    const known = this.#find(kind, subject);
    if (known !== undefined) {
      this.#raised = this.#raised.map((one) => (one === known ? { ...known, ...alarm } : one));
      return;
    }
    const raised: RaisedAlarm = { ...alarm, severity: severities[kind], sinceMs: unixTimeMs() };
    this.#raised = [...this.#raised, raised];
    const level = raised.severity === 'critical' ? 'error' : 'warn';
    this.#log[level]({ alarm: kind, subject, reason: message, remedy }, 'alarm raised');
    this.#journal.record({ code: 'alarm-raised', kind, state: 'raised', subject, message });
  }

  /** Clears an alarm. No-op if it is not active. */
  clear(kind: AlarmKind, subject?: string): void {
    const known = this.#find(kind, subject);
    if (known === undefined) return;
    this.#raised = this.#raised.filter((one) => one !== known);
    const { message } = known;
    this.#log.info({ alarm: kind, subject, reason: message }, 'alarm ended');
    this.#journal.record({ code: 'alarm-cleared', kind, state: 'ended', subject, message });
  }

  /** Replaces the active alarms of `kind` with `alarms`. For callers that check all subjects in one pass. */
  set(kind: AlarmKind, alarms: readonly Omit<Alarm, 'kind'>[]): void {
    for (const { subject } of this.#raised.filter((one) => one.kind === kind)) {
      if (!alarms.some((one) => one.subject === subject)) this.clear(kind, subject);
    }
    for (const alarm of alarms) this.raise({ kind, ...alarm });
  }

  /** Returns the number of active alarms per kind, including zero counts. */
  counts(): { readonly kind: string; readonly severity: string; readonly count: number }[] {
    return Object.entries(severities).map(([kind, severity]) => ({
      kind,
      severity,
      count: this.#raised.filter((one) => one.kind === kind).length,
    }));
  }

  #find(kind: AlarmKind, subject: string | undefined): RaisedAlarm | undefined {
    return this.#raised.find((one) => one.kind === kind && one.subject === subject);
  }
}

/** Polls `diagnose` and raises or clears alarms to match. @returns a function that stops polling. */
export function pollAlarms(alarms: Alarms, diagnose: () => readonly Alarm[]): () => void {
  const seenAt = new Map<string, number>();
  let presentSince = new Map<string, number>();
  const isSuperseded = ({ kind }: Alarm): boolean =>
    alarms.raised.some((other) => other.kind === supersededBy[kind]);
  const timer = new Interval(() => {
    const now = performance.now();
    const before = presentSince;
    presentSince = new Map();
    for (const alarm of diagnose()) {
      const since = before.get(keyOf(alarm)) ?? now;
      const isDue = now - since >= (raiseDelaysMs[alarm.kind] ?? 0);
      if (isDue && !isSuperseded(alarm)) alarms.raise(alarm);
      presentSince.set(keyOf(alarm), since);
      seenAt.set(keyOf(alarm), now);
    }
    for (const alarm of alarms.raised) {
      const isOver = now - (seenAt.get(keyOf(alarm)) ?? now) >= limits.clearDelayMs;
      if (!isOver && !isSuperseded(alarm)) continue;
      seenAt.delete(keyOf(alarm));
      alarms.clear(alarm.kind, alarm.subject);
    }
  }, limits.pollMs).unref();
  return () => timer.close();
}

function keyOf({ kind, subject = '' }: Alarm): string {
  return `${kind} ${subject}`;
}
