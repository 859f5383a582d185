/** Parses CLIENT/SEQUENCE, or a bare client name with sequence 1. */
export function splitRequestId(text: string): { client: string; sequence: number } {
  const { client = text, sequence = '1' } =
    /^(?<client>.+)\/(?<sequence>[1-9]\d{0,14})$/s.exec(text)?.groups ?? {};
  return { client, sequence: Number(sequence) };
}
