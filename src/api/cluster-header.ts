/**
 * The header that carries the client's cluster ID, so that servers in other clusters reject the call. A client that
 * does not have the ID yet sends `unknown` and reads the ID from the same header in the response.
 *
 * Followers do not forward calls with this header. To allow forwarding, the client sends the ID in `forwardName`
 * instead. The two headers are mutually exclusive because 0.2.0 nodes only forward calls without the `name` header.
 */
export const clusterHeader = {
  name: 'mokv-cluster-id',
  forwardName: 'mokv-forward-cluster-id',
  unknown: '?',
} as const;

/** Values of `reason` in the error metadata when the server belongs to another cluster or has not joined one yet. */
export const clusterReasons = { other: 'other-cluster', none: 'no-cluster' } as const;
