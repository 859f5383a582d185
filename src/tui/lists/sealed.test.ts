import { expect, it } from 'vitest';
import { Secrets } from '../../shared/guards/secrets.ts';
import { previewText } from '../../terminal/value-preview.ts';
import { type SealedValue, sealChange, sealValue } from './sealed.ts';

function shown(value: SealedValue | undefined, secrets = Secrets.builtIn): string | undefined {
  return value && previewText(value.show({ secrets, charset: 'unicode' }));
}

it('shows no part of a password, wherever the value is truncated', () => {
  const value = Buffer.from('postgres://app:ZZZZZZ@db/shop');
  for (let bytes = 0; bytes <= value.length; bytes += 1) {
    const cut = { key: 'dsn', value: value.subarray(0, bytes), valueBytes: value.length };
    expect(shown(sealValue({ key: 'dsn', value }, bytes))).not.toContain('Z');
    expect(shown(sealValue(cut, 100))).not.toContain('Z');
  }
});

it.each([
  (end: string) => `postgres://app:${'Z'.repeat(40)}${end}@db/shop`,
  (end: string) => `-----BEGIN PRIVATE KEY-----\n${'Z'.repeat(40)}${end}`,
])('masks a change that starts inside a secret', (textOf) => {
  const [before, after] = sealChange(
    'a',
    [Buffer.from(textOf('1')), Buffer.from(textOf('2'))],
    256,
  );
  expect(`${shown(before)} ${shown(after)}`).toMatch(/^[^Z]*••••[^Z]*•••• \(changed\)[^Z]*$/);
  expect(shown(after, Secrets.revealed)).toContain('ZZ2');
});

it('follows the guards, and keeps the result while they say the same', () => {
  const value = sealValue({ key: 'a', value: Buffer.from('hunter2') }, 100);
  const show = (isSecret: boolean) =>
    value.show({ secrets: new Secrets(() => isSecret), charset: 'ascii' });
  expect(previewText(show(false))).toBe('hunter2');
  expect(previewText(show(true))).toBe('****');
  expect(show(true)).toBe(show(true));
});
