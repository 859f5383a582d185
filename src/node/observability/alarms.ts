import { Interval } from '../runtime/interval.ts';
import type { Logger } from '../runtime/logger.ts';
import type { Journal } from './journal.ts';

const limits = {
  pollMs: 500,
  /** An alarm ends when its cause has been gone for this long, so that one that comes and goes is logged once. */
  calmMs: 5000,
} as const;

type Severity = 'warning' | 'critical';

/** Every kind of alarm, with its severity. The names are part of the API: docs/running/alarms.md lists them. */
const severities = {
  'nothing-committed': 'critical',
  'disk-hangs': 'critical',
  'disk-slow': 'warning',
  'entries-not-delivered': 'warning',
  behind: 'warning',
  'contents-differ': 'critical',
  'damaged-file': 'critical',
  'file-hangs': 'warning',
  'log-not-written': 'warning',
  'mended-file': 'warning',
  'store-full': 'critical',
  'store-nearly-full': 'warning',
} as const satisfies Record<string, Severity>;

export type AlarmKind = keyof typeof severities;

/** An alarm is not shown next to the more severe one that has the same cause. */
const supersededBy: Partial<Record<AlarmKind, AlarmKind>> = {
  'store-nearly-full': 'store-full',
  'disk-slow': 'disk-hangs',
};

export interface Alarm {
  readonly kind: AlarmKind;
  /** Tells alarms of one kind apart: the name of a peer, or of a file. */
  readonly subject?: string | undefined;
  /** The cause in one line, which is shown after the name of this node: "n2: a write to its disk ...". */
  readonly message: string;
  /** A command, or an instruction where no command helps. */
  readonly remedy: string;
}

export interface RaisedAlarm extends Alarm {
  readonly severity: Severity;
  /** When it was raised, in Unix milliseconds. */
  readonly sinceMs: number;
}

/** What is wrong on this node at present. Nothing is stored: an alarm lasts until the part that raised it clears it. */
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

  /** Raising it again renews its message and remedy, and is not logged. */
  raise(alarm: Alarm): void {
    const { kind, subject, message, remedy } = alarm;
    const known = this.#find(kind, subject);
    if (known !== undefined) {
      this.#raised = this.#raised.map((one) => (one === known ? { ...known, ...alarm } : one));
      return;
    }
    const raised: RaisedAlarm = { ...alarm, severity: severities[kind], sinceMs: Date.now() };
    this.#raised = [...this.#raised, raised];
    const level = raised.severity === 'critical' ? 'error' : 'warn';
    this.#log[level]({ alarm: kind, subject, reason: message, remedy }, 'alarm raised');
    this.#journal.record({ code: 'alarm-raised', kind, state: 'raised', subject, message });
  }

  /** Does nothing if there is no such alarm. */
  clear(kind: AlarmKind, subject?: string): void {
    const known = this.#find(kind, subject);
    if (known === undefined) return;
    this.#raised = this.#raised.filter((one) => one !== known);
    const { message } = known;
    this.#log.info({ alarm: kind, subject, reason: message }, 'alarm ended');
    this.#journal.record({ code: 'alarm-cleared', kind, state: 'ended', subject, message });
  }

  /** Raises or renews these alarms, and clears all others of the kind. For a part that looks at everything at once. */
  set(kind: AlarmKind, alarms: readonly Omit<Alarm, 'kind'>[]): void {
    for (const { subject } of this.#raised.filter((one) => one.kind === kind)) {
      if (!alarms.some((one) => one.subject === subject)) this.clear(kind, subject);
    }
    for (const alarm of alarms) this.raise({ kind, ...alarm });
  }

  /** How many alarms of each kind are raised, also of the kinds that have none. */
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

/** Keeps the alarms raised that `diagnose` returns. @returns a function that ends this. */
export function pollAlarms(alarms: Alarms, diagnose: () => readonly Alarm[]): () => void {
  const seenAt = new Map<string, number>();
  const isSuperseded = ({ kind }: Alarm): boolean =>
    alarms.raised.some((other) => other.kind === supersededBy[kind]);
  const timer = new Interval(() => {
    const now = performance.now();
    for (const alarm of diagnose()) {
      if (!isSuperseded(alarm)) alarms.raise(alarm);
      seenAt.set(keyOf(alarm), now);
    }
    for (const alarm of alarms.raised) {
      const isOver = now - (seenAt.get(keyOf(alarm)) ?? now) >= limits.calmMs;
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
