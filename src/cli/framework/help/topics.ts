/** Topics for `mokv help TOPIC`. Their text is in help/topic-text.ts, which is loaded on demand. */
export const topics = {
  connection: 'the flags that select a cluster and credentials',
  http: 'read and write keys with curl',
  'exit-codes': 'what each exit code means',
  environment: 'environment variables and their precedence',
  contexts: 'the file that stores saved clusters and credentials',
  output: 'output formats, JSON and colors',
  consistency: 'read consistency and write guarantees',
  acl: 'access control rules',
  'other-tools': 'equivalents for redis-cli, etcdctl, consul and kubectl',
} as const;

export type TopicName = keyof typeof topics;

export function findTopic(word: string | undefined): TopicName | undefined {
  return topicNames().find((name) => name === word);
}

export function topicNames(): TopicName[] {
  return Object.keys(topics) as TopicName[];
}
