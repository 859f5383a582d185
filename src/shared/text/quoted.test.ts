import { describe, expect, it } from 'vitest';
import { quoted } from './quoted.ts';

describe('quoted', () => {
  it('escapes characters that could forge a line or control a terminal', () => {
    expect(quoted('a\r\nb\u001b[2J\u2028\u009b"')).toBe('"a\\r\\nb\\u001b[2J\\u2028\\u009b\\""');
  });

  it('truncates after 128 bytes', () => {
    expect(quoted('k'.repeat(128))).toBe(`"${'k'.repeat(128)}"`);
    expect(quoted('k'.repeat(129))).toBe(`"${'k'.repeat(128)}…"`);
  });

  it('never splits a character', () => {
    expect(quoted('€'.repeat(43))).toBe(`"${'€'.repeat(42)}…"`);
    expect(quoted(`k${'😀'.repeat(60)}`)).toBe(`"k${'😀'.repeat(31)}…"`);
  });

  it('returns valid gRPC status text for any string', () => {
    expect(() => encodeURI(quoted(`\ud83d${'😀'.repeat(60)}`))).not.toThrow();
  });
});
