import { join } from 'node:path';
import type { mokv } from '../../../api/gen/messages.js';
import { messageOf } from '../../../shared/errors.ts';
import { replaceFiles } from '../../../shared/files/replace-files.ts';
import { readManagedFile } from '../../config/managed-file.ts';
import type { NodeConfig } from '../../config/node-config.ts';
import { writeKeyFile } from '../../gossip/key-file.ts';
import { Keyring } from '../../gossip/transport/keyring.ts';
import { memberFileNames } from '../../membership/invitations/member-files.ts';
import type { Logger } from '../../runtime/logger.ts';
import { exists } from '../../storage/directory.ts';

const limits = {
  /** Also the delay to the start if no member is reachable. */
  policyMs: 3000,
  /** Longer, because a key query waits for members that have just failed. */
  keysMs: 10_000,
} as const;

/**
 * Fetches the policy and the gossip keys again for an invited node that is not a member yet, and has therefore missed
 * any changes. Calls as root, because the invitation may have expired. A failure only logs a warning.
 */
export async function refreshMemberFiles(
  { managed, gossipKeyFile }: NodeConfig,
  log: Logger,
  signal: AbortSignal,
): Promise<void> {
  const endpoints = managed && (await readManagedFile(managed.directory))?.invitedBy?.join();
  if (!managed || !endpoints) return;
  const pathOf = (name: string): string => join(managed.directory, name);
  // Imported lazily so that other nodes don't load the client library.
  const { connect } = await import('../../../client/connect.ts');
  try {
    await using client = await connect(endpoints, {
      ca: pathOf(memberFileNames.ca),
      cert: pathOf('root-client.pem'),
      key: pathOf('root-client-key.pem'),
    });
    const { policy, model } = await client.access.getPolicy({ timeoutMs: limits.policyMs, signal });
    // With a version, the node gets the cluster's policy from the log, rather than one member's edits.
    if (!(await exists(pathOf(memberFileNames.installed))))
      await replaceFiles(
        { path: pathOf(memberFileNames.model), content: model, mode: 0o644 },
        { path: pathOf(memberFileNames.policy), content: policy, mode: 0o644 },
      );
    if (gossipKeyFile !== pathOf(memberFileNames.gossipKeys)) return;
    const call = { perfDeadline: performance.now() + limits.keysMs, signal };
    const answer = (await client.gossip.keys('list', new Uint8Array(), call)).find(({ ok }) => ok);
    if (answer !== undefined) await writeKeyFile(gossipKeyFile, toKeyring(answer));
  } catch (error) {
    const hint =
      'if the keys changed after this node was invited, copy gossip.key from a member and restart';
    log.warn({ reason: messageOf(error), hint }, 'policy and gossip keys not refreshed');
  }
}

function toKeyring({ primaryKey, keys }: mokv.v1.IKeyAnswer): Keyring {
  const decode = (key: string): Buffer => Buffer.from(key, 'base64');
  const others = (keys ?? []).filter((key) => key !== primaryKey);
  return new Keyring([decode(primaryKey ?? ''), ...others.map(decode)]);
}
