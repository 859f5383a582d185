// Extracts fenced code blocks from the docs. See docs/internals/testing.md for the markers after a block's language.
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';

/** Every Markdown file in the repository. */
export const pages = execFileSync(
  'git',
  ['ls-files', '--cached', '--others', '--exclude-standard', '*.md'],
  { encoding: 'utf8' },
)
  .trim()
  .split('\n')
  .filter((page) => existsSync(page));

export interface Sample {
  readonly page: string;
  /** The nearest preceding heading, at any level. */
  readonly heading: string;
  /** `page:line`, for messages. */
  readonly place: string;
  readonly language: string;
  /** Markers after the language: `test=debian` is `{ test: 'debian' }`, and `background` is `{ background: '' }`. */
  readonly marks: Readonly<Record<string, string>>;
  readonly code: string;
}

export function samplesOf(page: string): Sample[] {
  const text = readFileSync(page, 'utf8');
  const samples: Sample[] = [];
  let heading = '';
  for (const match of text.matchAll(/^#+ ([^\n]+)|^( *)```([^\n]*)\n(.*?)^ *```$/gms)) {
    const [, title, indent = '', info = '', code = ''] = match;
    if (title !== undefined) {
      heading = title;
      continue;
    }
    const [language = '', ...words] = info.split(' ');
    samples.push({
      page,
      heading,
      place: `${page}:${text.slice(0, match.index).split('\n').length}`,
      language,
      marks: Object.fromEntries(words.map((word) => `${word}=`.split('=', 2))),
      code: code.replaceAll(new RegExp(`^${indent}`, 'gm'), ''),
    });
  }
  return samples;
}

/** The samples marked `test=NAME`. Tracks which are used, so the test can assert that it ran all of them. */
export class MarkedSamples {
  readonly #all: readonly Sample[];
  readonly #taken = new Set<Sample>();

  constructor(test: string) {
    this.#all = pages.flatMap(samplesOf).filter(({ marks }) => marks.test === test);
  }

  /** Returns the samples under a heading, or on the whole page, in order. */
  under(page: string, heading?: string): Sample[] {
    const samples = this.#all.filter(
      (one) => one.page === page && (heading === undefined || one.heading === heading),
    );
    if (samples.length === 0) throw new Error(`${page} has no marked sample under "${heading}"`);
    for (const sample of samples) this.#taken.add(sample);
    return samples;
  }

  /** The code of each sample under a heading, in order. */
  take(page: string, heading: string): string[] {
    return this.under(page, heading).map(({ code }) => code);
  }

  get left(): string[] {
    return this.#all.filter((sample) => !this.#taken.has(sample)).map(({ place }) => place);
  }
}
