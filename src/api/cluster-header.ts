/**
 * The header in which a client names its cluster, so that servers of other clusters refuse the call. A client that does
 * not know the id yet sends `unknown`, and finds the id in the same header of the answer.
 *
 * A follower does not forward such a call, unless the id comes under the name `forwardName` instead. It is not a header
 * beside the first, because a node of 0.2.0 forwards only calls without that one.
 */
export const clusterHeader = {
  name: 'mokv-cluster-id',
  forwardName: 'mokv-forward-cluster-id',
  unknown: '?',
} as const;

/** The `reason` in the metadata of a refusal: the server belongs to another cluster, or to none yet. */
export const clusterReasons = { other: 'other-cluster', none: 'no-cluster' } as const;
