import { AssignTag, Liquid, LiquidError, type Template as Node } from 'liquidjs';
import { MokvError, messageOf } from '../../../../shared/errors.ts';
import { variablesOfChild } from '../../../environment.ts';
import type { Entry } from '../followed-keys.ts';
import { Budget, MeteredContext, meterEngine } from './budget.ts';
import { adaptEngineToData, createData, WrappedValue } from './data.ts';
import { walk } from './hooks.ts';
import { keepExactNumbersInCase, registerJsonFilters } from './json.ts';
import { runInSlices } from './run-in-slices.ts';
import { createView } from './view.ts';
import { type Warn, Warnings } from './warnings.ts';

/** A key can be the bound of a range. The unit is characters or list items. */
const limits = { memoryLimit: 50_000_000 } as const;

export type Template = (entries: readonly Entry[]) => Promise<string>;

/** Both parsing and rendering throw CONFIG with the place in the file. */
export function parseTemplate(
  text: string,
  path: string,
  warn: Warn,
  budget: Budget = new Budget(),
): Template {
  const liquid = createEngine(budget);
  const warnings = new Warnings(liquid, path, warn);
  const parsed = parse(liquid, text, path);
  const nodes = [...walk(parsed)];
  for (const node of nodes) {
    warnings.observe(node);
    keepExactNumbersInCase(node);
  }
  const hasOwnData = nodes.some(assignsData);
  const env = variablesOfChild({});
  return async (entries) => {
    budget.reset();
    const view = createView(entries, budget, (below, depth) => createData(below, depth, budget));
    // The template may test its own variable before it assigns it, and expects nil then.
    if (hasOwnData) Reflect.deleteProperty(view, 'data');
    const context = new MeteredContext(Object.assign(view, { env }), liquid, budget);
    const steps = liquid.renderer.renderTemplates(parsed, context) as Generator;
    return runInSlices(steps).then(String, (cause: unknown) => {
      throw templateError(path, cause);
    });
  };
}

function createEngine(budget: Budget): Liquid {
  const liquid = new Liquid({
    ...limits,
    strictVariables: true,
    strictFilters: true,
    lenientIf: true,
    ownPropertyOnly: true,
    // `-%}` removes the end of its line, and leaves the indentation of the next.
    greedy: false,
    outputEscape: printValue,
  });
  liquid.registerTag('assign', StrictAssignTag);
  // They read other files, whose names could come from keys.
  for (const tag of ['include', 'render', 'layout']) delete liquid.tags[tag];
  registerJsonFilters(liquid);
  adaptEngineToData(liquid);
  meterEngine(liquid, budget);
  return liquid;
}

const strict = new Liquid();

/** With `lenientIf`, `assign` would treat a missing key as an empty one. */
class StrictAssignTag extends AssignTag {
  override liquid = strict;
}

function assignsData(node: Node): boolean {
  return [...(node.localScope?.() ?? [])].some(({ content }) => content === 'data');
}

/** Escapes nothing. Liquid would print "[object Object]" for a folder, and so for consul-template's {{ key "a" }}. */
function printValue(value: unknown): string {
  if (value instanceof WrappedValue || (typeof value !== 'object' && value !== undefined))
    return `${value}`;
  throw new Error('{{ }} can only print text, a number or a boolean');
}

function parse(liquid: Liquid, text: string, path: string): Node[] {
  try {
    return liquid.parse(text);
  } catch (cause) {
    throw templateError(path, cause);
  }
}

function templateError(path: string, cause: unknown): MokvError {
  const line = cause instanceof LiquidError ? `:${cause.token.getPosition()[0]}` : '';
  const what = messageOf(cause).replace(/, line:\d+, col:\d+$/, '');
  return new MokvError('CONFIG', `${path}${line}: ${what}`, { hint: hintFor(what, cause), cause });
}

function hintFor(what: string, cause: unknown): string {
  const original = cause instanceof LiquidError ? cause.originalError : cause;
  if (original instanceof MokvError && original.hint) return original.hint;
  if (what.startsWith('undefined variable: key.'))
    return 'set that key, or give a default: {{ key["db/port"] | default: 5432 }}';
  if (what.startsWith('undefined variable: data.'))
    return 'set that key, give a default, or test it with {% if %}; an empty list or map has no key';
  if (what.startsWith('{{ }} can only'))
    return 'print a list or map with | json or | join; one key is {{ key["NAME"] }} or {{ data.NAME }}';
  if (what === 'undefined variable: data')
    return 'a template that assigns "data" hides the built-in variable; rename yours';
  return 'a template is in Liquid, and sees data, key["NAME"], keys, folder["NAME"], folders and env';
}
