import { copyEndpoint } from '../endpoint.ts';
import type { AckResp, Endpoint, IndirectPing, Ping } from '../messages.ts';
import type { GossipState, Probe } from '../state.ts';
import { onSuspect, suspectOrDeadMessage } from './alive-suspect-dead.ts';
import { newPing, send } from './broadcast.ts';
import type { NodeState } from './node-table.ts';
import { openExchange } from './push-pull.ts';
import { protocolMaxOf, limits as versionLimits } from './versions.ts';

const limits = {
  /** Pings on behalf of other nodes that wait for their acks. */
  pingsForOthersMax: 1024,
} as const;

/** Pings the next node of the probe order (serf-wire §4.3). */
export function startProbe(state: GossipState): void {
  const { nodes, now, settings, awareness, probing } = state;
  if (probing.current !== undefined) return;
  const target = nodes.nextToProbe(now - settings.gossipToTheDeadMs);
  if (target === undefined) return;
  const ping = newPing(state, target.name);
  probing.current = {
    ping,
    sentAt: now,
    endsAt: now + awareness.scale(settings.probeIntervalMs),
    stage: { type: 'direct', endsAt: now + settings.probeTimeoutMs },
  };
  if (target.status.type === 'suspect') {
    // A suspect node must learn that it is one, so that it can refute it at once.
    send(state, target.endpoint, ping, suspectOrDeadMessage(state, target));
  } else {
    send(state, target.endpoint, ping);
  }
}

/** Sends the indirect pings of the running probe, or ends it, when it is time for that. */
export function continueProbe(state: GossipState): void {
  const { current } = state.probing;
  if (current === undefined) return;
  const { stage } = current;
  if (stage.type === 'direct' && state.now >= stage.endsAt) sendIndirectPings(state, current);
  if (state.now >= current.endsAt) endProbe(state, current);
}

/** An ack belongs to a ping by its number alone, and that of the probe may come by way of another node. */
export function onAck(state: GossipState, ack: AckResp): void {
  forwardAck(state, ack.seqNo);
  const { current } = state.probing;
  if (current === undefined || current.ping.seqNo !== ack.seqNo) return;
  state.probing.current = undefined;
  state.awareness.apply(-1);
  if (current.stage.type === 'direct' && ack.payload.length > 0) {
    state.delegate.pingCompleted(state, current.ping.node, ack.payload, state.now - current.sentAt);
  }
}

/** Another node is well and could not reach the target of the probe either. */
export function onNack(state: GossipState, seqNo: number): void {
  const { current } = state.probing;
  if (current?.ping.seqNo === seqNo && current.stage.type === 'indirect') current.stage.nacks += 1;
}

/** The target of the probe has answered on TCP. */
export function onTcpAck(state: GossipState, seqNo: number): void {
  const { current } = state.probing;
  if (current?.ping.seqNo === seqNo && current.stage.type === 'indirect') {
    current.stage.hasTcpAck = true;
  }
}

/** Answers a ping. One for another name means that an address was taken over, and gets no answer (serf-wire §3.1). */
export function onPing(state: GossipState, from: Endpoint, { node, seqNo, source }: Ping): void {
  if (node !== '' && node !== state.name) return;
  const payload = state.delegate.ackPayload(state);
  send(state, source ?? from, { type: 'ackResp', seqNo, payload });
}

/** Pings a node on behalf of another one that got no answer from it (serf-wire §3.1). */
export function onIndirectPing(state: GossipState, from: Endpoint, request: IndirectPing): void {
  const { probing, now, settings } = state;
  if (probing.pingsForOthers.size >= limits.pingsForOthersMax) {
    state.outbox.dropped += 1;
    return;
  }
  const ping = newPing(state, request.node);
  probing.pingsForOthers.set(ping.seqNo, {
    requester: copyEndpoint(request.source ?? from),
    requestSeqNo: request.seqNo,
    wantsNack: request.nack,
    until: now + settings.probeTimeoutMs,
  });
  send(state, request.target, ping);
}

/** A nack shows the requester at least that this node is well (Lifeguard §3). */
export function sendNacks(state: GossipState): void {
  const { pingsForOthers } = state.probing;
  for (const [seqNo, { until, wantsNack, requester, requestSeqNo }] of pingsForOthers) {
    if (state.now < until) continue;
    pingsForOthers.delete(seqNo);
    if (wantsNack) send(state, requester, { type: 'nackResp', seqNo: requestSeqNo });
  }
}

function forwardAck(state: GossipState, seqNo: number): void {
  const { pingsForOthers } = state.probing;
  const ping = pingsForOthers.get(seqNo);
  if (ping === undefined) return;
  pingsForOthers.delete(seqNo);
  const payload = new Uint8Array();
  send(state, ping.requester, { type: 'ackResp', seqNo: ping.requestSeqNo, payload });
}

function sendIndirectPings(state: GossipState, probe: Probe): void {
  const { ping } = probe;
  const target = state.nodes.get(ping.node);
  if (target === undefined) return;
  const isEligible = ({ status, name }: NodeState): boolean =>
    status.type === 'alive' && name !== target.name;
  let nacksExpected = 0;
  for (const { endpoint, vsn } of state.nodes.pick(state.settings.indirectChecks, isEligible)) {
    const nack = protocolMaxOf(vsn) >= versionLimits.nackProtocol;
    if (nack) nacksExpected += 1;
    send(state, endpoint, { ...ping, type: 'indirectPing', target: target.endpoint, nack });
  }
  sendTcpPing(state, target, probe);
  probe.stage = { type: 'indirect', nacksExpected, nacks: 0, hasTcpAck: false };
}

/** A node that only UDP does not reach is not dead (serf-wire §4.3). */
function sendTcpPing(state: GossipState, target: NodeState, { ping, endsAt }: Probe): void {
  if (protocolMaxOf(target.vsn) < versionLimits.tcpPingProtocol) return;
  const id = openExchange(state, { type: 'tcpPing', seqNo: ping.seqNo });
  if (id === undefined) return;
  const timeoutMs = Math.max(1, endsAt - state.now);
  state.outbox.begin({ type: 'tcpPing', id, to: target.endpoint, request: ping, timeoutMs });
}

/** There was no ack in time. */
function endProbe(state: GossipState, { ping, stage }: Probe): void {
  state.probing.current = undefined;
  if (stage.type === 'indirect' && stage.hasTcpAck) {
    state.awareness.apply(-1);
    state.outbox.report({ type: 'udpUnreachable', name: ping.node });
    return;
  }
  // When other nodes are silent, too, it is more likely that this node has the problem (Lifeguard §3).
  const { nacksExpected, nacks } =
    stage.type === 'indirect' ? stage : { nacksExpected: 0, nacks: 0 };
  state.awareness.apply(nacksExpected > 0 ? Math.max(0, nacksExpected - nacks) : 1);
  const node = state.nodes.get(ping.node);
  if (node === undefined) return;
  const { incarnation } = node;
  onSuspect(state, { type: 'suspect', incarnation, node: node.name, from: state.name });
}
