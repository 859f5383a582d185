import type { CommandContext } from '../command-context.ts';
import { shownCommands } from '../command-context.ts';

/** The help of `mokv` itself. */
export function globalHelp(context: CommandContext): string {
  const entries = shownCommands(context);
  const width = Math.max(...entries.map((entry) => entry.name.length));
  const groups = Map.groupBy(entries, (entry) => entry.group);
  const commands = [...groups].map(([group, entries]) => {
    const lines = entries.map(({ name, summary }) => `  ${name.padEnd(width)}  ${summary}`);
    return `${group}:\n${lines.join('\n')}\n`;
  });
  return `Usage: mokv <command> [options]

A replicated key-value store: the node, and its command line.

Examples:
  mokv set greeting hello
  mokv get greeting
  mokv list --values

${commands.join('\n')}
Every command explains itself and its flags: mokv <command> --help
More: mokv help TOPIC
  ${Object.keys(topics).join(', ')}
`;
}

export const topics = {
  'exit-codes': 'what each exit code means',
  environment: 'the variables that mokv reads, and who wins',
  contexts: 'the file that keeps clusters under names',
  output: 'formats, JSON and colours',
  consistency: 'what a read may miss, and when a write is done',
  acl: 'who may do what',
  'other-tools': 'for those who know redis-cli, etcdctl, consul or kubectl',
} as const;

export type TopicName = keyof typeof topics;

export function topicNamed(word: string | undefined): TopicName | undefined {
  return topicNames().find((name) => name === word);
}

export function topicNames(): TopicName[] {
  return Object.keys(topics) as TopicName[];
}
