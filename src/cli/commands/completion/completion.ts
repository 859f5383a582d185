import { argument } from '../../framework/arguments/flags.ts';
import { type CommandContext, defineCommand } from '../../framework/command-context.ts';
import { completeWords } from '../../framework/completion/complete-words.ts';
import { write } from '../../framework/output/output.ts';
import { completionScripts, cutOffNote } from './completion-scripts.ts';

export const command = defineCommand({
  sentence: 'Print a shell completion script for commands, flags, nodes, contexts and keys.',
  examples: [
    'source <(mokv completion bash)         # in ~/.bashrc',
    'source <(mokv completion zsh)          # in ~/.zshrc, after compinit',
    'mokv completion fish > ~/.config/fish/completions/mokv.fish',
  ],
  exitCodes: [0, 2],
  arguments: [
    argument('<shell>', 'shell to generate the script for').choices(Object.keys(completionScripts)),
  ],
  formats: [],
  connection: 'none',
  action: (context: CommandContext, shell: Shell) =>
    write(context.stdout, completionScripts[shell]),
});

/**
 * `mokv __complete -- WORDS...`, called by the completion scripts. Prints a directive for the script on the first line,
 * followed by the candidates.
 */
export const completeCommand = defineCommand({
  sentence: 'Complete the last word of a command line.',
  examples: ['mokv __complete -- get cf'],
  exitCodes: [0],
  arguments: [argument('[words...]', 'the words after mokv')],
  formats: [],
  connection: 'none',
  action: async (context: CommandContext, words: string[]) => {
    const { candidates, next, cutOffPrefix } = await completeWords(context, words);
    // Shells insert what all candidates share, so one more candidate stands for the names that were left out.
    const rest =
      cutOffPrefix === undefined ? [] : [{ word: cutOffPrefix, description: cutOffNote }];
    const lines = [...candidates, ...rest].map(({ word, description }) =>
      description === '' ? word : `${word}\t${description}`,
    );
    await write(context.stdout, [`:${next}`, ...lines].map((line) => `${line}\n`).join(''));
  },
});

type Shell = keyof typeof completionScripts;
