import { MokvError } from './errors.ts';
import type { Hint } from './text/hint.ts';

/**
 * The safety checks by code. Codes are stable. scripts/reference/safety-checks.ts describes each.
 *
 * - `refuse`: the call would lose data or give a wrong result. The REPL, `top` and `edit` may ask instead.
 * - `warn`: the call is harmless. Only strict mode refuses it.
 */
export const safetyChecks = {
  // Keys
  'empty-input': 'refuse',
  'flag-as-value': 'refuse',
  'ignored-condition': 'refuse',
  'unused-flag': 'warn',
  assignment: 'warn',
  'lost-quotes': 'refuse',
  'masked-value': 'refuse',
  'broken-json': 'refuse',
  'folder-as-key': 'refuse',
  'literal-wildcard': 'refuse',
  'ambiguous-time': 'refuse',
  'clock-skew': 'refuse',
  'shell-syntax': 'refuse',
  'shell-operator': 'refuse',

  // Trees
  'ambiguous-list': 'refuse',
  'ambiguous-prefix': 'refuse',
  'partial-export': 'refuse',
  'partial-rename': 'refuse',
  'unused-exclude': 'refuse',
  'empty-backup': 'refuse',

  // Files
  'ambiguous-format': 'refuse',
  'ambiguous-value': 'refuse',
  'unused-anchor': 'refuse',
  'hidden-file': 'refuse',
  'readable-files': 'refuse',

  // Programs
  'empty-prefix': 'warn',
  'dir-in-use': 'refuse',
  'folder-as-file': 'refuse',
  'shadowed-variable': 'warn',
  'program-argument': 'refuse',

  // Clusters
  'password-in-name': 'refuse',
  'separate-rotation': 'refuse',
  'outdated-credentials': 'warn',
  'empty-setting': 'refuse',
} as const satisfies Record<string, 'refuse' | 'warn'>;

export type SafetyCheck = keyof typeof safetyChecks;

/** What a safety check has found. Report it before changing anything. */
export interface Risk {
  readonly check: SafetyCheck;
  /** What the call would do. The same text serves as an error, a question and a warning. */
  readonly message: string;
  /** Names the flag or spelling that states the intent. */
  readonly hint: Hint;
}

export function isHarmful({ check }: Risk): boolean {
  return safetyChecks[check] === 'refuse';
}

export function describeRisk({ check, message }: Risk): string {
  return `${message} [${check}]`;
}

/** A node passes CONFIG, so that its supervisor does not restart it. */
export function refusal(risk: Risk, code: 'USAGE' | 'CONFIG' = 'USAGE'): MokvError {
  const { check, hint } = risk;
  return new MokvError(code, describeRisk(risk), { hint, metadata: { check } });
}
