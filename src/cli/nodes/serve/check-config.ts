import { dirname } from 'node:path';
import { effectiveConfig, renderEffective } from '../../../node/config/effective-config.ts';
import type { LoadedConfig } from '../../../node/config/load-config.ts';
import { memoryWarnings } from '../../../node/config/warnings.ts';
import type { Logger } from '../../../node/runtime/logger.ts';
import { checkStart } from '../../../node/start/prepare-start.ts';
import { escapeLine } from '../../../terminal/escape-control.ts';
import type { LocalRun } from '../../command-context.ts';
import { isJson, write, writeLines } from '../../output/output.ts';

/** Implements `mokv serve --check-config`. Prints the values first, because they often explain a validation error. */
export async function checkConfig(run: LocalRun, loaded: LoadedConfig): Promise<void> {
  const { stdout, stderr } = run;
  const { output, quiet } = run.options;
  if (isJson(output)) await write(stdout, `${JSON.stringify(effectiveConfig(loaded))}\n`);
  else if (!quiet) await write(stdout, `${renderEffective(loaded)}\n`);
  const ignore = (): void => undefined;
  const log: Logger = {
    isLevelEnabled: () => false,
    debug: ignore,
    info: ignore,
    error: ignore,
    warn: (facts, message) => {
      const text = 'warning' in facts ? facts.warning : `${message} ${JSON.stringify(facts)}`;
      stderr.write(`${escapeLine(`warning: ${text}`)}\n`);
    },
  };
  for (const warning of memoryWarnings(loaded.config)) log.warn({ warning }, 'memory');
  const [missing] = await checkStart(loaded, log);
  if (quiet || !stderr.isTTY) return;
  const creationNote =
    missing === undefined ? '' : `, and will create its files in ${dirname(missing)}`;
  await writeLines(stderr, [`OK: the node can start${creationNote}`]);
}
