import { isDeepStrictEqual } from 'node:util';
import { MokvError } from '../../../shared/errors.ts';
import { quoted } from '../../../shared/quoted.ts';
import type { Run } from '../../command-context.ts';
import { variablesOfChild } from '../../environment.ts';
import { write } from '../../output/output.ts';
import type { Entry } from './followed-keys.ts';
import { KeyDirectory } from './key-directory.ts';
import { Notes } from './notes.ts';
import { fillFiles, replaceFilled } from './output-files.ts';
import { givesVariables, type RunOptions } from './run-options.ts';
import { runShellCommand } from './shell-command.ts';
import type { TemplateFile } from './template-files.ts';
import { type Variables, variablesOf } from './variables.ts';

/** Which of the two differ from before. */
export interface Changed {
  variables: boolean;
  files: boolean;
}

/** Turns keys into variables and files: into all that the flags ask for, or into none. */
export class Delivery {
  variables: Variables = {};
  readonly #run: Run<RunOptions>;
  readonly #templates: readonly TemplateFile[];
  readonly #notes: Notes;

  constructor(run: Run<RunOptions>, templates: readonly TemplateFile[]) {
    this.#run = run;
    this.#templates = templates;
    this.#notes = new Notes(run);
  }

  async deliver(entries: readonly Entry[], signal: AbortSignal): Promise<Changed> {
    const { options, stdout, stderr } = this.#run;
    const { prefix = [], dir, mode, validate } = options;
    if (entries.length === 0 && !options.allowEmpty) {
      throw new MokvError(
        'NOT_FOUND',
        `there are no keys under ${prefix.map(quoted).join(' or ')}`,
        {
          hint: 'if that is right, add --allow-empty',
        },
      );
    }
    const variables = givesVariables(options) ? this.#variablesOf(entries) : {};
    const printed = this.#templates.map(({ fill, target }) => (target ? '' : fill(entries)));
    const files = await fillFiles(this.#templates, entries, mode);
    const changed: Changed = {
      variables: !isDeepStrictEqual(variables, this.variables),
      files: files.some(({ isChanged }) => isChanged),
    };
    const replace = (...folder: readonly string[]): Promise<void> =>
      replaceFilled(files, async (paths) => {
        if (validate === undefined || !(changed.files || changed.variables)) return;
        const parameters = [...paths, ...folder];
        const output = { stdout: stderr, stderr };
        await runShellCommand('--validate', validate, { variables, parameters, output, signal });
      });
    if (dir === undefined) await replace();
    else {
      await new KeyDirectory(dir, mode).update(entries, (folder, isChanged) => {
        changed.files ||= isChanged;
        return replace(folder);
      });
    }
    await write(stdout, printed.join(''));
    this.variables = variables;
    return changed;
  }

  #variablesOf(entries: readonly Entry[]): Variables {
    const { prefix = [] } = this.#run.options;
    const { variables, shadowed } = variablesOf(entries, prefix, variablesOfChild({}));
    if (shadowed.length > 0)
      this.#notes.tell(`inherited variables win over their keys: ${shadowed.join(', ')}`);
    return variables;
  }
}
