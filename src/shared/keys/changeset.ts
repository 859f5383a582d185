// A changeset ID marks the writes of one action that takes several revisions, so that they can be undone together.
// It is the revision before the first write, a hyphen, and a random suffix: `48213-x7Qa`.

export const changesetBytesMax = 25;

export function isChangesetId(text: string): boolean {
  return /^\d{1,16}-[\w-]{1,8}$/.test(text);
}

export function formatChangesetId(baseRevision: number, suffix: string): string {
  return `${baseRevision}-${suffix}`;
}

/** All writes of the changeset come after this revision. */
export function baseRevisionOf(changeset: string): number {
  return Number.parseInt(changeset, 10);
}
