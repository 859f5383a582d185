import { MokvError } from './errors.ts';
import type { Hint } from './text/hint.ts';

/**
 * The safety checks by code, with what is at stake. Codes are stable. scripts/reference/safety-checks.ts describes each.
 *
 * - `wrong-result`: the call cannot have been meant, so it is always refused.
 * - `mistake`: it may have been meant. mokv warns, and refuses in strict mode. Only the REPL, `top` and `edit` ask.
 * - `data-loss`: like `mistake`, but --quiet does not hide the warning.
 */
export const safetyChecks = {
  // Keys
  'empty-input': 'data-loss',
  'flag-as-value': 'data-loss',
  'ignored-condition': 'wrong-result',
  'unused-flag': 'mistake',
  assignment: 'mistake',
  'lost-quotes': 'mistake',
  'broken-json': 'mistake',
  'leading-slash': 'mistake',
  'folder-as-key': 'mistake',
  'literal-wildcard': 'mistake',
  'ambiguous-time': 'mistake',
  'clock-skew': 'wrong-result',
  'shell-syntax': 'data-loss',
  'shell-operator': 'wrong-result',

  // Trees
  'wrong-list-item': 'wrong-result',
  'inherited-fields': 'data-loss',
  'list-leftovers': 'mistake',
  'sibling-tree': 'wrong-result',
  'ambiguous-prefix': 'data-loss',
  'partial-export': 'data-loss',
  'partial-rename': 'data-loss',
  'empty-backup': 'wrong-result',

  // Files
  'ambiguous-format': 'mistake',
  'ambiguous-value': 'data-loss',
  'joined-prefix': 'mistake',
  'unused-anchor': 'data-loss',
  'readable-files': 'wrong-result',

  // Programs
  'empty-prefix': 'mistake',
  'dir-in-use': 'data-loss',
  'folder-as-file': 'mistake',
  'shadowed-variable': 'mistake',
  'template-type': 'mistake',
  'template-map': 'mistake',
  'program-argument': 'mistake',

  // Clusters
  'password-in-name': 'mistake',
  'separate-rotation': 'mistake',
  'outdated-credentials': 'mistake',
  'empty-setting': 'data-loss',
} as const satisfies Record<string, 'wrong-result' | 'data-loss' | 'mistake'>;

export type SafetyCheck = keyof typeof safetyChecks;

/** What a safety check has found. Report it before changing anything. */
export interface Risk {
  readonly check: SafetyCheck;
  /** What the call would do. The same text serves as an error, a question and a warning. */
  readonly message: string;
  /** Names the flag or spelling that states the intent. */
  readonly hint: Hint;
  /** What the call changes, if that is not the selected cluster. */
  readonly target?: string;
}

export function describeRisk({ check, message }: Risk): string {
  return `${message} [${check}]`;
}

/** A node passes CONFIG, so that its supervisor does not restart it. */
export function refusal(risk: Risk, code: 'USAGE' | 'CONFIG' = 'USAGE'): MokvError {
  const { check, hint } = risk;
  return new MokvError(code, describeRisk(risk), { hint, metadata: { check } });
}
