import { isDeepStrictEqual } from 'node:util';
import { MokvError } from '../../shared/errors.ts';
import { replaceOutputs } from '../../shared/files/outputs/replace-outputs.ts';
import { keepNamesHint } from '../../shared/keys/variable-names.ts';
import { sh } from '../../shared/text/hint.ts';
import { quoted } from '../../shared/text/quoted.ts';
import { type Entry, rejectOverridden, valuesOf } from '../keys/key-entries.ts';
import type { Launcher } from '../process/launcher.ts';
import { runHook } from '../process/run-hook.ts';
import { StatusReporter } from '../status-reporter.ts';
import type { SupervisorContext } from '../supervisor-context.ts';
import { DirectoryClaim } from './directory-claim.ts';
import {
  buildVariables,
  markOverridden,
  type VariableOptions,
  type Variables,
} from './environment-variables.ts';
import { KeyDirectory } from './key-directory.ts';
import { renderFiles } from './output-files.ts';
import { PendingReload } from './pending-reload.ts';

/** Which outputs changed since the keys were last rendered. */
export interface DeliveryChanges {
  variables: boolean;
  files: boolean;
}

interface DeliverOptions {
  readonly signal: AbortSignal;
  /** Skips validation for keys that have already passed it. */
  readonly isValidated?: boolean;
  /** Called after validation if anything is about to change. If it throws, nothing is changed. */
  readonly beforeChange?: () => Promise<void>;
}

/** Renders keys to environment variables and files. Either all requested outputs are updated or none are. */
export class Delivery {
  variables: Variables = {};
  /** Number of `deliver` calls that changed the environment variables or files. */
  changeCount = 0;
  readonly pendingReload: PendingReload | undefined;
  readonly directory: KeyDirectory | undefined;
  readonly #context: SupervisorContext;
  readonly #launcher: Launcher;
  readonly #renamedNotes: StatusReporter;
  #shadowed: readonly string[] = [];
  #values: readonly Entry[] = [];

  constructor(context: SupervisorContext, launcher: Launcher) {
    this.#context = context;
    this.#launcher = launcher;
    this.#renamedNotes = new StatusReporter(context.reporter);
    const { dir, mode } = context.options;
    if (dir !== undefined)
      this.directory = new KeyDirectory(dir, new DirectoryClaim(context), mode);
    this.pendingReload = PendingReload.of(context.options);
  }

  /** Dry run of `deliver`. Throws if the keys can't be rendered. */
  async wouldChange(entries: readonly Entry[]): Promise<boolean> {
    const { changed } = await this.#prepare(entries);
    const isDirectoryOutdated =
      this.directory !== undefined && !haveSameContent(valuesOf(entries), this.#values);
    return changed.variables || changed.files || isDirectoryOutdated;
  }

  async deliver(entries: readonly Entry[], options: DeliverOptions): Promise<DeliveryChanges> {
    const { templates, validate } = this.#context.options;
    const { variables, files, changed, marked } = await this.#prepare(entries);
    const values = valuesOf(entries);
    const printed = await Promise.all(
      templates.flatMap(({ render, target }) => (target ? [] : render(marked))),
    );
    const replace = async (...folder: readonly string[]): Promise<void> => {
      if (!changed.files && !changed.variables) return;
      const commit = async (): Promise<void> => {
        await options.beforeChange?.();
        if (changed.files) this.pendingReload?.set();
      };
      if (validate === undefined || options.isValidated)
        return commit().then(() => replaceOutputs(files));
      return replaceOutputs(files, async (paths) => {
        await runHook(this.#launcher, validate, {
          variables,
          parameters: [...paths, ...folder],
          output: this.#context.reporter.validateOutput,
          signal: options.signal,
        });
        await commit();
      });
    };
    if (this.directory === undefined) await replace();
    else {
      await this.directory.update(values, (folder, isChanged) => {
        changed.files ||= isChanged;
        return replace(folder);
      });
    }
    await this.#context.reporter.print(Buffer.concat(printed));
    this.variables = variables;
    this.#values = values;
    if (changed.files || changed.variables) this.changeCount += 1;
    return changed;
  }

  async #prepare(entries: readonly Entry[]) {
    const { options } = this.#context;
    if (entries.length === 0 && !options.allowEmpty) {
      const prefixes = options.prefixes.map(quoted).join(' or ');
      throw new MokvError('NOT_FOUND', `no keys found under ${prefixes}`, {
        hint: 'if this is expected, add --allow-empty',
      });
    }
    const variables = options.variables ? this.#resolveVariables(entries, options.variables) : {};
    const marked = markOverridden(entries, options.prefixes, options.variables);
    if (this.directory && options.variables) marked.forEach(rejectOverridden);
    const files = await renderFiles(options.templates, marked, options.mode);
    const changed: DeliveryChanges = {
      variables: !isDeepStrictEqual(variables, this.variables),
      files: files.some(({ isChanged }) => isChanged),
    };
    return { variables, files, changed, marked };
  }

  #resolveVariables(entries: readonly Entry[], options: VariableOptions): Variables {
    const {
      reporter,
      options: { prefixes },
    } = this.#context;
    const { variables, shadowed, renamed } = buildVariables(entries, prefixes, options);
    if (shadowed.length > 0 && !isDeepStrictEqual(shadowed, this.#shadowed)) {
      reporter.warn({
        check: 'shadowed-variable',
        message: `inherited environment variables take precedence over keys: ${shadowed.join(', ')}`,
        hint: `unset them, or add ${shadowed.map((name) => String(sh`--skip-var=${name}`)).join(' ')}`,
      });
    }
    this.#shadowed = shadowed;
    if (renamed !== undefined) this.#renamedNotes.report(renamed, keepNamesHint);
    return variables;
  }
}

function haveSameContent(entries: readonly Entry[], others: readonly Entry[]): boolean {
  const isSame = ({ name, value }: Entry, index: number): boolean =>
    name === others[index]?.name && value.equals(others[index].value);
  return entries.length === others.length && entries.every(isSame);
}
