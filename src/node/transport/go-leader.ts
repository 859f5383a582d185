import type { RaftRequest, RaftResponse } from '../raft/messages.ts';

/** `MaxAppendEntries` of hashicorp/raft and of mökv. They have no limit in bytes. */
const appendEntriesMax = 64;

/** Adds what is known of a request because a node of hashicorp/raft has sent it. */
export function asSentByGo(request: RaftRequest): RaftRequest {
  return request.type === 'appendEntries' ? { ...request, entriesMax: appendEntriesMax } : request;
}

/**
 * Whether the response refuses entries for another reason than the log or the term, as a blank or
 * displaced node does. The request may then be in a pipeline, where a refusal can stop a leader of
 * hashicorp/raft from ever sending entries again (raft-wire §8.21).
 */
export function mayBlockPipeline(request: RaftRequest, response: RaftResponse): boolean {
  if (request.type !== 'appendEntries' || response.type !== 'appendEntriesResponse') return false;
  const isWithheld = !response.success && !response.noRetryBackoff;
  return isWithheld && !request.heartbeat && response.term === request.term;
}
