import type { HeaderField } from './header-field.ts';

const limits = {
  /** Maximum total size of a request's headers, as defined for SETTINGS_MAX_HEADER_LIST_SIZE. */
  listBytesMax: 16 * 1024,
} as const;

export const { listBytesMax } = limits;

/**
 * The request headers that this server uses. Each connection reuses a single instance, so the values are valid only
 * until the next request arrives.
 */
export class RequestFields {
  method: string | undefined;
  scheme: string | undefined;
  path: string | undefined;
  contentType: string | undefined;
  contentLength: string | undefined;
  timeout: string | undefined;
  encoding: string | undefined;
  clusterId: string | undefined;
  /** The raw value of the auth token header, used instead of a client certificate. */
  token: string | undefined;
  userAgent: string | undefined;
  asksToForward = false;
  requiresLeader = false;
  isMonitoring = false;
  asksTokenInfo = false;
  /** Headers specific to non-gRPC requests, or undefined if there are none. */
  plain: Record<string, string> | undefined;
  authority: string | undefined;
  #hasPseudo = false;
  #hasRegular = false;
  #isMalformed = false;
  #sizeBytes = 0;

  clear(): void {
    this.method = undefined;
    this.scheme = undefined;
    this.path = undefined;
    this.contentType = undefined;
    this.contentLength = undefined;
    this.timeout = undefined;
    this.encoding = undefined;
    this.clusterId = undefined;
    this.token = undefined;
    this.userAgent = undefined;
    this.asksToForward = false;
    this.requiresLeader = false;
    this.isMonitoring = false;
    this.asksTokenInfo = false;
    this.plain = undefined;
    this.authority = undefined;
    this.#hasPseudo = false;
    this.#hasRegular = false;
    this.#isMalformed = false;
    this.#sizeBytes = 0;
  }

  /** Adds a field. For repeated fields, the first value wins. A repeated pseudo-header is malformed. */
  add(field: HeaderField): void {
    this.#sizeBytes += field.sizeBytes;
    switch (field.kind) {
      case 'method':
        this.method = this.#acceptPseudoHeader(this.method, field);
        return;
      case 'scheme':
        this.scheme = this.#acceptPseudoHeader(this.scheme, field);
        return;
      case 'authority':
        this.authority = this.#acceptPseudoHeader(this.authority, field);
        return;
      case 'path':
        this.path = this.#acceptPseudoHeader(this.path, field);
        return;
      case 'malformed':
        this.#isMalformed = true;
        return;
      case 'contentType':
        this.contentType ??= field.value;
        break;
      case 'contentLength':
        this.#setContentLength(field.value);
        break;
      case 'timeout':
        this.timeout ??= field.value;
        break;
      case 'encoding':
        this.encoding ??= field.value;
        break;
      case 'clusterId':
        this.clusterId ??= field.value;
        break;
      case 'forwardClusterId':
        this.clusterId ??= field.value;
        this.asksToForward = true;
        break;
      case 'requiresLeader':
        this.requiresLeader = field.value === 'true';
        break;
      case 'monitoring':
        this.isMonitoring = field.value === 'true';
        break;
      case 'tokenInfo':
        this.asksTokenInfo = true;
        break;
      case 'token':
        this.token ??= field.value;
        break;
      case 'userAgent':
        this.userAgent ??= field.value;
        break;
      case 'plain':
        this.#addPlain(field);
        break;
      case 'other':
        break;
    }
    this.#hasRegular = true;
  }

  get isTooLarge(): boolean {
    return this.#sizeBytes > limits.listBytesMax;
  }

  /** Whether the fields are valid request headers (RFC 9113 §8.3.1). */
  get isRequest(): boolean {
    if (this.#isMalformed || this.method === undefined) return false;
    if (this.method === 'CONNECT') return this.scheme === undefined && this.path === undefined;
    return this.scheme !== undefined && this.path !== undefined && this.path !== '';
  }

  /** Whether the fields are valid request trailers (RFC 9113 §8.1). */
  get isTrailers(): boolean {
    return !this.#isMalformed && !this.#hasPseudo;
  }

  #acceptPseudoHeader(before: string | undefined, { value }: HeaderField): string {
    if (before !== undefined || this.#hasRegular) this.#isMalformed = true;
    this.#hasPseudo = true;
    return value;
  }

  /** Adds a non-gRPC header. Values of a repeated header are combined into a list (RFC 9110 §5.3). */
  #addPlain({ name, value }: HeaderField): void {
    if (this.isTooLarge) return;
    this.plain ??= {};
    const before = this.plain[name];
    this.plain[name] = before === undefined ? value : `${before}, ${value}`;
  }

  #setContentLength(value: string): void {
    const isSecond = this.contentLength !== undefined && this.contentLength !== value;
    if (isSecond || !/^\d{1,15}$/.test(value)) this.#isMalformed = true;
    this.contentLength = value;
  }
}
