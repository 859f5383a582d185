/** One thing that programs may rely on, such as `['set', '--ttl=']`. An item has no spaces. */
export type Fact = readonly [subject: string, item: string];

/** An item of more subjects than this, such as `--timeout=`, is written once for all of them. */
const ownLinesMax = 10;

/** Sorted lines of the form `subject, subject: item item`. Each subject of a line has each of its items. */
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

/** The facts of a frozen list that are no longer true. A field that was optional may be there always. */
export function brokenFacts(frozen: string, present: readonly Fact[]): string[] {
  const kept = new Set(present.map(([subject, item]) => `${subject}: ${item}`));
  return frozen
    .trimEnd()
    .split('\n')
    .flatMap((line) => {
      const [subjects = '', items = ''] = line.split(': ');
      return subjects
        .split(', ')
        .flatMap((one) => items.split(' ').map((item) => `${one}: ${item}`));
    })
    .filter((fact) => !kept.has(fact) && !kept.has(fact.replace('?:', ':')));
}
