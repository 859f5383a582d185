/** Parses a decimal signed 64-bit integer. Returns undefined if the text is invalid or out of range. */
export function parseCounter(text: string): bigint | undefined {
  if (!/^-?\d{1,19}$/.test(text)) return undefined;
  const number = BigInt(text);
  return BigInt.asIntN(64, number) === number ? number : undefined;
}
