import { formatBytes } from '../../shared/text/quantity.ts';
import { moreMemoryHint } from '../runtime/memory/check-fit.ts';
import type { DetectedMemory } from '../runtime/memory/detect-memory.ts';
import type { StoreQuota } from '../runtime/memory/store-quota.ts';
import type { Alarm } from './alarms.ts';

/** Matches the MokvStoreNearlyFull alert threshold. */
const nearlyFullShare = 0.8;

const dropWarning =
  '; deleting keys that have a retention rule may drop the oldest retained versions of deleted keys';

/**
 * Returns an alarm if the store is full or nearly full. Each node checks against its own limit and memory, so the
 * member with the lowest setting or the least capacity raises the alarm. A node whose memory does not limit the store
 * raises none.
 */
export function storeAlarms(
  {
    summary: { bytes },
    quota,
  }: { readonly summary: { readonly bytes: number }; readonly quota: StoreQuota },
  memory: DetectedMemory,
): Alarm[] {
  if (quota.isExempt) return [];
  const { isSet, hasLowestSetting, bytesMax, ownBytesMax } = quota;
  const usage = `the store holds ${formatBytes(bytes)}`;
  const settingAlarm = {
    message: `${usage}, and store-bytes-max is ${formatBytes(bytesMax)}`,
    remedy: quota.fix,
  };
  const [cause, close] = quota.isLimitedByClients(quota.own)
    ? [' with the current connections and watches', 'close connections or watches on this node, ']
    : ['', ''];
  const memoryAlarm = {
    message: `${usage}, and the node's ${formatBytes(memory.bytes)} of memory supports ${formatBytes(ownBytesMax)}${cause}`,
    remedy: `${close}${quota.shrinkHint}, or ${moreMemoryHint(memory)}`,
  };
  if (isSet ? hasLowestSetting && quota.isFull : bytes >= ownBytesMax) {
    const { message, remedy } = isSet ? settingAlarm : memoryAlarm;
    return [
      {
        kind: 'store-full',
        message: `writes that add data are rejected: ${message}${quota.hasRules ? dropWarning : ''}`,
        remedy,
      },
    ];
  }
  if (bytes >= nearlyFullShare * ownBytesMax)
    return [{ kind: 'store-nearly-full', ...memoryAlarm }];
  const isNear = hasLowestSetting && bytes >= nearlyFullShare * bytesMax;
  return isNear ? [{ kind: 'store-nearly-full', ...settingAlarm }] : [];
}
