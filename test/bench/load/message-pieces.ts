import { prefixBytes } from '../../../src/api/message-frame.ts';
import type { ResponseListener } from './lean-connection.ts';

/** Reassembles gRPC messages from arbitrary chunks and passes each to `take`, which must not retain the buffer. */
export function messagesOfPieces(take: (message: Buffer) => void): ResponseListener['data'] {
  let unread: Buffer[] = [];
  let missing = 0;
  return (chunk, start, end) => {
    const piece = chunk.subarray(start, end);
    missing -= piece.length;
    if (missing > 0) {
      unread.push(Buffer.from(piece));
      return;
    }
    const bytes = unread.length === 0 ? piece : Buffer.concat([...unread, piece]);
    let at = 0;
    while (bytes.length - at >= prefixBytes) {
      const messageEnd = at + prefixBytes + bytes.readUInt32BE(at + 1);
      missing = messageEnd - bytes.length;
      if (missing > 0) break;
      take(bytes.subarray(at + prefixBytes, messageEnd));
      at = messageEnd;
    }
    unread = at === bytes.length ? [] : [Buffer.from(bytes.subarray(at))];
  };
}
