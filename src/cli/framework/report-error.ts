import { hintOf, MokvError, messageOf } from '../../shared/errors.ts';
import { errorChain, wrapError } from '../../shared/failures.ts';
import { Advice, advice, sh } from '../../shared/text/hint.ts';
import { jsonText } from '../../shared/text/quoted.ts';
import { redactSecrets } from '../../shared/text/secret-text.ts';
import { devQuorumHint } from '../../terminal/dashboard-host.ts';
import { plain } from '../../terminal/styled-text.ts';
import { type CommandContext, type ParsedCommand, reportToHost } from './command-context.ts';
import type { Environment } from './environment.ts';
import { type CommandKind, exitCodeOf } from './exit-codes.ts';
import { formatStderrMessage, write } from './output/output.ts';

interface Report {
  readonly kind: CommandKind;
  readonly json: boolean;
}

export function reportFor(parsed: ParsedCommand | undefined): Report {
  return { kind: parsed?.entry?.kind ?? 'client', json: parsed?.isJson ?? false };
}

/** Prints a command's error on stderr and returns the exit code. */
export async function reportError(
  error: unknown,
  context: CommandContext,
  report: Report = reportFor(undefined),
): Promise<number> {
  const { stderr, environment, dashboardHost, scriptLine } = context;
  let shown = dashboardHost?.type === 'dev' ? withDevHint(error) : error;
  if (scriptLine && error instanceof MokvError && error.code === 'USAGE')
    shown = wrapError(error, { message: `line ${scriptLine}: ${error.message}` });
  const { text, exit, hasHint } = errorReport(shown, environment, report);
  reportToHost(context, { type: 'error', message: redactSecrets(asMokvError(error).message) });
  if (stderr.show === undefined || report.json) await write(stderr, text);
  else {
    const lines = text.trimEnd().split('\n');
    const hintAt = hasHint ? lines.length - 1 : -1;
    await stderr.show(lines.map((line, at) => plain(line, at === hintAt ? 'dim' : 'bad')));
  }
  return exit;
}

/**
 * Replaces the generic NO_LEADER hint with one for `mokv dev`. What the command has added to the hint is kept, because
 * it may contain essential details, such as the location of unsaved edits.
 */
function withDevHint(error: unknown): unknown {
  const noLeader = errorChain(error).findLast(({ code }) => code === 'NO_LEADER');
  if (!(noLeader?.hint && error instanceof MokvError && error.hint)) return error;
  const { parts } = advice`${hintOf(error)}`;
  const hint = new Advice(parts.map((part) => (part === noLeader.hint ? devQuorumHint : part)));
  return wrapError(error, { hint });
}

/** Formats an error for stderr and determines the exit code. */
export function errorReport(
  error: unknown,
  { debug, program }: Environment,
  { kind, json } = reportFor(undefined),
): { readonly text: string; readonly exit: number; readonly hasHint: boolean } {
  const known = asMokvError(error);
  const { code, message, metadata, requestId } = known;
  const exit = exitCodeOf(code, kind);
  // If a write's response was lost, its outcome can still be looked up by request ID for a while.
  const request_id = requestId && `${requestId.client}/${requestId.sequence}`;
  const hint = request_id
    ? advice`run '${sh`mokv outcome ${request_id}`}' to check whether the write was applied`
    : hintOf(known);
  const stack = debug !== undefined && Error.isError(error) ? `${error.stack}\n` : '';
  const lines = json
    ? `${jsonText({ error: { code, exit, message, hint: hint?.toString(), request_id, check: metadata.check } })}\n`
    : formatStderrMessage(message, hint, program);
  return { text: redactSecrets(stack + lines), exit, hasHint: hint !== undefined };
}

/** Wraps anything other than a MokvError as INTERNAL, since it indicates a bug. */
export function asMokvError(error: unknown): MokvError {
  if (error instanceof MokvError) return error;
  return new MokvError('INTERNAL', `internal error: ${messageOf(error)}`, {
    hint: 'this is a bug in mokv; start mokv with MOKV_DEBUG=1 for a stack trace',
  });
}
