import type { CallOptions, Item, KeyRange, ReadOptions } from '../../../client/kv-api.ts';
import type { KvClient } from '../../../client/kv-client.ts';
import { MokvError } from '../../../shared/errors.ts';
import { quoted } from '../../../shared/quoted.ts';
import { authorLine } from '../../../terminal/author-line.ts';
import { textOf } from '../../../terminal/styled-text.ts';
import { rangeText } from '../../arguments/key-argument.ts';
import { type Past, readAsOf } from '../../arguments/past-options.ts';
import { hasCode, reworded } from '../../errors.ts';
import { readItems } from '../files/read-items.ts';
import { peek } from '../read-keys.ts';
import { rejectIfRestricted } from '../restricted-reads.ts';
import { changesOf, type KeyChange } from './change-output.ts';
import { type StepBack, whyLeftOut } from './revert-plan.ts';

/** One key, a prefix or all keys. */
export interface Scope {
  readonly key?: string;
  readonly range: KeyRange;
}

interface Target {
  readonly to?: Past;
  readonly undo?: number;
  readonly ifRev?: number;
}

interface Reversal {
  readonly steps: readonly StepBack[];
  /** For example "undo revision 12". */
  readonly what: string;
  /** The revision that is undone, with its author. */
  readonly origin?: string;
}

/** Finds out what keys are to be again. It rejects if it cannot know that of every one. */
export class PastReader {
  readonly #client: KvClient;
  readonly #scope: Scope;
  readonly #call: CallOptions;

  constructor(client: KvClient, scope: Scope, call: CallOptions) {
    this.#client = client;
    this.#scope = scope;
    this.#call = call;
  }

  async reversal({ to, undo, ifRev }: Target): Promise<Reversal> {
    const { key } = this.#scope;
    if (key === undefined) await this.#checkReadsAll();
    const reversal = await (to === undefined ? this.#undo(undo) : this.#backTo(to));
    if (ifRev === undefined) return reversal;
    const last = reversal.steps[0]?.now?.modRevision ?? (await this.#changes())[0]?.revision;
    if (last === ifRev) return reversal;
    const message = `the last change of ${this.#subject} was not at revision ${ifRev}`;
    throw new MokvError('CONDITION_FAILED', message, { hint: "'mokv history KEY' shows it" });
  }

  get #subject(): string {
    const { key, range } = this.#scope;
    return key === undefined ? `a key ${rangeText(range)}` : quoted(key);
  }

  /** Lists and watches leave out what the user may not read, and do not say so. */
  async #checkReadsAll(): Promise<void> {
    const { range } = this.#scope;
    const hint = 'name a key, or a --prefix that you can read in full';
    await peek(this.#client, range, {
      ...this.#call,
      ...rejectIfRestricted(range, 'the revert could be incomplete', hint),
    });
  }

  async #backTo(past: Past): Promise<Reversal> {
    const read = await readAsOf(this.#client, this.#scope.range, past, this.#call);
    const [wanted, now] = [await this.#items(read), await this.#items(this.#call)];
    const steps = [...new Map([...wanted, ...now])]
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([name, { key }]) => ({
        key,
        now: now.get(name),
        wanted: wanted.get(name),
        to: read.revision,
      }));
    if (steps.length > 0) return { steps, what: `revert to revision ${read.revision}` };
    throw new MokvError(
      'NOT_FOUND',
      `${this.#subject} exists neither now nor at revision ${read.revision}`,
    );
  }

  /** By the bytes of their keys. */
  async #items(read: ReadOptions): Promise<Map<string, Item>> {
    const items = new Map<string, Item>();
    for await (const entry of this.#client.rangeAll(this.#scope.range, read)) {
      if (entry.type === 'item')
        items.set(Buffer.from(entry.rawKey ?? entry.key).toString('latin1'), entry);
    }
    return items;
  }

  async #undo(wanted: number | undefined): Promise<Reversal> {
    const changes = await this.#changes(wanted);
    const [first] = changes;
    const revision = wanted ?? first?.revision;
    // A key that a restore has brought looks like one that was created then.
    if (revision && !(first?.previous && this.#scope.key)) await this.#checkKnown(revision);
    if (first === undefined) {
      const message = `no change of ${this.#subject} is known${wanted ? ` at revision ${wanted}` : ''}`;
      throw new MokvError('NOT_FOUND', message, { hint: "'mokv history' shows what is known" });
    }
    // A transaction may write a key more than once.
    const byKey = Map.groupBy(changes, ({ key, rawKey }) => rawKey ?? key);
    const keys = [...byKey.keys()].filter((key) => typeof key === 'string');
    const present = await readItems(this.#client, keys, this.#call);
    const steps = [...byKey.values()].map(([change = first, ...later]) => {
      const { key, rawKey, item } = later.at(-1) ?? change;
      return {
        key,
        now: rawKey ? item : present.get(key),
        wanted: previousOf(change),
        undone: { item },
      };
    });
    const origin = `rev ${revision}  ${textOf(authorLine(first.author))}`;
    return { steps, what: `undo revision ${revision}`, origin };
  }

  /** The changes of a revision, by default of the last one. Under a prefix, keys that only come and go do not count. */
  async #changes(revision?: number): Promise<readonly KeyChange[]> {
    const { key, range } = this.#scope;
    const options = { ...this.#call, fromRevision: revision, previous: true };
    let last: readonly KeyChange[] = [];
    for await (const message of this.#client.history(range, options)) {
      if (message.type === 'start') continue;
      const changes = changesOf(message);
      if (revision !== undefined) return message.revision === revision ? changes : [];
      if (key || changes.some(({ item, previous }) => !whyLeftOut(item, previous))) last = changes;
    }
    return last;
  }

  /** Kept versions may have only a part of a revision. It is whole if the range can be read before it and after it. */
  async #checkKnown(undone: number): Promise<void> {
    const { key, range } = this.#scope;
    try {
      // Revision 0 stands for the present.
      for (const revision of [undone, undone - 1]) {
        await this.#client.count(range, { ...this.#call, revision, kept: true });
      }
    } catch (error) {
      if (!hasCode(error, 'COMPACTED') || (key ?? range.prefix)) throw error;
      throw reworded(error, {
        message: `it is no longer known which keys revision ${undone} has changed`,
        hint: "name a key or a --prefix that keeps its versions: 'mokv retention list' shows them",
      });
    }
  }
}

function previousOf({ key, revision, item, previous }: KeyChange): Item | undefined {
  if (previous !== undefined || item?.version === 1) return previous;
  const message = `what ${quoted(key)} was before revision ${revision} is forgotten`;
  throw new MokvError('COMPACTED', message, {
    hint: "'mokv history KEY' shows what is known, and how to keep more",
  });
}
