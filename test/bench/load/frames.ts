import { encodeMessageFrame, prefixBytes } from '../../../src/api/message-frame.ts';
import type { Wire } from './wire.ts';

/** The HTTP/2 frame types that gRPC needs (RFC 9113 §6). */
export const frames = {
  data: 0,
  headers: 1,
  resetStream: 3,
  settings: 4,
  ping: 6,
  goAway: 7,
  windowUpdate: 8,
} as const;
export const flags = { none: 0, ack: 1, endStream: 1, endHeaders: 4 } as const;
export const settings = { headerTableSize: 1, enablePush: 2, initialWindowSize: 4 } as const;

const limits = {
  /** The largest frame payload that every peer must accept (RFC 9113 §4.2). */
  framePayloadBytes: 16_384,
} as const;

export const frameHeaderBytes = 9;

export interface FrameHead {
  readonly type: number;
  readonly flags: number;
  readonly stream: number;
}

/** Splits a gRPC message into DATA frames, setting `lastFlags` on the final one. */
export function sendMessage(
  wire: Wire,
  stream: number,
  message: Uint8Array,
  lastFlags: number,
): void {
  const bodyBytes = prefixBytes + message.length;
  if (bodyBytes <= limits.framePayloadBytes) {
    const at = reserveFrame(wire, { type: frames.data, flags: lastFlags, stream }, bodyBytes);
    wire.output[at] = 0;
    wire.output.writeUInt32BE(message.length, at + 1);
    wire.output.set(message, at + prefixBytes);
    return;
  }
  const body = encodeMessageFrame(message);
  for (let at = 0; at < bodyBytes; at += limits.framePayloadBytes) {
    const end = at + limits.framePayloadBytes;
    const head = { type: frames.data, flags: end >= bodyBytes ? lastFlags : flags.none, stream };
    sendFrame(wire, head, body.subarray(at, end));
  }
}

export function sendWindowUpdate(wire: Wire, bytes: number): void {
  const at = reserveFrame(wire, { type: frames.windowUpdate, flags: flags.none, stream: 0 }, 4);
  wire.output.writeUInt32BE(bytes, at);
}

export function sendFrame(wire: Wire, head: FrameHead, payload: Uint8Array): void {
  const at = reserveFrame(wire, head, payload.length);
  wire.output.set(payload, at);
}

/** @returns the payload's offset in the output buffer. */
function reserveFrame(wire: Wire, head: FrameHead, length: number): number {
  const at = wire.reserve(frameHeaderBytes + length);
  wire.output.writeUInt32BE(length * 256 + head.type, at);
  wire.output[at + 4] = head.flags;
  wire.output.writeUInt32BE(head.stream, at + 5);
  return at + frameHeaderBytes;
}
