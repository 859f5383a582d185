import { type api, mokv } from '../../../../api/gen/messages.js';
import { keysService } from '../../../../api/services.ts';
import { MokvError } from '../../../../shared/errors.ts';
import { authorFields, keyFields } from '../../../../shared/keys/key-json.ts';
import { jsonText, quoted } from '../../../../shared/text/quoted.ts';
import { invalid } from '../../errors.ts';
import type { RequestHead } from '../../grpc/http-exchange.ts';
import type { HttpBinding, Reply } from '../http-call.ts';
import {
  createBinding,
  errorJson,
  errorReply,
  itemFields,
  reply,
  restrictionHeader,
} from './replies.ts';
import type { Target } from './target.ts';

/** Streams changes to a key or prefix as server-sent events. */
export function watchBinding(target: Target, head: RequestHead): HttpBinding {
  target.checkParameters('watch');
  const { key } = target;
  const range = target.flag('prefix') ? { prefix: key } : { start: key, end: `${key}\0` };
  const events = new EventStream(target, head);
  const binding = createBinding(
    keysService.watch,
    () => ({ range, fromRevision: events.fromRevision, keysOnly: events.keysOnly }),
    (response) => events.toReply(response),
    (error) => events.toErrorReply(error),
  );
  return { ...binding, keepAlive: () => events.keepAlive() };
}

/**
 * Formats watch responses as server-sent events, with IDs that clients can resume from. The ID of a revision's last
 * event is the revision number. The IDs of its other events combine the revision and the event's key. A position within
 * the revision would not work as an ID, because positions shift if the user's permissions change which events are
 * visible.
 */
class EventStream {
  readonly fromRevision: number = 0;
  readonly keysOnly: boolean;
  readonly #isOnce: boolean;
  readonly #contentType: string;
  /** Whether the client identifies itself as an EventSource. Scripts also send its Accept header. */
  readonly #isEventSource: boolean;
  /**
   * Whether to serve the client like an EventSource, which needs progress events and never reconnects after a status
   * other than 200. A script's `once` watch needs neither, and expects the change or an error status.
   */
  readonly #mayReconnect: boolean;
  /** The last event ID sent. */
  #lastId: string | undefined;
  /** When resuming mid-revision, the ID of the client's last event. Events are skipped up to and including it. */
  #skipThroughId: string | undefined;
  #hasStarted = false;
  #isRestricted = false;
  #isOver: boolean;

  constructor(target: Target, head: RequestHead) {
    this.keysOnly = target.flag('keys_only');
    this.#isOnce = target.flag('once');
    this.#isOver = head.method === 'HEAD';
    const accepts = head.method === 'GET' && acceptsEventStream(head);
    // An EventSource assumes UTF-8 and may require the exact type. Python's requests defaults to Latin-1.
    this.#contentType = accepts ? 'text/event-stream' : 'text/event-stream; charset=utf-8';
    // The HTML standard makes an EventSource bypass caches.
    this.#isEventSource = accepts && /no-(cache|store)/i.test(head.headers['cache-control'] ?? '');
    this.#mayReconnect = this.#isEventSource || (accepts && !this.#isOnce);
    // Last-Event-ID takes precedence over the `after` parameter, because a reconnecting client reuses its original URL
    // with an outdated `after`.
    const id = head.headers['last-event-id'] || target.text('after');
    if (id === undefined) return;
    const [, revision, key] =
      /^(\d{1,15})$/.exec(id) ?? /^([1-9]\d{0,14})\.([\w-]+)$/.exec(id) ?? [];
    if (revision === undefined)
      throw invalid(
        `cannot resume the watch after ${quoted(id)}: expected a revision or an event ID`,
      );
    this.fromRevision = Number(revision) + (key ? 0 : 1);
    this.#skipThroughId = key && id;
  }

