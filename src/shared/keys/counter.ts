/** The signed number of 64 bits that a text has in decimal digits; undefined for any other text. */
export function counterOf(text: string): bigint | undefined {
  if (!/^-?\d{1,19}$/.test(text)) return undefined;
  const number = BigInt(text);
  return BigInt.asIntN(64, number) === number ? number : undefined;
}
