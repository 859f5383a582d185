import { MokvError } from '../../../../shared/errors.ts';
import { quoted } from '../../../../shared/quoted.ts';
import { invalid } from '../../refusals.ts';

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

export const keysPath = '/v1/keys/';

/** The key and the query of a request. `URL` would resolve the dots in a key. Everything throws INVALID_ARGUMENT. */
export class Target {
  readonly key: string;
  readonly #query = new Map<string, string>();

  constructor(target: string) {
    const [key, query] = cutAt('?', target.slice(keysPath.length));
    this.key = decoded(key);
    for (const pair of query.replaceAll('+', ' ').split('&').filter(Boolean)) {
      const [name = '', value = ''] = cutAt('=', pair).map(decoded);
      if (this.#query.has(name)) throw invalid(`the parameter ${quoted(name)} is given twice`);
      this.#query.set(name, value);
    }
  }

  /** A misspelled `ttl` must not make a key that lasts for ever. */
  checkFor(kind: Kind): void {
    const known: readonly string[] = parameters[kind];
    const all: readonly string[] = Object.values(parameters).flat();
    for (const [name, value] of this.#query) {
      // Generated clients spell out the flags that are off.
      if (known.includes(name) || (value === 'false' && all.includes(name))) continue;
      const others = kind === 'get' ? '; ?prefix lists keys, and ?watch follows them' : '';
      throw new MokvError('INVALID_ARGUMENT', `a ${kind} has no parameter ${quoted(name)}`, {
        hint: `it takes ${known.join(', ')}${others}; write a ? in a key as %3F`,
      });
    }
  }

  text(name: Parameter): string | undefined {
    return this.#query.get(name);
  }

  flag(name: Parameter): boolean {
    const text = this.text(name) ?? 'false';
    if (/^(|true|false|1|0)$/i.test(text)) return /^(|true|1)$/i.test(text);
    throw new MokvError('INVALID_ARGUMENT', `${name} is ${quoted(text)}, neither true nor false`, {
      hint: `it needs no value, as in ${keysPath}app/?${name}`,
    });
  }

  number(name: Parameter): number | undefined {
    const text = this.text(name);
    if (text === undefined) return undefined;
    if (/^[1-9]\d{0,14}$/.test(text)) return Number(text);
    throw invalid(`${name} is ${quoted(text)}, and must be a whole number from 1`);
  }
}

function cutAt(separator: string, text: string): [string, string] {
  const at = text.indexOf(separator);
  return at === -1 ? [text, ''] : [text.slice(0, at), text.slice(at + 1)];
}

/** Bytes that were sent without an escape have arrived as latin1. */
function decoded(text: string): string {
  try {
    return decodeURIComponent(
      text.replace(/[\x80-\xff]/g, (byte) => `%${byte.charCodeAt(0).toString(16)}`),
    );
  } catch (error) {
    throw notText(text, error);
  }
}

function notText(text: string, cause: unknown): MokvError {
  const hint = "write a % as %25; only etcd's API can name a key that is not UTF-8";
  return new MokvError('INVALID_ARGUMENT', `${quoted(text)} is not percent-encoded UTF-8`, {
    hint,
    cause,
  });
}
