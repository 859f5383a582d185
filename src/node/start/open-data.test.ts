import { afterEach, expect, it } from 'vitest';
import { CapturedLog } from '../../../test/support/captured-log.ts';
import { newDataDirectory, removeDataDirectories } from '../../../test/support/data-directory.ts';
import { entryTypes } from '../raft/entry.ts';
import { encodeConfiguration } from '../raft/membership/configuration.ts';
import { computeBudget } from '../runtime/memory/budget.ts';
import { detectMemory } from '../runtime/memory/detect-memory.ts';
import { openData } from './replica-disk.ts';

afterEach(removeDataDirectories);

it.each([
  ['sets aside a single node', ['n1'], 0],
  ['keeps a member of a larger cluster', ['n1', 'n2'], 1],
])('--set-aside unused %s that has no ID', async (_, ids, entriesLeft) => {
  const found = detectMemory(undefined);
  const memory = { ...found, ...computeBudget(found) };
  const config = { dataDir: await newDataDirectory(), nodeName: 'n1', setAside: 'unused', memory };
  const open = () => openData({ config, logger: { log: new CapturedLog() }, onFailure: () => {} });
  const servers = ids.map((id) => ({ id, address: `${id}:8400`, suffrage: 'voter' as const }));
  const { storage } = await open();
  await storage.write({
    sequence: 1,
    hardState: { term: 1, votedFor: '', votedForAddress: '' },
    entries: [
      {
        index: 1,
        term: 1,
        extensions: new Uint8Array(),
        appendedAt: new Uint8Array(),
        type: entryTypes.configuration,
        data: encodeConfiguration({ servers }),
      },
    ],
  });
  await storage.close();
  const reopened = await open();
  await reopened.storage.close();
  expect(reopened.durable.entries).toHaveLength(entriesLeft);
});
