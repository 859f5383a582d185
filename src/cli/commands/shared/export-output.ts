import { race } from '../../../shared/async/abort.ts';
import { MokvError } from '../../../shared/errors.ts';
import { failedExportRecord } from '../../../trees/formats/json-records.ts';
import type { CommandContext, OutputStream } from '../../framework/command-context.ts';
import { BufferedOutput, write } from '../../framework/output/output.ts';

/** Linux's PIPE_BUF: a pipe takes a write of this size completely or not at all. */
const atomicBytes = 4096;

/**
 * Prints the JSON lines that `produce` adds, and a last record that `apply` and `import` reject if it fails. The output
 * stops in the middle of a line until then, so it is also rejected if the process is killed or its reader is blocked.
 */
export async function printExportLines(
  { stdout, signal }: CommandContext,
  produce: (add: (line: string) => Promise<void>) => Promise<void>,
): Promise<void> {
  let rest = Buffer.alloc(0);
  let isBlocked = false;
  const writePieces = async (_: OutputStream, lines: string | Uint8Array): Promise<void> => {
    rest = Buffer.concat([rest, Buffer.from(lines)]);
    while (rest.length > atomicBytes && !isBlocked) {
      const endsRecord = rest.subarray(atomicBytes - 1, atomicBytes + 1).includes('\n');
      const piece = rest.subarray(0, endsRecord ? atomicBytes - '}\n'.length : atomicBytes);
      rest = rest.subarray(piece.length);
      await race(writeAlone(stdout, piece), stdout.abandoned);
      isBlocked = stdout.abandoned?.aborted === true && stdout.writableLength > 0;
    }
  };
  const output = new BufferedOutput(stdout, stdout.isTTY ? write : writePieces);
  try {
    await produce((line) =>
      signal.aborted ? Promise.reject(interruptedError()) : output.add(line),
    );
  } catch (error) {
    if (!stdout.isTTY) await output.add(`${failedExportRecord}\n`);
    throw error;
  } finally {
    await output.flush();
    if (!isBlocked) await write(stdout, rest);
  }
  if (isBlocked) throw interruptedError();
}

/**
 * Prints a YAML or .env document, or else a line that is valid in no format, even in a shell. Most beginnings of a
 * document are valid too, so only a second signal stops the wait for a slow reader.
 */
export async function printExportDocument(
  { stdout }: CommandContext,
  produce: () => Promise<string | Uint8Array>,
): Promise<void> {
  const print = stdout.isTTY ? write : writeAlone;
  const document = await produce().catch(async (error: unknown) => {
    if (!stdout.isTTY) await print(stdout, `${failedExportRecord} (no output)\n`);
    throw error;
  });
  await print(stdout, document);
}

function interruptedError(): MokvError {
  return new MokvError('CANCELLED', 'interrupted');
}

/** Waits until the chunk has left the stream, which would otherwise join it with the next one. */
function writeAlone(stream: OutputStream, chunk: string | Uint8Array): Promise<void> {
  return new Promise((resolve) => stream.write(chunk, () => resolve()));
}
