import { formatShortDuration } from '../../../shared/text/quantity.ts';
import { clientSkewMsMax } from '../../../shared/time/clock-skew.ts';
import type { ClockOffset, ClusterView } from '../cluster-view.ts';
import type { Findings } from '../finding.ts';

const limits = {
  /**
   * Maximum tolerated clock skew between nodes. If an old and a new leader's clocks differ by more than this, the store
   * records the difference as a clock jump (node/kv/time/timeline.ts).
   */
  skewMsMax: 1000,
} as const;

const synchronize = "synchronize the clocks, for example with 'timedatectl set-ntp true'";

/** Reports clock skew, ignoring differences that request latency could explain. */
export function clockFindings(view: ClusterView): Findings {
  return [...nodeSkewFindings(view), ...clientSkewFindings(view), ...storeClockFindings(view)];
}

function* nodeSkewFindings({ clocks }: ClusterView): Findings {
  const all = [...(clocks ?? [])];
  const fastestMs = Math.max(...all.map(([, { minMs }]) => minMs));
  if (all.every(([, { maxMs }]) => fastestMs - maxMs <= limits.skewMsMax)) return;
  const offsets = all.map(([id, offset]) => `${id} ${formatOffset(offset)}`).sort();
  yield {
    code: 'clock-skew',
    severity: 'warning',
    what: 'clock skew between nodes: a failover can expire keys early and shift timestamps',
    evidence: `compared with this machine: ${offsets.join(', ')}`,
    fix: synchronize,
  };
}

/**
 * Reports clock skew between a node and this machine. Only a notice, because this machine's clock may be the incorrect
 * one.
 */
function* clientSkewFindings({ clocks, status: { nodeId } }: ClusterView): Findings {
  const offset = clocks?.get(nodeId);
  if (!offset || Math.max(offset.minMs, -offset.maxMs) <= clientSkewMsMax) return;
  yield {
    code: 'client-clock-skew',
    severity: 'notice',
    what: `clock skew between ${nodeId} and this machine: --at and --to may reject a time as ambiguous`,
    evidence: `${nodeId} is ${formatOffset(offset)}`,
    fix: synchronize,
  };
}

function* storeClockFindings({ status }: ClusterView): Findings {
  const aheadMs = (status.storeClockMs ?? 0) - (status.wallClockMs ?? 0);
  if (status.storeClockMs && -aheadMs > clientSkewMsMax && status.leaderId === status.nodeId) {
    yield {
      code: 'store-clock-behind',
      severity: 'warning',
      what: `${status.nodeId}'s clock stepped forward, and the store clock has not followed it, so that no key expires early`,
      evidence: `the store clock and new timestamps are ${formatShortDuration(-aheadMs)} behind ${status.nodeId}'s clock`,
      fix: `if that clock is wrong, ${synchronize}; otherwise the next leader change or restart shortens every TTL by that much`,
    };
  }
  if (aheadMs <= clientSkewMsMax) return;
  yield {
    code: 'store-clock-ahead',
    severity: 'notice',
    what: "the store clock is ahead of the system clock: either a leader's clock was fast earlier, or the system clock is slow now",
    evidence: `the store clock and expires_at_ms values are ${formatShortDuration(aheadMs)} ahead of ${status.nodeId}'s clock`,
    fix: `no action needed if ${status.nodeId}'s clock is correct: new TTLs and leases last as long as requested`,
  };
}

function formatOffset({ minMs, maxMs }: ClockOffset): string {
  // Round the clock offset to 100 ms, so that request latency does not make an offset of 2h0m display as 1h59m.
  const ms = Math.round((minMs + maxMs) / 200) * 100;
  if (ms === 0 || (minMs <= 0 && maxMs >= 0)) return 'in sync';
  return `${formatShortDuration(Math.abs(ms))} ${ms > 0 ? 'ahead' : 'behind'}`;
}
