import { ConnectionError, errorCode } from './protocol.ts';

/** Code lengths in bits for each byte value, followed by EOS, which must never appear (RFC 7541 appendix B). */
const codeBits = [
  13, 23, 28, 28, 28, 28, 28, 28, 28, 24, 30, 28, 28, 30, 28, 28, 28, 28, 28, 28, 28, 28, 30, 28,
  28, 28, 28, 28, 28, 28, 28, 28, 6, 10, 10, 12, 13, 6, 8, 11, 10, 10, 8, 11, 8, 6, 6, 6, 5, 5, 5,
  6, 6, 6, 6, 6, 6, 6, 7, 8, 15, 6, 12, 10, 13, 6, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7,
  7, 7, 7, 7, 7, 7, 8, 7, 8, 13, 19, 13, 14, 6, 15, 5, 6, 5, 6, 5, 6, 6, 6, 5, 7, 7, 6, 6, 6, 5, 6,
  7, 6, 5, 5, 6, 7, 7, 7, 7, 7, 15, 11, 14, 13, 28, 20, 22, 20, 20, 22, 22, 22, 23, 22, 23, 23, 23,
  23, 23, 24, 23, 24, 24, 22, 23, 24, 23, 23, 23, 23, 21, 22, 23, 22, 23, 23, 24, 22, 21, 20, 22,
  22, 23, 23, 21, 23, 22, 22, 24, 21, 22, 23, 23, 21, 21, 22, 21, 23, 22, 23, 23, 20, 22, 22, 22,
  23, 22, 22, 23, 26, 26, 20, 19, 22, 23, 22, 25, 26, 26, 26, 27, 27, 26, 24, 25, 19, 21, 26, 27,
  27, 26, 27, 24, 21, 21, 26, 26, 28, 27, 27, 27, 20, 24, 20, 21, 22, 21, 21, 23, 22, 22, 25, 25,
  24, 24, 26, 23, 26, 27, 26, 26, 27, 27, 27, 27, 27, 28, 27, 27, 27, 27, 27, 26, 30,
] as const;

const bitsMax = 30;
const endOfString = 256;

/** Symbols sorted by code. The Huffman code is canonical, so it can be derived from the code lengths. */
const symbols = [...codeBits.keys()].sort(
  (a, b) => (codeBits[a] ?? 0) - (codeBits[b] ?? 0) || a - b,
);

/**
 * For each code length: the number of codes, the first code, and the position of its symbol in
 * `symbols`.
 */
const lengths = buildLengthTable(codeBits);

/**
 * Decodes a Huffman-coded string as latin1.
 * @throws ConnectionError on an EOS symbol or invalid padding (RFC 7541 §5.2)
 */
export function decodeHuffman(bytes: Buffer, start: number, end: number): string {
  const text = Buffer.allocUnsafe(Math.ceil(((end - start) * 8) / 5));
  let textBytes = 0;
  let code = 0;
  let bits = 0;
  for (let at = start; at < end; at += 1) {
    const byte = bytes[at] ?? 0;
    for (let shift = 7; shift >= 0; shift -= 1) {
      code = (code << 1) | ((byte >> shift) & 1);
      bits += 1;
      const symbol = lookUpSymbol(code, bits);
      if (symbol === undefined) continue;
      text[textBytes] = symbol;
      textBytes += 1;
      code = 0;
      bits = 0;
    }
  }
  if (bits > 7 || code !== (1 << bits) - 1) throw invalidCodeError();
  return text.toString('latin1', 0, textBytes);
}

function lookUpSymbol(code: number, bits: number): number | undefined {
  const range = lengths[bits];
  if (range === undefined) throw invalidCodeError();
  const index = code - range.first;
  if (index >= range.count) return undefined;
  const symbol = symbols[range.offset + index];
  if (symbol === endOfString) throw invalidCodeError();
  return symbol;
}

function buildLengthTable(
  codeLengths: readonly number[],
): { count: number; first: number; offset: number }[] {
  const found = [];
  let first = 0;
  let offset = 0;
  for (let bits = 0; bits <= bitsMax; bits += 1) {
    const count = codeLengths.filter((one) => one === bits).length;
    found.push({ count, first, offset });
    first = (first + count) << 1;
    offset += count;
  }
  return found;
}

function invalidCodeError(): ConnectionError {
  return new ConnectionError(errorCode.compressionError, 'invalid Huffman code');
}
