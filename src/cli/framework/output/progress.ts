import { formatAge, formatBytes } from '../../../shared/text/quantity.ts';
import type { OutputOptions, OutputStream } from '../command-context.ts';
import type { Environment } from '../environment.ts';

const limits = { redrawMs: 200 } as const;

export const clearLine = '\r\x1b[K';

interface ProgressScreen {
  readonly environment: Pick<Environment, 'term'>;
  readonly stderr: OutputStream;
}

export interface ProgressTask {
  /** The activity shown on the progress line, such as "exporting". */
  readonly label: string;
  readonly unit: 'bytes' | 'keys' | 'requests';
  /** Undefined if the total is unknown. */
  readonly total?: number | undefined;
}

/** A progress line on stderr for a long-running command. */
export interface Progress {
  /** Reports progress since the last call. */
  add(amount: number): void;
  /** Replaces the amount done, for work that restarts or reports a running total. */
  set(done: number): void;
  /** Removes the line. Call it in `finally`, before anything else is printed. */
  end(): void;
}

/** Whether stderr is a terminal that can redraw a line. */
export function showsProgress(
  { environment, stderr }: ProgressScreen,
  { quiet }: OutputOptions,
): boolean {
  return Boolean(stderr.isTTY) && !quiet && environment.term !== 'dumb';
}

/** Shows the progress, speed and remaining time of a task if stderr is a terminal. */
export function createProgress(
  screen: ProgressScreen & { readonly options: OutputOptions },
  task: ProgressTask,
): Progress {
  if (!showsProgress(screen, screen.options))
    return { add: () => undefined, set: () => undefined, end: () => undefined };
  const { stderr } = screen;
  const startedAt = performance.now();
  let done = 0;
  let drawnAt = startedAt;
  const set = (amount: number): void => {
    done = amount;
    const now = performance.now();
    if (now - drawnAt < limits.redrawMs) return;
    drawnAt = now;
    drawLine(stderr, progressText(task, { done, elapsedMs: now - startedAt }));
  };
  return {
    add: (amount) => set(done + amount),
    set,
    end: () => {
      if (drawnAt > startedAt) stderr.write(clearLine);
    },
  };
}

/** Formats a progress line, e.g. "exporting 512 keys of 1024, 50 %, 256/s, 2s left". */
export function progressText(
  { label, unit, total }: ProgressTask,
  { done, elapsedMs }: { readonly done: number; readonly elapsedMs: number },
): string {
  const amount = (count: number): string =>
    unit === 'bytes' ? formatBytes(Math.round(count)) : `${Math.round(count)}`;
  const perSecond = elapsedMs > 0 ? (done / elapsedMs) * 1000 : 0;
  const rate = `${amount(perSecond)}/s`;
  const name = unit === 'bytes' ? '' : ` ${unit}`;
  if (total === undefined || total <= 0) return `${label} ${amount(done)}${name}, ${rate}`;
  const percent = Math.min(Math.floor((done / total) * 100), 100);
  const head = `${label} ${amount(done)}${name} of ${amount(total)}, ${percent} %, ${rate}`;
  if (perSecond === 0) return head;
  return `${head}, ${formatAge((Math.max(total - done, 0) / perSecond) * 1000)} left`;
}

/** Shows a status line while `work` runs, if stderr is a terminal. */
export async function withStatusLine<Result>(
  screen: ProgressScreen & { readonly options: OutputOptions },
  text: string,
  work: (update: (text: string) => void) => Promise<Result>,
): Promise<Result> {
  if (!showsProgress(screen, screen.options)) return work(() => undefined);
  const update = (status: string): void => drawLine(screen.stderr, `${status}...`);
  update(text);
  try {
    return await work(update);
  } finally {
    screen.stderr.write(clearLine);
  }
}

function drawLine(stderr: OutputStream, text: string): void {
  stderr.write(`${clearLine}${text.slice(0, (stderr.columns || 80) - 1)}`);
}
