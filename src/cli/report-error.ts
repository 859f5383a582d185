import { MokvError, messageOf } from '../shared/errors.ts';
import { jsonText } from '../shared/quoted.ts';
import { escapeLine } from '../terminal/escape-control.ts';
import { plain } from '../terminal/styled-text.ts';
import type { CommandContext } from './command-context.ts';
import type { Environment } from './environment.ts';
import { type CommandKind, exitCodeOf, exitCodeOfBug } from './exit-codes.ts';
import { write } from './output/output.ts';

export interface Report {
  readonly kind: CommandKind;
  readonly json: boolean;
}

/** Prints on stderr why a command failed, and returns the exit code. */
export async function reportError(
  error: unknown,
  context: CommandContext,
  report: Report,
): Promise<number> {
  const { text, exit } = errorReport(error, context.environment, report);
  const { stderr } = context;
  if (stderr.show === undefined || report.json) await write(stderr, text);
  else {
    const lines = text.trimEnd().split('\n');
    await stderr.show(lines.map((line) => plain(line, line.startsWith('hint: ') ? 'dim' : 'bad')));
  }
  return exit;
}

/** The lines that say why a command failed, and its exit code. */
export function errorReport(
  error: unknown,
  { debug }: Environment,
  { kind, json }: Report,
): { readonly text: string; readonly exit: number } {
  const { code, exit, message, hint, request_id } = describe(error, kind);
  const stack = debug !== undefined && error instanceof Error ? `${error.stack}\n` : '';
  const hintLine = hint === undefined ? '' : `hint: ${escapeLine(hint)}\n`;
  const lines = json
    ? `${jsonText({ error: { code, exit, message, hint, request_id } })}\n`
    : `mokv: ${escapeLine(message)}\n${hintLine}`;
  return { text: stack + lines, exit };
}

interface Description {
  readonly code: string;
  readonly exit: number;
  readonly message: string;
  readonly hint: string | undefined;
  /** The id of a write whose outcome is unknown. */
  readonly request_id?: string;
}

function describe(error: unknown, kind: CommandKind): Description {
  if (error instanceof MokvError) {
    const { code, message, hint } = error;
    return { code, exit: exitCodeOf(code, kind), message, hint, ...requestFields(error) };
  }
  return {
    code: 'INTERNAL',
    exit: exitCodeOfBug(kind),
    message: `internal error: ${messageOf(error)}`,
    hint: 'this is a bug of mokv; run it again with MOKV_DEBUG=1 to see where',
  };
}

/**
 * Adds the id of a write with an unknown outcome. `mokv outcome` can look it up, because the cluster remembers it for
 * a while.
 */
function requestFields({
  metadata: { request_client: client, request_sequence: sequence },
}: MokvError): { readonly request_id: string; readonly hint: string } | undefined {
  if (client === undefined || sequence === undefined) return undefined;
  const id = `${client}/${sequence}`;
  return { request_id: id, hint: `'mokv outcome ${id}' tells what became of it` };
}
