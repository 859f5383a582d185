import {
  AssignTag,
  Liquid,
  LiquidError,
  type Template as Node,
  Parser,
  RenderError,
  type Token,
  type TopLevelToken,
  UndefinedVariableError,
  Value,
} from 'liquidjs';
import { childEnvironment } from '../../shared/child-environment.ts';
import { isStackOverflow, MokvError, messageOf } from '../../shared/errors.ts';
import { quoted } from '../../shared/text/quoted.ts';
import type { Entry } from '../keys/key-entries.ts';
import { adaptConditions } from './conditions.ts';
import { createView } from './folder-variables.ts';
import { registerJsonFilters } from './json-filters.ts';
import { adaptEngineToMaps, rejectAmbiguousProperties } from './map-filters.ts';
import { runInSlices } from './run-in-slices.ts';
import { Budget, MeteredContext, meterEngine } from './step-budget.ts';
import { encodeOutput, printValue, protectBytes } from './text-and-bytes.ts';
import { ValueReader } from './value-reader.ts';
import { walk } from './wrap-liquid.ts';

/**
 * Liquid's memory limit per render, in characters or list items. It is needed because a key's value can control the
 * size of a range such as `(1..n)`.
 */
const limits = { memoryLimit: 50_000_000 } as const;

export type Template = (entries: readonly Entry[]) => Promise<Buffer>;

/**
 * Parses a Liquid template. Liquid was chosen because it supports default values, can report a missing key as an error,
 * and doesn't compile templates to code. Parse and render errors are thrown as CONFIG, with the file and line.
 */
export function parseTemplate(text: string, path: string, budget: Budget = new Budget()): Template {
  const liquid = createEngine();
  const reader = new ValueReader(liquid, budget);
  const adaptTag = adaptConditions(liquid, reader);
  meterEngine(liquid, budget);
  const { parsed, nodes } = parse(liquid, text, path);
  for (const node of nodes) {
    for (const value of node.arguments?.() ?? []) {
      if (!(value instanceof Value)) continue;
      rejectAmbiguousProperties(value);
      adaptTag(node, value);
    }
  }
  const hasOwnData = nodes.some(assignsData);
  const env = childEnvironment({});
  return async (entries) => {
    budget.reset();
    const view = createView(entries, reader);
    // If the template assigns its own `data` variable, hide the built-in one so that `data` is nil until the first
    // assignment.
    if (hasOwnData) Reflect.deleteProperty(view, 'data');
    const context = new MeteredContext(Object.assign(view, { env }), liquid, budget);
    using _ = reader.attach(context);
    const steps = liquid.renderer.renderTemplates(parsed, context) as Generator;
    return await runInSlices(steps)
      .then(String)
      .then(encodeOutput, (cause: unknown) => {
        throw templateError(path, text, cause, reader.currentKey);
      });
  };
}

function createEngine(): Liquid {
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
  adaptEngineToMaps(liquid);
  protectBytes(liquid);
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

/** Liquid takes each token with `shift`, which moves all the others in a long array. */
class LinearParser extends Parser {
  override parseTokens(tokens: TopLevelToken[]): Node[] {
    return super.parseTokens(Object.assign(tokens.toReversed(), { shift: tokens.pop }));
  }
}

function assignsData(node: Node): boolean {
  return [...(node.localScope?.() ?? [])].some(({ content }) => content === 'data');
}

function parse(liquid: Liquid, text: string, path: string): { parsed: Node[]; nodes: Node[] } {
  try {
    const parsed = new LinearParser(liquid).parse(text);
    return { parsed, nodes: [...walk(parsed)] };
  } catch (cause) {
    throw templateError(path, text, cause);
  }
}

const tooDeep = 'tags, an expression or a value are nested too deeply';

/** Liquid's errors quote the template and the values, so they are described here, and not kept as the cause. */
function templateError(path: string, text: string, error: unknown, key?: string): MokvError {
  const { token, originalError = error } = error instanceof LiquidError ? error : {};
  const own = originalError instanceof MokvError ? originalError : undefined;
  // Filters such as `where_exp` parse a string, which may be a value.
  const place = token?.input === text ? token : undefined;
  const what =
    own?.message ?? (isStackOverflow(originalError) ? tooDeep : describeProblem(error, place));
  const line = place ? `:${place.getPosition()[0]}` : '';
  // An INVALID_ARGUMENT already names its key.
  const source = key && own?.code !== 'INVALID_ARGUMENT' ? ` (reading the key ${quoted(key)})` : '';
  const hint = own?.hint ?? (source ? "correct the key's value, or the template" : hintFor(what));
  return new MokvError('CONFIG', `${path}${line}: ${what}${source}`, { hint });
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
  if (/^undefined variable: key[.[]/.test(what))
    return 'set the key or provide a default: {{ key["db/port"] | default: 5432 }}';
  if (what.startsWith('undefined variable: data.'))
    return 'set the key, provide a default, or guard it with {% if %}';
  if (what === 'undefined variable: data')
    return 'the template assigns "data", which shadows the built-in variable; use a different variable name';
  return 'templates use Liquid syntax and can access data, key["NAME"], keys, folder["NAME"], folders and env';
}
