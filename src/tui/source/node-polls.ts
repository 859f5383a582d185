import type { mokv } from '../../api/gen/messages.js';
import { MokvError } from '../../shared/errors.ts';
import { parseEndpoint } from '../../shared/host-port.ts';
import { buildText } from '../../shared/version.ts';
import type { RaftTail } from '../lists/peers.ts';
import type { NodeDetail } from '../state/model.ts';
import { poll, type SourceContext } from './source-context.ts';

const limits = {
  callMs: 2000,
  logEntries: 20,
  logLines: 50,
} as const;

/**
 * Requests the end of the leader's log. @returns how many milliseconds to wait before the next
 * request.
 */
export function pollRaftLog(context: SourceContext, signal: AbortSignal): Promise<number> {
  return poll(context, 'raft', signal, async () => {
    const nodeId = context.stateOf().cluster.latest?.value.leaderId;
    const call = { at: addressOf(context, nodeId), ...limitsOf(signal) };
    const response = await context.client.cluster.raftLog(limits.logEntries, call);
    context.updates.add({ type: 'raft', tail: tailOf(nodeId ?? '', response) }, 'soon');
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
    const response = await context.client.cluster.nodeInfo(limits.logLines, call);
    context.updates.add({ type: 'nodeDetail', detail: detailOf(id, response) }, 'soon');
  });
}

function limitsOf(signal: AbortSignal) {
  return { deadline: Date.now() + limits.callMs, signal };
}

function addressOf({ stateOf }: SourceContext, id: string | undefined) {
  const row = stateOf().cluster.latest?.value.nodes.find((node) => node.id === id);
  if (row?.addr !== undefined) return parseEndpoint(row.addr);
  throw id === undefined
    ? new MokvError('NO_LEADER', 'there is no leader')
    : new MokvError('UNAVAILABLE', `the address of ${id} is not known`);
}

function tailOf(nodeId: string, { firstIndex, entries }: mokv.v1.RaftLogResponse): RaftTail {
  return {
    nodeId,
    firstIndex,
    entries: entries.map(({ index, term, type, bytes, commands, committed }) => ({
      index: index ?? 0,
      term: term ?? 0,
      type: type ?? '',
      bytes: bytes ?? 0,
      commands: commands ?? 0,
      committed: committed ?? false,
    })),
  };
}

function detailOf(id: string, info: mokv.v1.NodeInfoResponse): NodeDetail {
  const version = buildText(info);
  const { nodeVersion, pid, logLevel, loopDelayP99Us, heapBytes, rssBytes, log } = info;
  return {
    ...{ id, version, nodeVersion, pid, logLevel, loopDelayP99Us, heapBytes, rssBytes, log },
    configuration: Object.entries(info.configuration).toSorted(([left], [right]) =>
      left < right ? -1 : 1,
    ),
    certificates: info.certificates.map(({ use, subject, expiryMs }) => ({
      use: use ?? '',
      subject: subject ?? '',
      expiryMs: expiryMs ?? 0,
    })),
  };
}
