import type { Command } from '../../../src/node/kv/commands/command.ts';
import type { Subject } from '../../../src/node/kv/subjects.ts';
import type { TrustChange } from '../../../src/node/kv/trust.ts';

export const someTrust: TrustChange = {
  revocations: [{ serial: '0A', user: 'bob', revokedMs: 2 ** 41, expiresMs: 2 ** 42 }],
  invitations: [
    {
      serial: '0B',
      creator: 'ann',
      createdMs: 1,
      expiresMs: 3,
      replaces: 'n2',
      usedBy: 'n2',
      usedMs: 2,
      attemptHash: 'hash',
    },
  ],
  acceptsTokens: true,
  pendingVoters: ['n2'],
  formerClusterIds: ['a'],
};

/** Returns a user with every field set. The hashes are placeholders that match no secret. */
export function someUser(name: string): Subject {
  return {
    name,
    isRole: false,
    rules: [{ action: 'consume', object: 'ä/*' }],
    roles: ['readers'],
    passwordHash: `hash of ${name}`,
    tokens: [{ id: 'id', hash: 'hash', createdMs: 2 ** 41, expiresMs: 2 ** 42, note: 'why' }],
    certificates: [{ serial: '0a', expiresMs: 2 ** 43 }],
    createdMs: 2 ** 40,
  };
}

export function setUser(version: number, name: string): Command & { type: 'setSubject' } {
  return {
    type: 'setSubject',
    version,
    name,
    subject: someUser(name),
    loginKey: `login key ${version}`,
  };
}
