import type { Random } from '../../src/shared/random.ts';

/** What has a meaning in one of the formats that mokv reads. */
const marks = [...'"\'\\{}[]:,=#!&*|>%@$`;.- \t\n\0“é', ': ', ' -', '${', '{{', '{%', '\\u', '\\x'];

/** Mistakes that affect a whole file. */
const rewrites: readonly ((text: string) => string | Buffer)[] = [
  (text) => text.replace(/["']/g, (quote) => (quote === '"' ? "'" : '"')),
  (text) => text.replace(/["']/g, ''),
  (text) => text.replace(/"([^"]*)"/g, '“$1”'),
  (text) => text.replaceAll('\n', ' '),
  (text) => text.replaceAll('\n', '\\n'),
  (text) => text.replaceAll(',', ';'),
  (text) => text + text,
  (text) => `\`\`\`\n${text}\n\`\`\``,
  (text) => JSON.stringify(text),
  (text) => Buffer.from(text).toString('base64'),
  (text) => Buffer.from(text, 'utf16le'),
  (text) => Buffer.from(`é${text}`, 'latin1'),
];

/** Returns `text`, its rewrites, and `count` copies with one edit each, mostly at either end of `target`. */
export function mutations(text: string, target: string, count: number, random: Random): Buffer[] {
  const pick = <Item>(items: readonly Item[]) => items[Math.floor(random() * items.length)] as Item;
  const edges = [...text.matchAll(new RegExp(RegExp.escape(target), 'g'))].flatMap(({ index }) =>
    [-1, 0, target.length, target.length + 1].map((offset) => Math.max(index + offset, 0)),
  );
  const edited = Array.from({ length: count }, () => {
    const at =
      edges.length > 0 && random() < 0.7 ? pick(edges) : Math.floor(random() * text.length);
    const [head, tail] = [text.slice(0, at), text.slice(at)];
    const [inserted, replaced] = [head + pick(marks) + tail, head + pick(marks) + tail.slice(1)];
    return pick([head, tail, head + tail.slice(1), inserted, inserted, replaced]);
  });
  const all = [text, ...rewrites.map((rewrite) => rewrite(text)), ...edited];
  return [...new Set(all)].map((one) => Buffer.from(one));
}
