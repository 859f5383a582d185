import { type api, mokv } from '../../../../api/gen/messages.js';
import { keysService } from '../../../../api/services.ts';
import { MokvError } from '../../../../shared/errors.ts';
import { authorFields, keyFields } from '../../../../shared/key-json.ts';
import { jsonText, quoted } from '../../../../shared/quoted.ts';
import type { RequestHead } from '../../grpc/http-exchange.ts';
import { invalid } from '../../refusals.ts';
import type { HttpForm, Reply } from '../http-call.ts';
import { errorJson, errorReply, formOf, itemFields, reply } from './replies.ts';
import type { Target } from './target.ts';

/** nginx would hold the events back without the second. */
const headers = { 'content-type': 'text/event-stream', 'x-accel-buffering': 'no' } as const;

/** The changes of a key or a prefix as server-sent events. */
export function watchForm(target: Target, head: RequestHead): HttpForm {
  target.checkFor('watch');
  const { key } = target;
  const range = target.flag('prefix') ? { prefix: key } : { start: key, end: `${key}\0` };
  const events = new EventStream(target, head);
  return formOf(
    keysService.watch,
    () => ({ range, fromRevision: events.fromRevision, keysOnly: events.keysOnly }),
    (response) => events.replyOf(response),
    (error) => events.replyOfError(error),
  );
}

/**
 * The id of the last event of a revision is that revision. The others add their key, because a count would skip the
 * wrong events after the rights of the user have changed.
 */
class EventStream {
  readonly fromRevision: number = 0;
  readonly keysOnly: boolean;
  readonly #isOnce: boolean;
  /** The id inside the first revision up to which the caller has the events, until it has come by. */
  #skipsTo: string | undefined;
  #hasBegun = false;
  #isOver: boolean;

  constructor(target: Target, head: RequestHead) {
    this.keysOnly = target.flag('keys_only');
    this.#isOnce = target.flag('once');
    this.#isOver = head.method === 'HEAD';
    // A client that connects again repeats its URL, so the header wins.
    const id = head.headers['last-event-id'] || target.text('after');
    if (id === undefined) return;
    const [, revision, key] =
      /^(\d{1,15})$/.exec(id) ?? /^([1-9]\d{0,14})\.([\w-]+)$/.exec(id) ?? [];
    if (revision === undefined)
      throw invalid(
        `a watch cannot begin after ${quoted(id)}: give a revision or the id of an event`,
      );
    this.fromRevision = Number(revision) + (key ? 0 : 1);
    this.#skipsTo = key && id;
  }

  replyOf({ events, revision, partial }: mokv.v1.WatchResponse): Reply {
    this.#hasBegun = true;
    const texts = events.length === 0 ? [this.#progress(revision)] : [];
    for (const [at, event] of events.entries()) {
      const next = events[at + 1];
      const endsRevision = next ? next.item?.modRevision !== event.item?.modRevision : !partial;
      if (!this.#isOver) texts.push(this.#change(event, endsRevision));
    }
    return { ...reply(200, headers, texts), isLast: this.#isOver };
  }

  replyOfError(error: MokvError): Reply {
    return this.#hasBegun ? reply(200, headers, [errorEvent(error)]) : errorReply(error);
  }

  /** An id without data is no event. It keeps the place of a quiet watch inside the history. */
  #progress(revision: number): string {
    if (this.#skipsTo && revision >= this.fromRevision) return this.#lostPlace();
    return `: keep-alive\nid: ${this.#skipsTo ?? Math.max(revision, this.fromRevision - 1)}\n\n`;
  }

  #change(event: mokv.v1.IWatchEvent, endsRevision: boolean): string {
    const item = event.item ?? {};
    if (this.#skipsTo) {
      if (innerIdOf(item) === this.#skipsTo) this.#skipsTo = undefined;
      else if (endsRevision) return this.#lostPlace();
      return '';
    }
    this.#isOver = this.#isOnce && endsRevision;
    const { modRevision: rev, author } = item;
    const fields =
      event.type === mokv.v1.WatchEvent.Type.DELETE
        ? {
            type: 'delete',
            ...keyFields(item),
            rev,
            expired: event.expired || undefined,
            ...authorFields(author),
          }
        : { type: 'set', ...itemFields(item, this.keysOnly) };
    return `id: ${endsRevision ? rev : innerIdOf(item)}\ndata: ${jsonText(fields)}\n\n`;
  }

  /** With the id, a client that connects again gets the whole revision. */
  #lostPlace(): string {
    this.#isOver = true;
    const before = this.fromRevision - 1;
    const error = new MokvError(
      'NOT_FOUND',
      'the last event is not among those that this watch may read',
      {
        hint: `go on after ${before}; some events may come again`,
      },
    );
    return `id: ${before}\n${errorEvent(error)}`;
  }
}

function innerIdOf({ modRevision, rawKey, key }: api.IItem): string {
  return `${modRevision}.${Buffer.from(rawKey ?? key ?? '').toString('base64url')}`;
}

function errorEvent(error: MokvError): string {
  return `event: error\ndata: ${errorJson(error)}\n\n`;
}
