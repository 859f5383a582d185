import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { PasswordQueue, waitingLoginsMax } from './passwords.ts';
import { hashPassword } from './secrets.ts';

let hashed: string[];
let passwords: PasswordQueue;

beforeEach(() => {
  vi.useFakeTimers();
  hashed = [];
  passwords = new PasswordQueue((password) => {
    hashed.push(password);
    return new Promise((resolve) => setTimeout(resolve, 40, password));
  });
});
afterEach(() => void vi.useRealTimers());

/** Resolves with the result and the elapsed time. */
async function attempt(
  password: string,
  { peer = '10.0.0.1:1', name = 'bob', cancelled = false } = {},
) {
  const sinceMs = Date.now();
  const answer = await passwords
    .verify({ name, password }, 'right', { peer, cancelled })
    .catch(({ code }) => code);
  return [answer, Date.now() - sinceMs];
}

async function answers(attempts: ReturnType<typeof attempt>[]) {
  await vi.runAllTimersAsync();
  return Promise.all(attempts);
}

it('hashes one password at a time, and increases the delay after each failure', async () => {
  expect(await answers(['a', 'b', 'c'].map((guess) => attempt(guess)))).toEqual([
    [false, 40],
    [false, 80 + 250],
    [false, 120 + 500],
  ]);
});

it('hashes a shared password once, and skips canceled callers', async () => {
  const fleet = Array.from({ length: 5000 }, () => attempt('right'));
  void attempt('gone', { cancelled: true });
  expect((await answers(fleet)).map(([answer]) => answer)).toEqual(Array(5000).fill(true));
  expect(hashed).toEqual(['right']);
});

it('hashes a repeated wrong password once for each name', async () => {
  const attempts = ['bob', 'bob', 'carol', 'bob'].map((name) => attempt('wrong', { name }));
  expect((await answers(attempts)).map(([answer]) => answer)).toEqual(Array(4).fill(false));
  expect(hashed).toEqual(['wrong', 'wrong']);
});

it('does not let a cached password jump the queue', async () => {
  await answers([attempt('right')]);
  expect((await answers([attempt('a'), attempt('b'), attempt('right')]))[2]).toEqual([true, 80]);
});

it.each([
  ['address', { peer: '10.0.0.2:1' }],
  ['name', { name: 'carol' }],
  ['connection', { peer: '10.0.0.1:2' }],
])('lets a caller with another %s pass a full queue of guesses', async (_, owner) => {
  await answers([attempt('wrong')]);
  const flooder = { peer: '10.0.0.1:1', cancelled: false };
  let rejected = 0;
  for (let at = 0; at < waitingLoginsMax + 10; at += 1) {
    passwords.verify({ name: 'bob', password: `guess ${at}` }, 'right', flooder).catch(() => {
      rejected += 1;
    });
  }
  const login = attempt('right', owner);
  await vi.advanceTimersByTimeAsync(40);
  expect(rejected).toBe(10);
  flooder.cancelled = true;
  expect(await answers([login])).toEqual([[true, 80]]);
  expect(hashed).toEqual(['wrong', 'guess 0', 'right']);
});

it('hashes passwords with RFC 7914 scrypt and a unique salt', async () => {
  const salt = Buffer.from('SodiumChloride').toString('base64url');
  const [, , hash = ''] = (await hashPassword('pleaseletmein', `scrypt$${salt}$`)).split('$');
  expect(Buffer.from(hash, 'base64url').toString('hex')).toMatch(
    /^7023bdcb3afd7348461c06cd81fd38eb/,
  );
  expect(await hashPassword('a')).not.toBe(await hashPassword('a'));
});
