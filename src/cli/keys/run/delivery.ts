import { isDeepStrictEqual } from 'node:util';
import { MokvError } from '../../../shared/errors.ts';
import { keepNamesHint } from '../../../shared/keys/variable-names.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import type { Run } from '../../command-context.ts';
import { childEnvironment } from '../../environment.ts';
import { write } from '../../output/output.ts';
import type { Launcher } from '../../programs/launcher.ts';
import { KeyDirectory } from './files/key-directory.ts';
import { renderFiles, replaceFiles, type TemplateFile } from './files/output-files.ts';
import { PendingReload } from './files/pending-reload.ts';
import { type RunOptions, setsVariables } from './run-options.ts';
import { runShellCommand } from './shell-command.ts';
import { StatusReporter } from './status-reporter.ts';
import { buildVariables, type Variables } from './variables.ts';
import type { Entry } from './watched-keys.ts';

/** Which outputs changed since the keys were last rendered. */
export interface DeliveryChanges {
  variables: boolean;
  files: boolean;
}

interface DeliverOptions {
  readonly signal: AbortSignal;
  /** Skips --validate for keys that have already passed it. */
  readonly isValidated?: boolean;
  /** Called after --validate if anything is about to change. If it throws, nothing is changed. */
  readonly beforeChange?: () => Promise<void>;
}

/** Renders keys to environment variables and files. Either all requested outputs are updated or none are. */
export class Delivery {
  variables: Variables = {};
  /** Number of `deliver` calls that changed the environment variables or files. */
  changeCount = 0;
  readonly pendingReload: PendingReload | undefined;
  readonly #run: Run<RunOptions>;
  readonly #launcher: Launcher;
  readonly #templates: readonly TemplateFile[];
  readonly #shadowedNotes: StatusReporter;
  readonly #renamedNotes: StatusReporter;
  #entries: readonly Entry[] = [];

  constructor(run: Run<RunOptions>, launcher: Launcher, templates: readonly TemplateFile[]) {
    this.#run = run;
    this.#launcher = launcher;
    this.#templates = templates;
    this.#shadowedNotes = new StatusReporter(run);
    this.#renamedNotes = new StatusReporter(run);
    this.pendingReload = PendingReload.of(
      run.options,
      templates.find(({ target }) => target)?.target,
    );
  }

  /** Dry run of `deliver`. Throws if the keys can't be rendered. */
  async wouldChange(entries: readonly Entry[]): Promise<boolean> {
    const { changed } = await this.#prepare(entries);
    const isDirectoryOutdated =
      this.#run.options.dir !== undefined && !haveSameContent(entries, this.#entries);
    return changed.variables || changed.files || isDirectoryOutdated;
  }

  async deliver(entries: readonly Entry[], options: DeliverOptions): Promise<DeliveryChanges> {
    const { dir, mode, validate } = this.#run.options;
    const { variables, files, changed } = await this.#prepare(entries);
    const printed = await Promise.all(
      this.#templates.map(({ render, target }) => (target ? '' : render(entries))),
    );
    const replace = async (...folder: readonly string[]): Promise<void> => {
      if (!changed.files && !changed.variables) return;
      const commit = async (): Promise<void> => {
        await options.beforeChange?.();
        if (changed.files) this.pendingReload?.set();
      };
      const command = options.isValidated ? undefined : validate;
      if (command === undefined) return commit().then(() => replaceFiles(files));
      return replaceFiles(files, async (paths) => {
        await this.#validate(command, variables, [...paths, ...folder], options.signal);
        await commit();
      });
    };
    if (dir === undefined) await replace();
    else {
      await new KeyDirectory(dir, mode).update(entries, (folder, isChanged) => {
        changed.files ||= isChanged;
        return replace(folder);
      });
    }
    await write(this.#run.stdout, printed.join(''));
    this.variables = variables;
    this.#entries = entries;
    if (changed.files || changed.variables) this.changeCount += 1;
    return changed;
  }

  async #prepare(entries: readonly Entry[]) {
    const { options } = this.#run;
    if (entries.length === 0 && !options.allowEmpty) {
      const prefixes = (options.prefix ?? []).map(quoted).join(' or ');
      throw new MokvError('NOT_FOUND', `no keys found under ${prefixes}`, {
        hint: 'if this is expected, add --allow-empty',
      });
    }
    const variables = setsVariables(options) ? this.#resolveVariables(entries) : {};
    const files = await renderFiles(this.#templates, entries, options.mode);
    const changed: DeliveryChanges = {
      variables: !isDeepStrictEqual(variables, this.variables),
      files: files.some(({ isChanged }) => isChanged),
    };
    return { variables, files, changed };
  }

  async #validate(
    command: string,
    variables: Variables,
    parameters: readonly string[],
    signal: AbortSignal,
  ): Promise<void> {
    const { stderr } = this.#run;
    await runShellCommand(this.#launcher, {
      flag: '--validate',
      command,
      variables,
      parameters,
      output: { stdout: stderr, stderr },
      signal,
      isProbe: true,
    });
  }

  #resolveVariables(entries: readonly Entry[]): Variables {
    const found = buildVariables(entries, this.#run.options, childEnvironment({}));
    const { variables, shadowed, renamed } = found;
    if (shadowed.length > 0)
      this.#shadowedNotes.report(
        `inherited environment variables take precedence over keys: ${shadowed.join(', ')}`,
      );
    if (renamed !== undefined) this.#renamedNotes.report(renamed, keepNamesHint);
    return variables;
  }
}

function haveSameContent(entries: readonly Entry[], others: readonly Entry[]): boolean {
  const isSame = ({ name, value }: Entry, index: number): boolean =>
    name === others[index]?.name && value.equals(others[index].value);
  return entries.length === others.length && entries.every(isSame);
}
