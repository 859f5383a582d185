/**
 * Maps event causes to display text. The causes that nodes send cannot be reworded, because scripts and released
 * dashboards match on them.
 */
const displayTexts: readonly (readonly [cause: RegExp, text: string])[] = [
  [/^nothing was heard of a leader$/, 'election timeout'],
  [/^it would win$/, 'won the pre-vote'],
  [/^a majority voted for it$/, 'won the election'],
  [/^(\S+) hands leadership over$/, 'leadership transfer from $1'],
  [/^(\S+) leads$/, '$1 is the leader'],
  [/^(\S+) campaigns in a higher term$/, '$1 started an election in a higher term'],
  [/^it stops$/, 'shutting down'],
  [/^it is no voter any more$/, 'no longer a voter'],
  [/^no quorum answered in time$/, 'lost contact with a quorum'],
  [/^its disk is much slower than those of the others$/, 'slow disk'],
  [/^its entries do not reach a majority, its heartbeats do$/, 'cannot replicate to a quorum'],
  [/^an operator asked for it$/, 'requested by an operator'],
  [/^it is no voter in the configuration at entry (\d+)$/, 'it was not a voter as of entry $1'],
  [/^(\S+), the only other voter, leads$/, '$1, the only other voter, is the leader'],
  [/^(\S+) has just made it a voter$/, 'promoted by $1'],
];

export function formatCause(cause: string): string {
  const match = displayTexts.find(([pattern]) => pattern.test(cause));
  return match ? cause.replace(...match) : cause;
}
