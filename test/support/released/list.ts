/** One element of the public interface, such as `['set', '--ttl=']`. The item must not contain spaces. */
export type Fact = readonly [subject: string, item: string];

/** An item shared by more than this many subjects, such as `--timeout=`, is listed once for all of them. */
const ownLinesMax = 10;

/** Formats facts as sorted `subject, subject: item item` lines. Every item on a line applies to every subject on it. */
export function formatList(facts: readonly Fact[]): string {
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

/** Returns the facts in a frozen list that no longer hold. An optional field is allowed to become required. */
export function brokenFacts(frozen: string, present: readonly Fact[]): string[] {
  const kept = new Set(present.map(([subject, item]) => `${subject}: ${item}`));
  return parseList(frozen).filter((fact) => !kept.has(fact) && !kept.has(fact.replace('?:', ':')));
}

/** Returns each fact of a frozen list as `subject: item`. */
export function parseList(frozen: string): string[] {
  return frozen
    .trimEnd()
    .split('\n')
    .flatMap((line) => {
      const [subjects = '', items = ''] = line.split(': ');
      return subjects
        .split(', ')
        .flatMap((one) => items.split(' ').map((item) => `${one}: ${item}`));
    });
}
