import { beforeAll, expect, it } from 'vitest';
import { declaredInterface } from '../support/released/declared-interface.ts';
import { brokenFacts, formatList, readList, type Sections } from '../support/released/list.ts';
import { servedMetrics } from '../support/released/served-metrics.ts';

let present: Sections;

beforeAll(async () => {
  const [declared, metrics] = await Promise.all([declaredInterface(), servedMetrics()]);
  present = { ...declared, metrics };
});

it('has every flag, setting, JSON field, protobuf field and metric of the newest release', () => {
  expect(brokenFacts(readList(), present)).toEqual([]);
});

it('a formatted list preserves every fact', () => {
  const all = Object.entries(present).flatMap(([name, facts]) =>
    facts.map(([subject, item]) => `[${name}] ${subject}: ${item}`),
  );
  expect(new Set(brokenFacts(formatList(present), {}))).toEqual(new Set(all));
});
