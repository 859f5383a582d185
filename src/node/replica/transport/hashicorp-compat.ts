import type { RaftRequest, RaftResponse } from '../../raft/messages.ts';

/** Maximum entries per request sent by a Go leader (hashicorp/raft's `MaxAppendEntries`). There is no byte limit. */
const appendEntriesMax = 64;

/** Annotates a request from a hashicorp/raft node with that library's known batch size. */
export function withGoBatchLimit(request: RaftRequest): RaftRequest {
  return request.type === 'appendEntries' ? { ...request, entriesMax: appendEntriesMax } : request;
}

/**
 * Whether the response rejects entries for a reason other than a log or term mismatch, as a node does if it started
 * with an empty disk or was relocated. If the request was pipelined, this kind of rejection can permanently stop a
 * hashicorp/raft leader from sending entries (raft-wire §8.10).
 */
export function mayBlockPipeline(request: RaftRequest, response: RaftResponse): boolean {
  if (request.type !== 'appendEntries' || response.type !== 'appendEntriesResponse') return false;
  const isWithheld = !response.success && !response.noRetryBackoff;
  return isWithheld && !request.heartbeat && response.term === request.term;
}
