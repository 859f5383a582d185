import type { KeyChange } from '../../../../client/keys/key-changes.ts';
import {
  authorFields,
  keyFields,
  metaFields,
  valueFields,
} from '../../../../shared/keys/key-json.ts';
import { authorLine } from '../../../../terminal/author-line.ts';
import { plain, textOf } from '../../../../terminal/styled-text.ts';
import type { PlannedChange } from '../../../../trees/plan/plan.ts';
import { type LocalRun, withOptions } from '../../../framework/command-context.ts';
import { maskerOf } from '../../../framework/output/masking.ts';
import { isJson } from '../../../framework/output/output.ts';
import { writeStyledLines } from '../../../framework/output/styled-output.ts';
import { renderValue } from '../../../framework/output/value-output.ts';
import { printPlan } from '../trees/plan-output.ts';
import {
  isHumanOutput,
  type KeyRecord,
  type RecordOptions,
  RecordPrinter,
} from './record-printer.ts';

export interface ChangeOptions extends RecordOptions {
  readonly diff?: boolean | undefined;
}

/** Prints one record per change. Human-readable output groups the records under a revision and author heading. */
export class ChangePrinter extends RecordPrinter {
  readonly #run: LocalRun<ChangeOptions>;
  #heading = '';

  constructor(run: LocalRun<ChangeOptions>) {
    super(run);
    this.#run = run;
  }

  async addChange(change: KeyChange): Promise<void> {
    const run = this.#run;
    const { options } = run;
    const isDiff = options.diff && !isJson(options.output);
    const hasHeading = isDiff || isHumanOutput(run);
    if (hasHeading) await this.#printAuthor(change);
    const planned = isDiff && toPlannedChange(change);
    if (planned) {
      this.count += 1;
      await this.flush();
      const nonQuietRun = withOptions(run, { ...options, quiet: false });
      return printPlan(nonQuietRun, { changes: [planned], unchanged: 0 }, true);
    }
    const masker = maskerOf(run, isDiff ? 'diff' : 'listing');
    const { type, key, item } = change;
    const value = masker && item ? await masker.value(key, item.value) : item?.value;
    const record = toChangeRecord(change, value);
    if (!hasHeading) return this.add(record);
    // Indent a value's continuation lines so they can't be mistaken for an author heading.
    const after = value
      ? `${renderValue(value, options, { isTTY: true })}`.replaceAll('\n', '\n\t')
      : describeExpiry(change);
    return this.add({ ...record, before: `  ${type}  `, after });
  }

  /**
   * Prints the revision and author heading if it differs from the previous heading. One revision can need several
   * headings, because keys restored from a snapshot can share a revision but have different authors.
   */
  async #printAuthor({ revision, author }: KeyChange): Promise<void> {
    const line = [...plain(`rev ${revision}  `, 'strong'), ...authorLine(author)];
    if (textOf(line) === this.#heading) return;
    this.#heading = textOf(line);
    await this.flush();
    await writeStyledLines(this.#run, [line]);
  }
}

function describeExpiry({ expired, author }: KeyChange): string | undefined {
  if (!expired) return undefined;
  return author?.user ? 'its lease was revoked' : 'expired';
}

/** Converts a change for display as a diff. Returns undefined if the previous value has been compacted. */
function toPlannedChange({ key, item, previous: before }: KeyChange): PlannedChange | undefined {
  if (item === undefined) return before && { action: 'delete', key, before };
  if (before) return { action: 'update', key, before, after: item.value };
  return item.version === 1 ? { action: 'create', key, after: item.value } : undefined;
}

/** Builds the output record: revision, type, key, and the value or "expired". */
function toChangeRecord(change: KeyChange, shown: Uint8Array | undefined): KeyRecord {
  const { type, key, rawKey, revision, item, initial, expired, author, previous } = change;
  const after = expired ? 'expired' : shown;
  const fields = () =>
    item
      ? { ...valueFields(item.value), ...metaFields(item), initial }
      : { rev: revision, expired: expired || undefined, ...authorFields(author) };
  return {
    key,
    rawKey,
    before: `${revision}\t${type}\t`,
    after,
    json: () => ({
      type,
      ...keyFields(change),
      ...fields(),
      previous: previous && valueFields(previous.value),
    }),
  };
}
