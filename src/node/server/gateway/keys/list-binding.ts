import type { api, mokv } from '../../../../api/gen/messages.js';
import { keysService } from '../../../../api/services.ts';
import { jsonText, quoted } from '../../../../shared/text/quoted.ts';
import { invalid } from '../../errors.ts';
import type { HttpBinding } from '../http-call.ts';
import { createBinding, errorReply, itemFields, reply, restrictionHeader } from './replies.ts';
import type { Target } from './target.ts';

const limits = { pageKeysDefault: 1000 } as const;

/**
 * The pagination cursor for listing keys. The next page is read from the key `start`, which must be valid UTF-8. To
 * resume at a key that is not valid UTF-8, the cursor uses an earlier `start`, and `skipped` counts the keys after it
 * that were already returned.
 */
interface PageCursor {
  readonly revision: number;
  readonly start: string;
  readonly skipped: number;
}

/** Lists one page of keys under a prefix as a JSON object, streamed as the Range messages arrive. */
export function listBinding(target: Target, state: mokv.v1.IRangeRequest): HttpBinding {
  target.checkParameters('list');
  const keysOnly = target.flag('keys_only');
  const first = parsePageToken(target.text('page') || `${state.revision}.0.`);
  const request = {
    ...state,
    range: { prefix: target.key, start: first.start },
    revision: first.revision,
    limit: (target.number('limit') ?? limits.pageKeysDefault) + first.skipped,
    keysOnly,
    authors: true,
  };
  let next = { start: first.start, skipped: 0 };
  let position = -first.skipped;
  let hasStarted = false;

  function formatItem(item: api.IItem): string {
    if (item.rawKey) next.skipped += 1;
    else next = { start: `${item.key}\0`, skipped: 0 };
    position += 1;
    if (position < 1) return '';
    return `${position > 1 ? ',' : ''}${jsonText(itemFields(item, keysOnly))}`;
  }

  function* formatResponse(
    { items, revision, last, more, restricted }: mokv.v1.RangeResponse,
    isFirst: boolean,
  ): Iterable<string> {
    if (isFirst) yield `{"rev":${revision},"items":[`;
    for (const item of items) yield formatItem(item);
    if (!last) return;
    const token = more ? encodePageToken({ revision, ...next }) : null;
    yield `],${restricted ? '"restricted":true,' : ''}"next":${jsonText(token)}}\n`;
  }

  return createBinding(
    keysService.range,
    () => request,
    (response) => {
      const text = formatResponse(response, !hasStarted);
      hasStarted = true;
      return reply(
        200,
        {
          'content-type': 'application/json',
          'mokv-revision': `${response.revision}`,
          ...restrictionHeader(response.restricted),
        },
        text,
      );
    },
    (error) => (hasStarted ? undefined : errorReply(error)),
  );
}

function encodePageToken({ revision, skipped, start }: PageCursor): string {
  return `${revision}.${skipped}.${Buffer.from(start).toString('base64url')}`;
}

function parsePageToken(page: string): PageCursor {
  const [, revision, skipped, start] = /^(\d{1,15})\.(\d{1,15})\.([\w-]*)$/.exec(page) ?? [];
  if (start === undefined)
    throw invalid(`invalid page ${quoted(page)}: expected the "next" value from the previous page`);
  return {
    revision: Number(revision),
    skipped: Number(skipped),
    start: Buffer.from(start, 'base64url').toString(),
  };
}
