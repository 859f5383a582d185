/** The users, guards and configuration history that `mokv dev --sample` creates. */

/** The key prefixes that each user may read and write. */
export const sampleUsers = {
  deploy: { read: ['config/', 'locks/'], write: ['config/', 'locks/'] },
  oncall: { read: ['config/', 'flags/'], write: ['config/prod/', 'flags/'] },
  gateway: { read: ['config/prod/api/', 'flags/', 'services/'], write: ['services/gateway/'] },
  checkout: { read: ['config/prod/', 'flags/', 'services/'], write: ['services/checkout/'] },
  billing: { read: ['config/prod/db/', 'locks/', 'rates/'], write: ['locks/', 'rates/'] },
} as const;

export type SampleUser = keyof typeof sampleUsers;

/** One guard of each kind. */
export const sampleGuards = {
  'config/': { quotaBytes: 64 * 1024 },
  'config/*/db/pool-size': { schema: { type: 'integer', minimum: 1, maximum: 100 } },
  'config/*/db/url': { secret: true },
} as const;

const json = (value: object): string => JSON.stringify(value);

const deployYaml = (version: string, replicas: number): string => `image: shop/api:${version}
replicas: ${replicas}
resources:
  cpu: 500m
  memory: 512Mi
healthcheck:
  path: /healthz
  interval: 10s
`;

/** Oldest first. Each entry is one transaction: its author, its note and the values that it sets. */
export const sampleHistory: readonly (readonly [SampleUser, string, Record<string, string>])[] = [
  ['deploy', 'release 2.3.0', release('prod', '2.3.0')],
  ['deploy', 'release 2.4.0', release('staging', '2.4.0')],
  ['oncall', 'start the rollout', { 'flags/one-click-pay': json({ enabled: true, percent: 5 }) }],
  ['oncall', 'prepare for the sale', { 'config/prod/api/deploy.yaml': deployYaml('2.3.0', 6) }],
  ['oncall', 'connections ran out', { 'config/prod/db/pool-size': '25' }],
  ['deploy', 'release 2.4.0', release('prod', '2.4.0')],
  ['oncall', 'no errors at 5%', { 'flags/one-click-pay': json({ enabled: true, percent: 25 }) }],
];

/** The seven keys of an environment, all of which differ between the two versions. */
function release(stage: string, version: '2.3.0' | '2.4.0'): Record<string, string> {
  const isNew = version === '2.4.0';
  const limits = { requestsPerSecond: isNew ? 800 : 500, burst: 100, timeoutMs: 3000 };
  const methods = isNew ? ['card', 'invoice', 'wallet'] : ['card', 'invoice'];
  return {
    [`config/${stage}/api/deploy.yaml`]: deployYaml(version, isNew ? 4 : 3),
    [`config/${stage}/api/limits.json`]: json(limits),
    [`config/${stage}/api/log-level`]: isNew ? 'info' : 'debug',
    [`config/${stage}/checkout/image`]: `shop/checkout:${version}`,
    [`config/${stage}/checkout/payments.json`]: json({ currency: 'EUR', methods, retries: 3 }),
    [`config/${stage}/db/pool-size`]: isNew ? '30' : '20',
    [`config/${stage}/db/url`]: `postgres://${isNew ? 'pgbouncer' : 'db'}.${stage}.internal/shop`,
  };
}
