import { copyEndpoint } from '../endpoint.ts';
import type { AckResp, Endpoint, IndirectPing, Ping } from '../messages.ts';
import type { GossipState, Probe } from '../state.ts';
import { onSuspect, suspectOrDeadMessage } from './alive-suspect-dead.ts';
import { newPing, send } from './broadcast.ts';
import type { NodeState } from './node-table.ts';
import { openExchange } from './push-pull.ts';
import { protocolMaxOf, limits as versionLimits } from './versions.ts';

const limits = {
  /** Maximum outstanding pings sent on behalf of other nodes. */
  pingsForOthersMax: 1024,
} as const;

/** Pings the next node in the probe order (serf-wire §4.3). */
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
    // Include the suspect message so that the target can refute it immediately.
    send(state, target.endpoint, ping, suspectOrDeadMessage(state, target));
  } else {
    send(state, target.endpoint, ping);
  }
}

/** Advances the current probe as its deadlines pass: first sends indirect pings, then finishes the probe. */
export function continueProbe(state: GossipState): void {
  const { current } = state.probing;
  if (current === undefined) return;
  const { stage } = current;
  if (stage.type === 'direct' && state.now >= stage.endsAt) sendIndirectPings(state, current);
  if (state.now >= current.endsAt) endProbe(state, current);
}

/** Acks are matched by sequence number only, because a probe's ack may be relayed by another node. */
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

/** Handles a nack, which means that a healthy peer could not reach the probe target either. */
export function onNack(state: GossipState, seqNo: number): void {
  const { current } = state.probing;
  if (current?.ping.seqNo === seqNo && current.stage.type === 'indirect') current.stage.nacks += 1;
}

/** Records that the probe target responded over TCP. */
export function onTcpAck(state: GossipState, seqNo: number): void {
  const { current } = state.probing;
  if (current?.ping.seqNo === seqNo && current.stage.type === 'indirect') {
    current.stage.hasTcpAck = true;
  }
}

/**
 * Responds to a ping. A ping for a different node name means that the address was reused, and is ignored (serf-wire
 * §3.1).
 */
export function onPing(state: GossipState, from: Endpoint, { node, seqNo, source }: Ping): void {
  if (node !== '' && node !== state.name) return;
  const payload = state.delegate.ackPayload(state);
  send(state, source ?? from, { type: 'ackResp', seqNo, payload });
}

/** Pings a node on behalf of a peer whose direct ping timed out (serf-wire §3.1). */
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

/** Sends nacks for indirect pings that timed out, so the requester can see that this node is healthy (Lifeguard §3). */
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

/** Falls back to TCP, so that a node is not declared dead when only UDP is blocked (serf-wire §4.3). */
function sendTcpPing(state: GossipState, target: NodeState, { ping, endsAt }: Probe): void {
  if (protocolMaxOf(target.vsn) < versionLimits.tcpPingProtocol) return;
  const id = openExchange(state, { type: 'tcpPing', seqNo: ping.seqNo });
  if (id === undefined) return;
  const timeoutMs = Math.max(1, endsAt - state.now);
  state.outbox.begin({ type: 'tcpPing', id, to: target.endpoint, request: ping, timeoutMs });
}

/** Finishes a probe that received no UDP ack in time. */
function endProbe(state: GossipState, { ping, stage }: Probe): void {
  state.probing.current = undefined;
  if (stage.type === 'indirect' && stage.hasTcpAck) {
    state.awareness.apply(-1);
    state.outbox.report({ type: 'udpUnreachable', name: ping.node });
    return;
  }
  // Peers that were asked to ping the target send a nack if they cannot reach it. If the nacks did not arrive either,
  // the problem is probably local, so each missing nack worsens this node's own health score (Lifeguard §3).
  const { nacksExpected, nacks } =
    stage.type === 'indirect' ? stage : { nacksExpected: 0, nacks: 0 };
  state.awareness.apply(nacksExpected > 0 ? Math.max(0, nacksExpected - nacks) : 1);
  const node = state.nodes.get(ping.node);
  if (node === undefined) return;
  const { incarnation } = node;
  onSuspect(state, { type: 'suspect', incarnation, node: node.name, from: state.name });
}
