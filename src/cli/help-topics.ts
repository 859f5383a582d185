/** The topics of `mokv help TOPIC`. Their pages are in help/topic-text.ts, which few runs load. */
export const topics = {
  connection: 'the flags that select a cluster and credentials',
  http: 'read and write keys with curl',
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
