import { setImmediate as nextTurn } from 'node:timers/promises';
import { isGeneratorObject } from 'node:util/types';

const limits = { stepsPerSlice: 10_000 } as const;

type Steps = Generator<unknown, unknown, unknown>;
type Outcome = { readonly value: unknown } | { readonly error: unknown };

/**
 * Runs a Liquid render generator, periodically yielding to the event loop. The generator yields nested generators and
 * expects their results back. Liquid's own runners block the event loop, so a long render would delay signal handling
 * and let the registered key's lease expire.
 */
export async function runInSlices(root: Steps): Promise<unknown> {
  const stack = [root];
  let outcome: Outcome = { value: undefined };
  for (let count = 1; stack.length > 0; count += 1) {
    if (count % limits.stepsPerSlice === 0) await nextTurn();
    outcome = step(stack, outcome);
  }
  if ('error' in outcome) throw outcome.error;
  return outcome.value;
}

/** Resumes the innermost generator with the result of its last yield. */
function step(stack: Steps[], outcome: Outcome): Outcome {
  const steps = stack.pop() as Steps;
  try {
    const { done, value } =
      'error' in outcome ? steps.throw(outcome.error) : steps.next(outcome.value);
    if (!done) stack.push(steps);
    if (!isGeneratorObject(value)) return { value };
    stack.push(value);
    return { value: undefined };
  } catch (error) {
    return { error };
  }
}
