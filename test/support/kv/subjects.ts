import type { Command } from '../../../src/node/kv/commands/command.ts';
import type { Subject } from '../../../src/node/kv/subjects.ts';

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
