import { type api, mokv } from '../../api/gen/messages.js';
import { compileContains, compilePattern, literalPrefix } from '../../shared/keys/key-pattern.ts';

type Request = mokv.v1.IRangeRequest;
type Response = mokv.v1.RangeResponse;

/**
 * Yields the responses to a Range request. If the server ignores the filters (0.2 and earlier), fetches all candidate
 * keys and applies filtering, grouping and the limit on the client.
 */
export async function* rangeMessages(
  request: Request,
  open: (request: Request) => AsyncIterable<Response>,
): AsyncGenerator<Response, void, void> {
  if (typeof request.match !== 'string' && !request.valueContains) return yield* open(request);
  let isIgnored = false;
  for await (const message of open(request)) {
    isIgnored = !(request.valueContains ? message.valueMatched : message.matched);
    if (isIgnored) break;
    yield message;
  }
  if (!isIgnored) return;
  const match = request.match ?? '*';
  const matches = new ClientSideFilter(request, match);
  for await (const candidates of open(candidatesRequest(request, match))) {
    const response = matches.filter(candidates);
    yield response;
    if (response.last) return;
  }
}

/** Builds an unfiltered request for every key that could match. */
function candidatesRequest(request: Request, pattern: string): Request {
  const { range, match: _, ignoreCase, keysOnly, countOnly } = request;
  const literal = literalPrefix(pattern, { ignoreCase: ignoreCase ?? false });
  return {
    ...request,
    range: literal.startsWith(range?.prefix ?? '') ? { ...range, prefix: literal } : { ...range },
    match: null,
    limit: 0,
    delimiter: '',
    countOnly: false,
    valueContains: '',
    softDelimiter: '',
    valueBytesMax: 0,
    keysOnly: Boolean(keysOnly || countOnly) && !request.valueContains,
  };
}

/**
 * Applies a Range request's filters on the client, producing the responses that a server with filter support would have
 * sent.
 */
class ClientSideFilter {
  readonly #request: Request;
  readonly #matches: (item: api.IItem) => boolean;
  /** The current group of keys with a common prefix, and its key count so far. */
  #open: { readonly prefix: string; keys: number } | undefined;
  /** The number of items and groups so far. */
  #listed = 0;
  #count = 0;

  constructor(request: Request, pattern: string) {
    this.#request = request;
    const options = { ignoreCase: request.ignoreCase ?? false };
    const matches = compilePattern(pattern, options);
    const contains = request.valueContains && compileContains(request.valueContains, options);
    this.#matches = ({ key, value }) =>
      matches(key ?? '') && (!contains || contains(Buffer.from(value ?? []).toString()));
  }

  /** Converts an unfiltered Range response to a filtered response. */
  filter({ items, revision, ageMs, last }: Response): Response {
    const response = new mokv.v1.RangeResponse({ revision, ageMs: ageMs ?? null });
    response.more = items.some((item) => this.#matches(item) && !this.#add(item, response));
    response.last = last || response.more;
    response.count = this.#count;
    if (response.last && this.#open !== undefined) response.groups.push(this.#open);
    return response;
  }

  /** Returns false when the limit was reached before this item. */
  #add(item: api.IItem, response: Response): boolean {
    const { limit, countOnly, keysOnly } = this.#request;
    const key = item.key ?? '';
    if (this.#open === undefined || !key.startsWith(this.#open.prefix)) {
      if (limit && this.#listed === limit) return false;
      this.#listed += 1;
      if (this.#open !== undefined) response.groups.push(this.#open);
      this.#open = groupOf(key, this.#request);
    }
    this.#count += 1;
    if (this.#open !== undefined) this.#open.keys += 1;
    else if (!countOnly) response.items.push(keysOnly ? { ...item, value: null } : item);
    return true;
  }
}

function groupOf(key: string, { delimiter, range }: Request) {
  if (!delimiter) return undefined;
  const at = key.indexOf(delimiter, range?.prefix?.length);
  return at === -1 ? undefined : { prefix: key.slice(0, at + delimiter.length), keys: 0 };
}
