import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { arbitraryAnyCommand } from '../../../../test/support/kv/arbitrary-commands.ts';
import { mokv } from '../../../api/gen/messages.js';
import { StrictReader } from '../../../api/strict-reader.ts';
import { byteStringOf, byteStringOfText, bytesOf } from '../../../shared/keys/byte-string.ts';
import { limits } from '../../../shared/keys/size-limits.ts';
import { emptyHash, extendHash } from '../running-hash.ts';
import type { Command } from './command.ts';
import { decodeCommands, encodeBatch, type LoggedBatch } from './command-codec.ts';
import { parseCommandMessage } from './command-message.ts';
import { withoutValueTypes } from './command-versions.ts';
import { isPlainSet, PlainSetReader, plainSetBytes, writePlainSet } from './plain-set.ts';
import { toCommandMessage } from './to-command-message.ts';

const { Command: CommandMessage, Round } = mokv.v1;

const name = fc.constantFrom('1-a', '1-b', '12-a').map(byteStringOfText);
const signedCommand = fc
  .tuple(arbitraryAnyCommand, fc.record({ user: name, changeset: name }, { requiredKeys: [] }))
  .map(([command, signature]): Command => ({ ...command, ...signature }));

describe('a batch with plain sets', () => {
  it('has the bytes that generated code writes', async () => {
    await fc.assert(
      fc.property(fc.array(signedCommand), fc.maxSafeNat(), (commands, timeMs) => {
        const expected = Round.encode({
          timeMs,
          commands: commands.map(messageOf),
        }).finish();
        expect(hex(encodeBatch(timeMs, commands))).toBe(`02${hex(expected)}`);
      }),
    );
  });

  it('matches the generated code for the largest numbers, keys and values', () => {
    const client = byteStringOf(Buffer.alloc(300, 'c'));
    const key = byteStringOf(Buffer.alloc(limits.keyBytesMax, 'k'));
    const value = Buffer.alloc(limits.valueBytesMax, 1);
    for (const sequence of [127, 128, 2 ** 32, 2 ** 49, Number.MAX_SAFE_INTEGER]) {
      const request = { client, sequence, firstOpen: sequence };
      const commands: Command[] = [{ type: 'set', key, value, request }];
      const message = Round.encode({ timeMs: sequence, commands: commands.map(messageOf) });
      const data = encodeBatch(sequence, commands);
      expect(Buffer.compare(data.subarray(1), message.finish())).toBe(0);
      expect(decodeCommands(data)).toEqual(readByGeneratedCode(data.subarray(1)));
    }
  });

  it('decodes like the generated code, even when corrupt', async () => {
    const damage = fc.array(fc.tuple(fc.nat(), fc.nat({ max: 255 })), { maxLength: 3 });
    await fc.assert(
      fc.property(fc.array(signedCommand, { maxLength: 5 }), damage, (commands, changes) => {
        const data = Buffer.from(encodeBatch(1, commands));
        for (const [place, byte] of changes) {
          if (data.length > 1) data[1 + (place % (data.length - 1))] = byte;
        }
        expect(decodeCommands(data)).toEqual(readByGeneratedCode(data.subarray(1)));
      }),
      { numRuns: 500 },
    );
  });

  it('shares one client string across consecutive commands', () => {
    const set = (client: string, sequence: number): Command => ({
      type: 'set',
      key: byteStringOfText('k'),
      value: Buffer.from('v'),
      request: { client: byteStringOfText(client), sequence, firstOpen: 1 },
    });
    const { commands } = decodeCommands(
      encodeBatch(1, [set('one', 1), set('one', 2), set('two', 1), set('twos', 1)]),
    );
    const clients = commands.map((command) => 'request' in command && command.request?.client);
    expect(clients).toEqual(['one', 'one', 'two', 'twos']);
  });
});

describe('PlainSetReader', () => {
  it('reads every valid plain set, and falls back to the generic decoder otherwise', async () => {
    await fc.assert(
      fc.property(signedCommand, (command) => {
        const bytes = Buffer.from(CommandMessage.encode(messageOf(command)).finish());
        const read = new PlainSetReader(bytes).read(0, bytes.length);
        const expected = isPlainSet(command)
          ? parseCommandMessage(CommandMessage.decode(StrictReader.over(bytes)))
          : undefined;
        expect(read).toEqual(expected);
      }),
    );
  });

  it('falls back to the generic decoder for an invalid set', () => {
    const value = Buffer.from('v');
    const keys = [Buffer.alloc(0), Buffer.alloc(limits.keyBytesMax + 1, 'k')];
    for (const key of keys.map(byteStringOf)) {
      const command = { type: 'set', key, value } as const;
      const bytes = Buffer.alloc(plainSetBytes(command));
      expect(writePlainSet(bytes, 0, command)).toBe(bytes.length);
      expect(new PlainSetReader(bytes).read(0, bytes.length)).toBeUndefined();
    }
  });
});

function messageOf(command: Command): mokv.v1.ICommand {
  const message = toCommandMessage(command);
  const { request, user, changeset } = command;
  const signed = {
    ...message,
    user: user ? bytesOf(user) : null,
    changeset: changeset ? bytesOf(changeset) : null,
  };
  if (request === undefined) return signed;
  const hashed = toCommandMessage(withoutValueTypes(command));
  const commandHash = extendHash(emptyHash, 0, CommandMessage.encode(hashed).finish());
  return { ...signed, request: { ...request, client: bytesOf(request.client), commandHash } };
}

function readByGeneratedCode(body: Buffer | Uint8Array): LoggedBatch {
  try {
    const { timeMs, elapsedMs, aheadMs, commands } = Round.decode(
      StrictReader.over(Buffer.from(body)),
    );
    return {
      timeMs,
      ...(elapsedMs > 0 && { elapsedMs }),
      ...(aheadMs > 0 && { elapsedMs, aheadMs }),
      commands: commands.map(parseCommandMessage),
    };
  } catch (error) {
    const reason = `malformed command: ${error instanceof Error ? error.message : ''}`;
    return { timeMs: 0, commands: [{ type: 'rejected', reason }] };
  }
}

function hex(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString('hex');
}
