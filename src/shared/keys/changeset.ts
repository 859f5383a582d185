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

/** Marks the ID of a rename, so that a revert does not undo half of it. A random suffix has only four characters. */
export function markAsRename(changeset: string): string {
  return `${changeset}-mv`;
}

export function isRenameChangeset(changeset = ''): boolean {
  return /^\d+-.{4}-mv$/.test(changeset);
}

/** Returns the revision that precedes all of the changeset's writes. */
export function baseRevisionOf(changeset: string): number {
  return Number.parseInt(changeset, 10);
}
