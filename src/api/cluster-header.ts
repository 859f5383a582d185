/**
 * Headers that carry the expected cluster ID, so that servers in other clusters reject the call. A client that does not
 * have the ID yet sends the `unknown` placeholder and reads the ID from the response headers.
 *
 * A follower does not forward a call that has the `name` header to the leader. To allow forwarding, the client sends
 * the ID in the `forwardName` header instead.
 */
export const clusterHeader = {
  name: 'mokv-cluster-id',
  forwardName: 'mokv-forward-cluster-id',
  unknown: '?',
} as const;

/** Values of `reason` in the error metadata when the server belongs to another cluster or has not joined one yet. */
export const clusterReasons = { other: 'other-cluster', none: 'no-cluster' } as const;
