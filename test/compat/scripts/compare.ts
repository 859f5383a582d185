import type { Outcome, Step, Store } from './step.ts';

export interface Difference {
  readonly aspect: 'exit code' | 'stored data' | 'output';
  readonly detail: string;
}

/** Returns the most serious way in which a script could tell the current build from the release. */
export function compareOutcomes(
  step: Step,
  ...outcomes: [Outcome, Outcome]
): Difference | undefined {
  const [released, current] = outcomes.map((outcome) =>
    step.args[0] === 'batch' ? withoutRevisions(outcome) : outcome,
  ) as typeof outcomes;
  if (released.code !== current.code)
    return { aspect: 'exit code', detail: `${released.code} became ${current.code}` };
  const stored = compareStores(released.store, current.store);
  if (stored) return { aspect: 'stored data', detail: stored };
  const output = compareOutput(step, released.stdout, current.stdout);
  return output ? { aspect: 'output', detail: output } : undefined;
}

/** `batch` runs operations on different keys concurrently, so their order varies. */
function withoutRevisions({ stdout, store, ...outcome }: Outcome): Outcome {
  const keys = new Map([...store.keys].map(([name, key]) => [name, { ...key, revision: 0 }]));
  return {
    ...outcome,
    stdout: stdout.replace(/(rev |rev":)\d+/g, (_match, label) => `${label}0`),
    store: { revision: 0, keys },
  };
}

export function compareStores(released: Store, current: Store): string | undefined {
  for (const key of new Set([...released.keys.keys(), ...current.keys.keys()])) {
    const [was, is] = [released, current].map(({ keys }) => JSON.stringify(keys.get(key)));
    if (was !== is) return `${key}: ${was} became ${is}`;
  }
  if (released.revision === current.revision) return undefined;
  return `revision ${released.revision} became ${current.revision}`;
}

function compareOutput({ isReport }: Step, released: string, current: string): string | undefined {
  if (released === current) return undefined;
  const [was, is] = [released, current].map(parseOutput);
  return (isReport ? findLostField : findLoss)(was, is, 'stdout');
}

/** Returns one JSON document, or else the lines, each of which may be JSON. */
function parseOutput(text: string): unknown {
  const parse = (part: string): unknown => {
    try {
      return /^[[{]/.test(part) ? JSON.parse(part) : undefined;
    } catch {
      return undefined;
    }
  };
  return parse(text) ?? text.split('\n').map((line) => parse(line) ?? withoutTimes(line));
}

function withoutTimes(line: string): string {
  return line.replace(/\d{4}-\d\d-\d\d[T ][\d:.]+Z?/g, 'TIME');
}

/** Fields of which only the type is stable: times, IDs and prose. */
const volatileField = /(_ms|\.changeset|\.message|\.hint)$/;

/** Describes the first part of `was` that `is` lacks. Objects may gain fields. */
function findLoss(was: unknown, is: unknown, path: string): string | undefined {
  const loss = `${path}: ${JSON.stringify(was)} became ${JSON.stringify(is)}`;
  if (volatileField.test(path)) return typeof was === typeof is ? undefined : loss;
  if (!isContainer(was) || !isContainer(is)) return was === is ? undefined : loss;
  if (was.length !== is.length) return loss;
  return Object.keys(was)
    .map((name) => findLoss(was[name], is[name], `${path}.${name}`))
    .find(Boolean);
}

/** Like `findLoss`, but compares only types. Any value may be null, and the first item stands for its list. */
function findLostField(was: unknown, is: unknown, path: string): string | undefined {
  if (was === null || is === null) return undefined;
  if (typeof was !== typeof is || Array.isArray(was) !== Array.isArray(is))
    return `${path}: ${JSON.stringify(was)} became ${JSON.stringify(is)}`;
  if (!isContainer(was) || !isContainer(is)) return undefined;
  return Object.keys(was)
    .filter((name) => !Array.isArray(is) || (name === '0' && is.length > 0))
    .map((name) => findLostField(was[name], is[name], `${path}.${name}`))
    .find(Boolean);
}

function isContainer(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null;
}
