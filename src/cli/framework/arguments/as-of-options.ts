import { InvalidArgumentError } from 'commander';
import type { RevisionOrTime } from '../../../client/keys/read-keys.ts';
import { tryParsePastTime, type UncertainTime } from '../../../shared/time/past-time.ts';
import { unixTimeMs } from '../../../shared/time/unix-time.ts';
import { flag, parseWholeNumber } from './flags.ts';

const timeExamples = "10m, 14:30 or '2026-01-31 14:30'";

export const asOfFlags = [
  flag('--rev <n>', 'read as of this revision, if still retained', parseWholeNumber),
  flag('--at <time>', `read at this time: ${timeExamples}`, (text) =>
    parseTime(text, 'a time'),
  ).conflicts('rev'),
];

export function parseRevisionOrTime(text: string): RevisionOrTime {
  return /^\d+$/.test(text) ? parseWholeNumber(text) : parseTime(text, 'a revision or a time');
}

/**
 * Parses the start of a period, given as a revision or a time. Subtracts 1 ms from an absolute time, so that the period
 * includes changes made at exactly that time. Of two readings, the earlier one covers both periods.
 */
export function parsePeriodStart(text: string): RevisionOrTime {
  if (/^\d+$/.test(text)) return parseWholeNumber(text);
  const time = parseExactTime(text, 'a revision or a time');
  return 'agoMs' in time ? time : { timeMs: Math.max(time.timeMs - 1, 0) };
}

/** Parses the start of a period to Unix milliseconds, using the local clock. */
export function parseSince(text: string): { readonly timeMs: number } {
  const time = parseExactTime(text, 'a time');
  return 'agoMs' in time ? { timeMs: unixTimeMs() - time.agoMs } : time;
}

function parseTime(text: string, what: string): UncertainTime {
  const time = parseExactTime(text, what);
  if ('agoMs' in time || /\d[.,]\d/.test(text)) return time;
  // Round up to the end of the second. `mokv history` prints timestamps without milliseconds, so a timestamp copied
  // from its output would otherwise fall just before the change that it refers to.
  const round = (timeMs: number): number => Math.min(timeMs + 999, unixTimeMs());
  const later = time.laterMs === undefined ? {} : { laterMs: round(time.laterMs) };
  return { ...time, timeMs: round(time.timeMs), ...later };
}

function parseExactTime(text: string, what: string): UncertainTime {
  const nowMs = unixTimeMs();
  const time = tryParsePastTime(text, nowMs);
  if (time === undefined)
    throw new InvalidArgumentError(`Expected ${what} such as ${timeExamples}.`);
  if ('problem' in time) throw new InvalidArgumentError(time.problem);
  if ('timeMs' in time && time.timeMs > nowMs) {
    throw new InvalidArgumentError('The time must not be in the future.');
  }
  return time;
}
