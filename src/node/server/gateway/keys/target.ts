import { MokvError } from '../../../../shared/errors.ts';
import { quoted } from '../../../../shared/text/quoted.ts';
import { invalid } from '../../errors.ts';

/** The query parameters of each kind of request. */
export const parameters = {
  get: ['rev', 'stale'],
  list: ['prefix', 'limit', 'page', 'keys_only', 'rev', 'stale'],
  watch: ['watch', 'prefix', 'after', 'once', 'keys_only'],
  put: ['ttl', 'keep_ttl', 'note'],
  delete: ['note'],
} as const;

type Kind = keyof typeof parameters;
type Parameter = (typeof parameters)[Kind][number];

const flags: readonly string[] = [
  'prefix',
  'watch',
  'once',
  'stale',
  'keys_only',
  'keep_ttl',
] satisfies Parameter[];

export const keysPath = '/v1/keys/';

export interface Route {
  readonly methods: readonly string[];
  /** The query parameter that holds the key. Without one, the key is the rest of the path. */
  readonly keyParameter?: string;
  /** The kind of read that GET performs on this route. If unset, the `prefix` and `watch` flags decide. */
  readonly read?: 'get' | 'list' | 'watch';
}

const keyMethods = ['GET', 'HEAD', 'PUT', 'DELETE'];

/**
 * Routes for generated clients. Each has a single response type and takes the key in the query string, where libraries
 * and proxies do not normalize it.
 */
const queryRoutes = new Map<string, Route>([
  ['/v1/value', { methods: keyMethods, keyParameter: 'key', read: 'get' }],
  ['/v1/list', { methods: ['GET'], keyParameter: 'prefix', read: 'list' }],
  ['/v1/watch', { methods: ['GET'], keyParameter: 'key', read: 'watch' }],
]);

export function findRoute(target: string): Route | undefined {
  if (target.startsWith(keysPath)) return { methods: keyMethods };
  return queryRoutes.get(splitOnce('?', target)[0]);
}

/**
 * A request's key and query parameters. Avoids `URL`, which would resolve dot segments in the key. Invalid input throws
 * INVALID_ARGUMENT.
 */
export class Target {
  readonly key: string;
  readonly route: Route;
  readonly #query = new Map<string, string>();

  constructor(target: string, route: Route) {
    this.route = route;
    const [path, query] = splitOnce('?', target);
    for (const pair of query.replaceAll('+', ' ').split('&').filter(Boolean)) {
      const [name = '', value = ''] = splitOnce('=', pair).map(percentDecode);
      if (this.#query.has(name)) throw invalid(`duplicate parameter ${quoted(name)}`);
      this.#query.set(name, value);
    }
    if (route.keyParameter === undefined) this.key = percentDecode(path.slice(keysPath.length));
    else {
      this.key = this.#query.get(route.keyParameter) ?? '';
      this.#query.delete(route.keyParameter);
    }
  }

  /** Rejects unknown parameters, so that a misspelled `ttl` does not create a key that never expires. */
  checkParameters(kind: Kind): void {
    const known: readonly string[] = parameters[kind];
    const all: readonly string[] = Object.values(parameters).flat();
    for (const [name, value] of this.#query) {
      // Ignore a parameter meant for another kind of request if it is set to false. Client libraries send disabled
      // flags explicitly.
      const isOff = flags.includes(name) ? parseBoolean(value) === false : value === 'false';
      if (known.includes(name) || (isOff && all.includes(name))) continue;
      throw new MokvError(
        'INVALID_ARGUMENT',
        `unknown parameter ${quoted(name)} for a ${kind} request`,
        {
          hint: this.#parameterHint(kind),
        },
      );
    }
  }

  text(name: Parameter): string | undefined {
    return this.#query.get(name);
  }

  flag(name: Parameter): boolean {
    const text = this.text(name) ?? 'false';
    const value = parseBoolean(text);
    if (value !== undefined) return value;
    throw new MokvError(
      'INVALID_ARGUMENT',
      `invalid ${name} ${quoted(text)}: expected true or false`,
      {
        hint: `a parameter without a value is treated as true, e.g. ${keysPath}app/?${name}`,
      },
    );
  }

  number(name: Parameter): number | undefined {
    const text = this.text(name);
    if (text === undefined) return undefined;
    if (/^[1-9]\d{0,14}$/.test(text)) return Number(text);
    throw invalid(`invalid ${name} ${quoted(text)}: expected a positive integer`);
  }

  #parameterHint(kind: Kind): string {
    const { keyParameter } = this.route;
    if (keyParameter !== undefined) {
      const names = [...new Set([keyParameter, ...parameters[kind]])];
      return `valid parameters: ${names.filter((name) => name !== 'watch').join(', ')}; encode & in a key as %26`;
    }
    const others = kind === 'get' ? '; use ?prefix to list keys or ?watch to watch them' : '';
    return `valid parameters: ${parameters[kind].join(', ')}${others}; encode ? in a key as %3F`;
  }
}

/**
 * Parses a boolean query parameter; an empty value means true. Lenient because Python and PowerShell send `False`, R
 * sends `FALSE`, and PHP sends `0`.
 */
function parseBoolean(text: string): boolean | undefined {
  if (/^(|true|1)$/i.test(text)) return true;
  return /^(false|0)$/i.test(text) ? false : undefined;
}

function splitOnce(separator: string, text: string): [string, string] {
  const at = text.indexOf(separator);
  return at === -1 ? [text, ''] : [text.slice(0, at), text.slice(at + 1)];
}

/** Percent-decodes as UTF-8. Unescaped non-ASCII bytes arrive as Latin-1, so they are escaped first. */
function percentDecode(text: string): string {
  try {
    return decodeURIComponent(
      text.replace(/[\x80-\xff]/g, (byte) => `%${byte.charCodeAt(0).toString(16)}`),
    );
  } catch (error) {
    throw invalidEncodingError(text, error);
  }
}

function invalidEncodingError(text: string, cause: unknown): MokvError {
  const hint = 'encode % as %25; non-UTF-8 keys are only accessible through the etcd API';
  return new MokvError('INVALID_ARGUMENT', `${quoted(text)} is not percent-encoded UTF-8`, {
    hint,
    cause,
  });
}
