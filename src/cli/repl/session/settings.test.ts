import { describe, expect, it } from 'vitest';
import { applySetting, defaultSettings, serializeSettings } from './settings.ts';

describe('settings', () => {
  it('can be changed individually', () => {
    const settings = defaultSettings();
    applySetting(settings, ['mode', 'json']);
    applySetting(settings, ['complete', 'keys', 'off']);
    expect(settings).toEqual({ ...defaultSettings(), mode: 'json', 'complete keys': 'off' });
  });

  const hint = 'expected one of auto, plain, table, json, ndjson';
  it.each([
    [['modes', 'json'], { message: 'unknown setting "modes"' }],
    [[], { message: 'unknown setting ""' }],
    [['complete', 'off'], { message: 'unknown setting "complete"' }],
    [['mode'], { message: 'invalid value for mode: (none)', hint }],
    [['mode', 'xml'], { message: 'invalid value for mode: "xml"', hint }],
    [['mode', 'json', 'now'], { message: 'invalid value for mode: "json now"', hint }],
  ])('%j is rejected and changes nothing', (words, error) => {
    const settings = defaultSettings();
    expect(() => applySetting(settings, words)).toThrow(expect.objectContaining(error));
    expect(settings).toEqual(defaultSettings());
  });

  it('are saved as dot commands, except for session-only settings', () => {
    const settings = defaultSettings();
    expect(serializeSettings(settings)).toBe('');
    for (const words of ['mode table', 'complete keys off', 'readonly on']) {
      applySetting(settings, words.split(' '));
    }
    expect(serializeSettings(settings)).toBe('.mode table\n.complete keys off\n');
  });
});
