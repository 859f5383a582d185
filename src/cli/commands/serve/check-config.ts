import { dirname } from 'node:path';
import { effectiveConfig, renderEffective } from '../../../node/config/effective-config.ts';
import type { LoadedConfig } from '../../../node/config/load-config.ts';
import { memoryWarnings } from '../../../node/config/warnings.ts';
import type { Logger } from '../../../node/runtime/logger.ts';
import { checkStart } from '../../../node/start/prepare-start.ts';
import { jsonText } from '../../../shared/text/quoted.ts';
import { escapeLine } from '../../../terminal/escape-control.ts';
import type { LocalRun } from '../../framework/command-context.ts';
import { isJson, write, writeLines } from '../../framework/output/output.ts';

/** Implements `mokv serve --check-config`. Prints the values first, because they often explain a validation error. */
export async function checkConfig(run: LocalRun, loaded: LoadedConfig): Promise<void> {
  const { stderr } = run;
  const { quiet } = run.options;
  await printConfig(run, loaded);
  const log = createWarningPrinter(run);
  for (const warning of memoryWarnings(loaded.config)) log.warn({ warning }, 'memory');
  const {
    missing: [missing],
    due,
  } = await checkStart(loaded, log);
  if (!quiet && due.length > 0)
    await writeLines(stderr, [`would renew at startup: ${due.join(', ')}`]);
  if (quiet || !stderr.isTTY) return;
  const creationNote =
    missing === undefined ? '' : `, and will create its files in ${dirname(missing)}`;
  await writeLines(stderr, [`OK: the node can start${creationNote}`]);
}

export async function printConfig(
  { stdout, options }: LocalRun,
  loaded: LoadedConfig,
): Promise<void> {
  const { output, quiet } = options;
  if (isJson(output)) await write(stdout, `${jsonText(effectiveConfig(loaded))}\n`);
  else if (!quiet) await write(stdout, `${renderEffective(loaded)}\n`);
}

/** Returns a logger that prints the startup checks' warnings and discards everything else. */
export function createWarningPrinter({ stderr }: Pick<LocalRun, 'stderr'>): Logger {
  const printed = new Set<unknown>();
  const ignore = (): void => undefined;
  return {
    isLevelEnabled: () => false,
    debug: ignore,
    info: ignore,
    error: ignore,
    warn: (facts, message) => {
      const text = 'warning' in facts ? facts.warning : `${message} ${JSON.stringify(facts)}`;
      if (printed.has(text)) return;
      printed.add(text);
      stderr.write(`${escapeLine(`warning: ${text}`)}\n`);
    },
  };
}
