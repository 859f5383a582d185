import { authorLine } from '../../../terminal/author-line.ts';
import { escapeLine } from '../../../terminal/escape-control.ts';
import { type Line, plain, type Style, styles, textOf } from '../../../terminal/styled-text.ts';
import { type LocalRun, withOptions } from '../../command-context.ts';
import { colorLevel, paintFor } from '../../output/color.ts';
import { isJson, writeRaw } from '../../output/output.ts';
import { renderValue, screenOf } from '../../output/value-output.ts';
import type { PlannedChange } from '../files/plan.ts';
import { printPlan } from '../files/plan-output.ts';
import { isForPerson, type RecordOptions, RecordPrinter } from '../record-printer.ts';
import { type KeyChange, recordOfChange } from './change-output.ts';

export interface ChangeOptions extends RecordOptions {
  readonly diff?: boolean;
}

/** Prints a record for each change. A person gets them below a line with the author of their revision. */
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
    const record = recordOfChange(change);
    const isDiff = options.diff && !isJson(options.output);
    if (!isDiff && !isForPerson(run)) return this.add(record);
    await this.#printAuthor(change);
    const planned = isDiff && asPlanned(change);
    if (planned) {
      this.count += 1;
      await this.flush();
      const aloud = withOptions(run, { ...options, quiet: false });
      return printPlan(aloud, { changes: [planned], unchanged: 0 }, true);
    }
    const { type, item } = change;
    // Further lines of a value are indented, so that none can pass for that of an author.
    const after = item
      ? `${renderValue(item.value, options, { isTTY: true })}`.replaceAll('\n', '\n\t')
      : lastWordsOf(change);
    return this.add({ ...record, before: `  ${type}  `, after });
  }

  /** After a restore, keys of one revision have different authors. */
  async #printAuthor({ revision, author }: KeyChange): Promise<void> {
    const line = [...plain(`rev ${revision}  `, 'strong'), ...authorLine(author)];
    if (textOf(line) === this.#heading) return;
    this.#heading = textOf(line);
    await this.flush();
    await writeStyled(this.#run, line);
  }
}

async function writeStyled({ stdout, options, environment }: LocalRun, line: Line): Promise<void> {
  const spans = line.map(({ text, tone }) => ({ text: escapeLine(text), tone }));
  const screen = screenOf(stdout, options);
  if (screen) return screen.show([spans]);
  const paint = await paintFor(colorLevel(options, environment, stdout));
  const painted = spans.map(({ text, tone }) => {
    const { color, bold, dimColor }: Style = styles[tone];
    const style = color ?? (bold ? 'bold' : dimColor && 'dim');
    return style ? paint[style](text) : text;
  });
  await writeRaw(stdout, `${painted.join('')}\n`);
}

function lastWordsOf({ expired, author }: KeyChange): string | undefined {
  if (!expired) return undefined;
  return author?.user ? 'its lease was revoked' : 'expired';
}

/** Undefined if the value before the change is forgotten. */
function asPlanned({ key, item, previous: before }: KeyChange): PlannedChange | undefined {
  if (item === undefined) return before && { action: 'delete', key, before };
  if (before) return { action: 'update', key, before, after: item.value };
  return item.version === 1 ? { action: 'create', key, after: item.value } : undefined;
}
