// A changeset ID groups writes that span several revisions, so that they can be undone together. It consists of the
// revision before the first write, a hyphen and a random suffix: `48213-x7Qa`. The revision lets a revert check that
// the history still has the whole changeset.

export const changesetBytesMax = 25;

export function isChangesetId(text: string): boolean {
  return /^\d{1,16}-[\w-]{1,8}$/.test(text);
}

export function formatChangesetId(baseRevision: number, suffix: string): string {
  return `${baseRevision}-${suffix}`;
}

/** Returns the revision that precedes all of the changeset's writes. */
export function baseRevisionOf(changeset: string): number {
  return Number.parseInt(changeset, 10);
}
