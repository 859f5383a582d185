import { MokvError } from '../../shared/errors.ts';
import { parseEndpoint } from '../../shared/net/host-port.ts';
import { poll, type SourceContext } from './source-context.ts';

const limits = {
  callMs: 2000,
  logEntries: 20,
  logLines: 50,
} as const;

/**
 * Fetches the tail of the leader's log.
 * @returns how many milliseconds to wait before the next request.
 */
export function pollRaftLog(context: SourceContext, signal: AbortSignal): Promise<number> {
  return poll(context, 'raft', signal, async () => {
    const nodeId = context.getState().cluster.latest?.value.leaderId ?? '';
    const call = { at: addressOf(context, nodeId), ...limitsOf(signal) };
    const { firstIndex, entries } = await context.client.cluster.raftLog(limits.logEntries, call);
    context.updates.add({ type: 'raft', value: { nodeId, firstIndex, entries } }, 'soon');
  });
}

/**
 * Requests the details of one node. @returns how many milliseconds to wait before the next request.
 */
export function pollNodeInfo(
  context: SourceContext,
  id: string,
  signal: AbortSignal,
): Promise<number> {
  return poll(context, 'nodeDetail', signal, async () => {
    const call = { at: addressOf(context, id), ...limitsOf(signal) };
    const info = await context.client.cluster.nodeInfo(limits.logLines, call);
    context.updates.add({ type: 'nodeDetail', value: { id, info } }, 'soon');
  });
}

function limitsOf(signal: AbortSignal) {
  return { deadline: Date.now() + limits.callMs, signal };
}

function addressOf({ getState }: SourceContext, id: string) {
  const row = getState().cluster.latest?.value.nodes.find((node) => node.id === id);
  if (row?.addr !== undefined) return parseEndpoint(row.addr);
  throw id === ''
    ? new MokvError('NO_LEADER', 'there is no leader')
    : new MokvError('UNAVAILABLE', `no known address for ${id}`);
}
