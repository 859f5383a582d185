import { MokvError } from '../../shared/errors.ts';
import { orFailure } from '../../shared/failures.ts';
import { quoted } from '../../shared/text/quoted.ts';
import type { SupervisorContext } from '../supervisor-context.ts';
import { type Entry, entriesFrom, type Keys, type Layers, type Section } from './key-entries.ts';

interface Loss {
  /** What to use instead of the section's entries. */
  readonly entries: readonly Entry[];
  readonly reason: string;
}

/**
 * Keeps the last values of a prefix that becomes empty or unreadable. The service would otherwise silently fall back to
 * earlier prefixes or built-in defaults.
 */
export class LostKeys {
  readonly #context: SupervisorContext;
  /** Why each prefix has its last values. */
  readonly #reasons = new Map<string, string>();

  constructor(context: SupervisorContext) {
    this.#context = context;
  }

  get isAnyKept(): boolean {
    return this.#reasons.size > 0;
  }

  /** Returns `after` with the values that it has lost since `before`. */
  async restore(before: Keys, after: Layers, signal: AbortSignal): Promise<Layers> {
    const sections: Section[] = [];
    for (const section of after.sections) {
      const loss = await this.#findLoss(before, section, signal);
      this.#report(section, loss);
      sections.push({ ...section, entries: loss?.entries ?? section.entries });
    }
    return { ...after, sections };
  }

  async #findLoss(before: Keys, section: Section, signal: AbortSignal): Promise<Loss | undefined> {
    const { client, options } = this.#context;
    const { prefix, access } = section;
    const used = entriesFrom(prefix, before.entries);
    // Keys from the cache file have no sections.
    const last = before.sections.find((one) => one.prefix === prefix)?.entries ?? used;
    // This applies even with `allowEmpty`, because the prefix is not known to be empty.
    if (access === 'none') return { entries: last, reason: 'is no longer fully readable' };
    if (options.allowEmpty) return undefined;
    const present = new Set(section.entries.map(({ key }) => key));
    const call = { timeoutMs: options.timeoutMs, signal };
    const hidden: Entry[] = [];
    for (const entry of access === 'some' ? last.filter(({ key }) => !present.has(key)) : []) {
      const found = await orFailure(client.find(entry.key, call), ['PERMISSION_DENIED']);
      if (found instanceof MokvError) hidden.push(entry);
    }
    if (hidden[0]) {
      const reason = `has keys that are no longer readable, such as ${quoted(hidden[0].key)}`;
      return { entries: section.entries.concat(hidden), reason };
    }
    return present.size === 0 && used.length > 0
      ? { entries: last, reason: 'is empty' }
      : undefined;
  }

  #report({ prefix, access }: Section, loss: Loss | undefined): void {
    const { note, warn } = this.#context.reporter;
    if (loss?.reason === this.#reasons.get(prefix)) return;
    if (loss === undefined) {
      this.#reasons.delete(prefix);
      note(`no longer keeping old values under ${quoted(prefix)}`);
      return;
    }
    this.#reasons.set(prefix, loss.reason);
    const message = `the prefix ${quoted(prefix)} ${loss.reason}; keeping the last values`;
    const hint =
      access === 'none'
        ? 'restore the permission, or restart mokv run without this prefix or with --allow-partial'
        : 'to drop them, restart mokv run with --allow-empty';
    warn({ check: 'empty-prefix', message, hint });
  }
}
