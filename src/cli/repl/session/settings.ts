import { MokvError } from '../../../shared/errors.ts';
import { quoted } from '../../../shared/text/quoted.ts';

/** The possible values of each setting; the first one is the default. */
export const settingChoices = {
  mode: ['auto', 'plain', 'table', 'json', 'ndjson'],
  consistency: ['linearizable', 'stale'],
  timing: ['off', 'on'],
  'complete keys': ['on', 'off'],
  hints: ['on', 'off'],
  pager: ['on', 'off'],
  readonly: ['off', 'on'],
} as const;

type SettingName = keyof typeof settingChoices;
export type Settings = { [Name in SettingName]: (typeof settingChoices)[Name][number] };

/** Setting descriptions for `.help`. */
export const settingDescriptions: Readonly<Record<SettingName, string>> = {
  mode: 'output format; auto varies by command',
  consistency: "stale: read the node's local state",
  timing: 'show the duration of every command',
  'complete keys': 'complete keys (queries the cluster)',
  hints: 'show hints and suggestions as you type',
  pager: 'show long output in $PAGER or less',
  readonly: 'reject commands that make changes',
};

/** Settings that apply to one session only. */
const unsaved: readonly SettingName[] = ['readonly'];

export function defaultSettings(): Settings {
  const firsts = settingNames.map((name) => [name, settingChoices[name][0]]);
  return Object.fromEntries(firsts);
}

/**
 * Applies words such as `mode json` or `complete keys off`. Throws USAGE for an unknown setting or
 * value.
 */
export function applySetting(settings: Settings, words: readonly string[]): void {
  const name = settingNames.find((one) => `${words.join(' ')} `.startsWith(`${one} `));
  if (name === undefined) throw unknownSetting(words);
  const values = words.slice(name.split(' ').length);
  const value = settingChoices[name].find((choice) => choice === values[0]);
  if (value === undefined || values.length !== 1) {
    const given = values.length === 0 ? '(none)' : quoted(values.join(' '));
    throw new MokvError('USAGE', `invalid value for ${name}: ${given}`, {
      hint: `expected one of ${settingChoices[name].join(', ')}`,
    });
  }
  // TypeScript cannot correlate the value's type with `name`, so a plain assignment would not compile.
  Object.assign(settings, { [name]: value });
}

export const settingNames = Object.keys(settingChoices) as readonly SettingName[];

function unknownSetting(words: readonly string[]): MokvError {
  const name = words[0] ?? '';
  return new MokvError('USAGE', `unknown setting ${quoted(name)}`, {
    hint: `available settings: ${settingNames.join(', ')}`,
  });
}

/** Serializes the non-default settings for the settings file. */
export function serializeSettings(settings: Settings): string {
  const defaults = defaultSettings();
  return settingNames
    .filter((name) => !unsaved.includes(name) && settings[name] !== defaults[name])
    .map((name) => `.${name} ${settings[name]}\n`)
    .join('');
}
