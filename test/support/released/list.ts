import { readFileSync } from 'node:fs';
import { join } from 'node:path';

/** The interface of the newest release. */
export const listFile = join(import.meta.dirname, '../../compat/released/interface.txt');

export function readList(): string {
  return readFileSync(listFile, 'utf8');
}

/** One element of the public interface, such as `['set', '--ttl=']`. The item must not contain spaces. */
export type Fact = readonly [subject: string, item: string];

/** Facts by the name of their section, such as `commands`. */
export type Sections = Readonly<Record<string, readonly Fact[]>>;

/** An item shared by more than this many subjects, such as `--timeout=`, is listed once for all of them. */
const ownLinesMax = 10;

export function formatList(sections: Sections): string {
  return Object.entries(sections)
    .map(([name, facts]) => `[${name}]\n${formatSection(facts)}`)
    .join('\n');
}

/** Formats facts as sorted `subject, subject: item item` lines. Every item on a line applies to every subject on it. */
function formatSection(facts: readonly Fact[]): string {
  const shared = grouped(facts.map(([subject, item]) => [item, subject])).flatMap(
    ([item, subjects]) =>
      (subjects.length > ownLinesMax ? [subjects.join(', ')] : subjects).map(
        (subject): Fact => [subject, item],
      ),
  );
  return grouped(grouped(shared).map(([subject, items]) => [items.join(' '), subject]))
    .map(([items, subjects]) => `${subjects.join(', ')}: ${items}\n`)
    .sort()
    .join('');
}

function grouped(pairs: readonly (readonly [string, string])[]): [string, string[]][] {
  return [...Map.groupBy(pairs, ([key]) => key)].map(([key, own]) => [
    key,
    [...new Set(own.map(([, value]) => value))].sort(),
  ]);
}

/** Returns the facts in a list that no longer hold. An optional field is allowed to become required. */
export function brokenFacts(list: string, present: Sections): string[] {
  const kept = new Set(
    Object.entries(present).flatMap(([name, facts]) =>
      facts.map(([subject, item]) => `[${name}] ${subject}: ${item}`),
    ),
  );
  return parseList(list).filter((fact) => !kept.has(fact) && !kept.has(fact.replace('?:', ':')));
}

/** Returns each fact of a list as `[section] subject: item`. */
export function parseList(list: string): string[] {
  return list.split('\n\n').flatMap((section) => {
    const [heading, ...lines] = section.trimEnd().split('\n');
    return lines.flatMap((line) => {
      const [subjects = '', items = ''] = line.split(': ');
      return subjects
        .split(', ')
        .flatMap((one) => items.split(' ').map((item) => `${heading} ${one}: ${item}`));
    });
  });
}