  toReply({ events, revision, partial, restricted }: mokv.v1.WatchResponse): Reply {
    this.#hasStarted = true;
    this.#isRestricted ||= restricted;
    const texts = events.length === 0 ? [this.#progress(revision)] : [];
    for (const [at, event] of events.entries()) {
      const next = events[at + 1];
      const endsRevision = next ? next.item?.modRevision !== event.item?.modRevision : !partial;
      if (!this.#isOver) texts.push(this.#change(event, endsRevision));
    }
    return { ...this.#reply(texts), isLast: this.#isOver };
  }

  toErrorReply(error: MokvError): Reply {
    const rejection = errorReply(error);
    const isRetryable = 'retry-after' in rejection.headers;
    const isEvent = this.#hasStarted || (this.#mayReconnect && isRetryable);
    return isEvent ? this.#reply([errorEvent(error)]) : rejection;
  }

  /**
   * Returns a keep-alive message, or undefined if none should be sent yet. The first message commits the response to
   * HTTP status 200, even if the watch then fails to open. Until the watch has opened, only clients that need status
   * 200 in order to reconnect get keep-alives.
   */
  keepAlive(): Reply | undefined {
    if (!this.#hasStarted && !this.#mayReconnect) return undefined;
    this.#hasStarted = true;
    const text = this.#lastId === undefined ? ': keep-alive\n\n' : this.#position(this.#lastId);
    return this.#reply([text]);
  }

  /** X-Accel-Buffering stops nginx from buffering the events. */
  #reply(body: Reply['body']): Reply {
    const headers = { 'content-type': this.#contentType, 'x-accel-buffering': 'no' };
    return reply(200, { ...headers, ...restrictionHeader(this.#isRestricted) }, body);
  }

  /** Advances an idle watch's resume point, so that it does not fall behind compaction. */
  #progress(revision: number): string {
    if (this.#skipThroughId && revision >= this.fromRevision) return this.#resumeFailed();
    this.#lastId = this.#skipThroughId ?? `${Math.max(revision, this.fromRevision - 1)}`;
    return this.#position(this.#lastId);
  }

  /**
   * Formats a keep-alive message that updates the client's last event ID. Versions 3 and 4 of the eventsource package
   * ignore an ID without data, but scripts treat every `data:` line as a key change. A client that may be either gets
   * the field name alone, which the standard defines as empty data.
   */
  #position(id: string): string {
    const restricted = this.#isRestricted || undefined;
    const data = this.#isEventSource ? `data: ${jsonText({ id, restricted })}` : 'data';
    const event = this.#mayReconnect ? `event: progress\n${data}\n` : '';
    return `: keep-alive\nid: ${id}\n${event}\n`;
  }

  #change(event: mokv.v1.IWatchEvent, endsRevision: boolean): string {
    const item = event.item ?? {};
    if (this.#skipThroughId) {
      if (midRevisionId(item) === this.#skipThroughId) this.#skipThroughId = undefined;
      else if (endsRevision) return this.#resumeFailed();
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
    this.#lastId = endsRevision ? `${rev}` : midRevisionId(item);
    return `id: ${this.#lastId}\ndata: ${jsonText(fields)}\n\n`;
  }

  /**
   * Ends the stream with an error when a client resumes in the middle of a revision and its Last-Event-ID matches none
   * of that revision's events. The error event carries the previous revision as its ID, so that the client's next
   * reconnect replays the interrupted revision in full.
   */
  #resumeFailed(): string {
    this.#isOver = true;
    const before = this.fromRevision - 1;
    const error = new MokvError(
      'NOT_FOUND',
      'cannot resume: the last event ID does not match any event visible to this watch',
      {
        hint: `resume the watch after revision ${before}; you may receive duplicate events`,
      },
    );
    return `id: ${before}\n${errorEvent(error)}`;
  }
}

/**
 * Whether the Accept header lists text/event-stream. Wildcards do not count, because curl sends one by default. A
 * weight of 0 means "not acceptable" (RFC 9110 §12.4.2).
 */
function acceptsEventStream({ headers: { accept = '' } }: RequestHead): boolean {
  return accept.split(',').some((range) => {
    const [type, ...parameters] = range.split(';').map((part) => part.trim().toLowerCase());
    return type === 'text/event-stream' && !parameters.some((one) => /^q=0(\.0*)?$/.test(one));
  });
}

function midRevisionId({ modRevision, rawKey, key }: api.IItem): string {
  return `${modRevision}.${Buffer.from(rawKey ?? key ?? '').toString('base64url')}`;
}

function errorEvent(error: MokvError): string {
  return `event: error\ndata: ${errorJson(error)}\n\n`;
}
