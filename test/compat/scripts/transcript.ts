import { dirname } from 'node:path';
import { shellWord } from '../../../src/shared/text/shell-word.ts';
import type { Step, Write } from './step.ts';

/** Returns shell commands that repeat the step. */
export function formatStep({ args, stdin, files = {}, isOnScratchNode }: Step): string {
  const paths = Object.keys(files).map(dirname);
  const folders = [...new Set(paths)].filter((folder) => folder !== '.').map(shellWord);
  const command = `mokv ${args.map(shellWord).join(' ')}`;
  return [
    ...(isOnScratchNode ? ['# On a second new node, without --backup-dir:'] : []),
    ...(paths.length > 0 ? ['cd "$(mktemp -d)"'] : []),
    ...(folders.length > 0 ? [`mkdir -p ${folders.join(' ')}`] : []),
    ...Object.entries(files).map(
      ([path, text]) => `printf %s ${shellWord(text)} > ${shellWord(path)}`,
    ),
    stdin === undefined ? command : `printf %s ${shellWord(stdin)} | ${command}`,
  ].join('\n');
}

export function formatWrites(writes: readonly Write[]): string {
  return formatStep({ args: ['txn', '-q'], stdin: `then: ${JSON.stringify(writes)}` });
}
