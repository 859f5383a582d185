import { setTimeout as delay } from 'node:timers/promises';
import { messageOf } from '../../shared/errors.ts';
import { noticed } from '../state/actions.ts';
import { CommandLine } from './command-line.ts';
import { copyToClipboard, copyValue, saveFrame } from './copy-and-save.ts';
import type { Effect, KeyAction } from './key-action.ts';
import type { ScreenOptions, TerminalControl } from './screen-options.ts';
import type { TypeAhead } from './type-ahead.ts';
import { UserChanges } from './user-changes.ts';

const limits = {
  /** The kernel does not stop a process that nobody could continue; then no SIGCONT arrives. */
  notStoppedMs: 300,
} as const;

interface Parts {
  readonly options: ScreenOptions;
  readonly control: TerminalControl;
  readonly commandLine: CommandLine;
  readonly changes: UserChanges;
  readonly typeAhead: TypeAhead;
}

/** Runs the actions of a key. A failure becomes a notice. */
export function createEffects(
  options: ScreenOptions,
  control: TerminalControl,
  typeAhead: TypeAhead,
): (actions: readonly KeyAction[]) => void {
  const { store } = options;
  const warn = (error: unknown): void => store.dispatch(noticed('warning', messageOf(error)));
  const carryOut = (actions: readonly KeyAction[]): void => {
    for (const action of actions) {
      if (action.type === 'effect') runEffect(parts, action.effect).catch(warn);
      else store.dispatch(action);
      if (action.type === 'promptOpened' || action.type === 'promptEdited')
        commandLine.advise().catch(warn);
    }
  };
  const commandLine = new CommandLine(options, carryOut);
  const parts = {
    options,
    control,
    commandLine,
    typeAhead,
    changes: new UserChanges(options, control, commandLine),
  };
  return carryOut;
}

async function runEffect(
  { options, control, commandLine, changes, typeAhead }: Parts,
  wanted: Effect,
): Promise<void> {
  const notify = (text: string): void => options.store.dispatch(noticed('info', text));
  switch (wanted.type) {
    case 'quit':
      return control.exit();
    case 'suspend':
      return control.lend(stopProcess);
    case 'redraw':
      return control.repaint();
    case 'reconnect':
      options.source.refresh();
      return notify('connecting anew');
    case 'saveFrame':
      return notify(`saved as ${await saveFrame(options)}`);
    case 'copy':
      return notify(await copyToClipboard(options, wanted.text, wanted.what));
    case 'copyValue':
      return notify(await copyValue(options, wanted.key));
    case 'editInEditor':
      return typeAhead.during(changes.editInEditor(wanted.key, wanted.mustBeNew ?? false));
    case 'editInLine':
      return typeAhead.during(changes.editInLine(wanted.key));
    case 'change':
      return typeAhead.during(changes.request(wanted.change));
    case 'runLine':
      return commandLine.run(wanted.line);
    case 'answer':
      return commandLine.answer(wanted.text);
    case 'stopCommand':
      return commandLine.stop();
    case 'complete':
      return commandLine.complete();
    case 'recall':
      return commandLine.recall(wanted.which);
    case 'print':
      return commandLine.print(wanted.title, wanted.lines, 0);
  }
}

/** Stops the job as Ctrl-Z does, and resolves when it continues. */
async function stopProcess(): Promise<void> {
  const { promise, resolve } = Promise.withResolvers<void>();
  process.once('SIGCONT', resolve);
  process.kill(0, 'SIGTSTP');
  await Promise.race([promise, delay(limits.notStoppedMs)]);
  process.off('SIGCONT', resolve);
}
