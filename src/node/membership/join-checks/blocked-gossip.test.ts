import { expect, it } from 'vitest';
import { faultReport, poolReport, seenMember } from '../../../../test/support/seed-reports.ts';
import { BlockedGossip } from './blocked-gossip.ts';

it.each(['UDP', 'TCP'])('raises an alarm only while %s keeps failing', async (protocol) => {
  const member = seenMember(1);
  const raised: string[] = [];
  let isBlocked = true;
  const blocked = new BlockedGossip({
    alarms: { set: (_, alarms) => raised.push(alarms[0]?.message.slice(-3) ?? '') },
    members: () => [member],
    probeSeeds: async () => [isBlocked ? faultReport('unreachable') : poolReport()],
  });
  if (protocol === 'TCP') blocked.onEvent({ type: 'pushPullFailed', to: member, reason: '' });
  for (isBlocked of [true, true, true, false, false]) {
    if (isBlocked && protocol === 'UDP') blocked.onEvent({ type: 'udpUnreachable', name: 'n1' });
    await blocked.check();
  }
  expect(raised).toEqual(['', '', protocol, protocol, '']);
});
