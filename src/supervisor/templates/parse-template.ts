import {
  AssignTag,
  Liquid,
  LiquidError,
  type Template as Node,
  RenderError,
  type Token,
  UndefinedVariableError,
} from 'liquidjs';
import { childEnvironment } from '../../shared/child-environment.ts';
import { MokvError, messageOf } from '../../shared/errors.ts';
import type { Entry } from '../keys/key-entries.ts';
import { adaptEngineToData, WrappedValue } from './data-variable.ts';
import { createView } from './folder-variables.ts';
import { keepExactNumbersInCase, registerJsonFilters } from './json-filters.ts';
import { runInSlices } from './run-in-slices.ts';
import { Budget, MeteredContext, meterEngine } from './step-budget.ts';
import { type Warn, Warnings } from './warnings.ts';
import { walk } from './wrap-liquid.ts';

/**
 * Liquid's memory limit per render, in characters or list items. It is needed because a key's value can control the
 * size of a range such as `(1..n)`.
 */
const limits = { memoryLimit: 50_000_000 } as const;

export type Template = (entries: readonly Entry[]) => Promise<string>;

/**
 * Parses a Liquid template. Liquid was chosen because it supports default values, can report a missing key as an error,
 * and doesn't compile templates to code. Parse and render errors are thrown as CONFIG, with the file and line.
 */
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
  const env = childEnvironment({});
  const render: Template = async (entries) => {
    budget.reset();
    const view = createView(entries, budget);
    // If the template assigns its own `data` variable, hide the built-in one so that `data` is nil until the first
    // assignment.
    if (hasOwnData) Reflect.deleteProperty(view, 'data');
    const context = new MeteredContext(Object.assign(view, { env }), liquid, budget);
    const steps = liquid.renderer.renderTemplates(parsed, context) as Generator;
    return runInSlices(steps).then(String, (cause: unknown) => {
      throw templateError(path, text, cause);
    });
  };
  return (entries) => warnings.during(() => render(entries));
}

function createEngine(budget: Budget): Liquid {
  const liquid = new Liquid({
    ...limits,
    strictVariables: true,
    strictFilters: true,
    lenientIf: true,
    ownPropertyOnly: true,
    // Make `-%}` trim only through the newline, preserving the next line's indentation.
    greedy: false,
    outputEscape: printValue,
  });
  liquid.registerTag('assign', StrictAssignTag);
  // Disable tags that read other files, since the file names could come from keys.
  for (const tag of ['include', 'render', 'layout']) delete liquid.tags[tag];
  registerJsonFilters(liquid);
  adaptEngineToData(liquid);
  meterEngine(liquid, budget);
  return liquid;
}

const strict = new Liquid();

/**
 * An `assign` tag that fails on a missing key. With the `lenientIf` option, the built-in tag would treat the key as
 * empty.
 */
class StrictAssignTag extends AssignTag {
  override liquid = strict;
}

function assignsData(node: Node): boolean {
  return [...(node.localScope?.() ?? [])].some(({ content }) => content === 'data');
}

/**
 * Prints scalars unescaped and rejects objects. Liquid would print "[object Object]" for a folder, or for
 * consul-template's {{ key "a" }} syntax.
 */
function printValue(value: unknown): string {
  if (value instanceof WrappedValue || (typeof value !== 'object' && value !== undefined))
    return `${value}`;
  throw new MokvError('CONFIG', '{{ }} can only print text, a number or a boolean', {
    hint: 'print a list or map with | json or | join; for a single key, use {{ key["NAME"] }} or {{ data.NAME }}',
  });
}

function parse(liquid: Liquid, text: string, path: string): Node[] {
  try {
    return liquid.parse(text);
  } catch (cause) {
    throw templateError(path, text, cause);
  }
}

/** Liquid's errors quote the template and the values, so they are described here, and not kept as the cause. */
function templateError(path: string, text: string, error: unknown): MokvError {
  const { token, originalError = error } = error instanceof LiquidError ? error : {};
  const own = originalError instanceof MokvError ? originalError : undefined;
  // Filters such as `where_exp` parse a string, which may be a value.
  const place = token?.input === text ? token : undefined;
  const what = own?.message ?? describeProblem(error, place);
  const line = place ? `:${place.getPosition()[0]}` : '';
  return new MokvError('CONFIG', `${path}${line}: ${what}`, { hint: own?.hint ?? hintFor(what) });
}

/** Liquid's messages that contain only names. A bare undefined word may be a string that has lost its quotes. */
const safeMessages = /^(undefined (filter: \w+|variable: (data|.+\..*))|[a-z ]+ limit exceeded)$/s;

function describeProblem(error: unknown, token: Token | undefined): string {
  if (token === undefined) return 'a filter cannot process its input';
  const message = messageOf(error).replace(/, line:\d+, col:\d+$/, '');
  const isUndefined = error instanceof UndefinedVariableError;
  // For `key[name]`, the message has the value of `name`.
  if (isUndefined && /\[\s*[^\s\d"']/.test(token.getText()))
    return `undefined variable: ${token.getText()}`;
  if (safeMessages.test(message)) return message;
  const at = `at column ${token.getPosition()[1]}`;
  if (isUndefined) return `undefined variable ${at}`;
  if (message.endsWith(' not found')) return `unknown tag ${at}`;
  if (error instanceof RenderError) return `a filter or tag ${at} cannot process its input`;
  return message.endsWith(' not closed') ? `the tag ${at} is not closed` : `invalid syntax ${at}`;
}

function hintFor(what: string): string {
  if (/^undefined variable: .*\.size$/.test(what))
    return 'a map has no .size: use data.NAME | size, or folder["NAME"].keys.size; for a key named "size", provide a default';
  if (/^undefined variable: key[.[]/.test(what))
    return 'set the key or provide a default: {{ key["db/port"] | default: 5432 }}';
  if (what.startsWith('undefined variable: data.'))
    return 'set the key, provide a default, or guard it with {% if %}; empty lists and maps are not stored';
  if (what === 'undefined variable: data')
    return 'the template assigns "data", which shadows the built-in variable; use a different variable name';
  return 'templates use Liquid syntax and can access data, key["NAME"], keys, folder["NAME"], folders and env';
}
