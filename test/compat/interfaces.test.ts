import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { releasedCommits, releasedSamples } from '../support/processes/released-build.ts';
import { declaredLists } from '../support/released/declared-lists.ts';
import { brokenFacts, type Fact, formatList } from '../support/released/list.ts';
import { servedLists } from '../support/released/served-lists.ts';

const root = join(import.meta.dirname, '../..');

/** The key is absent only under --prefix and --match, which 321f01d did not have for these commands. */
const keptInEffect = /^(exists|ttl)( --lines)?: key:string$/;

let present: Record<string, Fact[]>;

beforeAll(async () => {
  const [served, declared] = await Promise.all([servedLists(root), declaredLists(root)]);
  present = { ...served, ...declared };
});

describe.each(releasedCommits)('scripts and clients of %s', (commit) => {
  const lists = join(releasedSamples, commit, 'lists');

  it.each(readdirSync(lists))('can still rely on everything in %s', (file) => {
    const frozen = readFileSync(join(lists, file), 'utf8');
    const broken = brokenFacts(frozen, present[file.replace('.txt', '')] ?? []);
    expect(broken.filter((fact) => !keptInEffect.test(fact))).toEqual([]);
  });
});

it('a formatted list preserves every fact', () => {
  for (const facts of Object.values(present)) {
    const all = new Set(facts.map(([subject, item]) => `${subject}: ${item}`));
    expect(brokenFacts(formatList(facts), []).sort()).toEqual([...all].sort());
  }
});
