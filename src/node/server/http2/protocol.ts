/** HTTP/2 protocol constants (RFC 9113 §6, §7). */
export const frameType = {
  data: 0,
  headers: 1,
  priority: 2,
  rstStream: 3,
  settings: 4,
  pushPromise: 5,
  ping: 6,
  goAway: 7,
  windowUpdate: 8,
  continuation: 9,
} as const;

export const flag = { ack: 1, endStream: 1, endHeaders: 4, padded: 8, priority: 0x20 } as const;

export const setting = {
  headerTableSize: 1,
  enablePush: 2,
  maxConcurrentStreams: 3,
  initialWindowSize: 4,
  maxFrameSize: 5,
  maxHeaderListSize: 6,
} as const;

export const errorCode = {
  noError: 0,
  protocolError: 1,
  flowControlError: 3,
  streamClosed: 5,
  frameSizeError: 6,
  refusedStream: 7,
  compressionError: 9,
  enhanceYourCalm: 11,
} as const;

export type ErrorCode = (typeof errorCode)[keyof typeof errorCode];

export const clientPreface = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n', 'latin1');

export const frameHeaderBytes = 9;

/** The default (and lowest allowed) SETTINGS_MAX_FRAME_SIZE, which this server never changes. */
export const payloadBytesMax = 16_384;

/** The default window of a connection and of each stream. */
export const initialWindowBytes = 65_535;

export const windowBytesMax = 2 ** 31 - 1;

export const streamIdMax = 2 ** 31 - 1;

/** A connection-level protocol violation by the peer. Closes the connection with GOAWAY (RFC 9113 §5.4.1). */
export class ConnectionError extends Error {
  override readonly name = 'ConnectionError';
  readonly code: ErrorCode;

  constructor(code: ErrorCode, message: string) {
    super(message);
    this.code = code;
  }
}

export function protocolError(rule: string): ConnectionError {
  return new ConnectionError(errorCode.protocolError, rule);
}

export function frameSizeError(what: string): ConnectionError {
  return new ConnectionError(errorCode.frameSizeError, `invalid ${what} frame size`);
}

export function enhanceYourCalm(what: string): ConnectionError {
  return new ConnectionError(errorCode.enhanceYourCalm, what);
}
