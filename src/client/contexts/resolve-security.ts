import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { MokvError } from '../../shared/errors.ts';
import { type ConnectionEnvironment, publicAuthorities } from './connection-environment.ts';

/** Where a setting came from, e.g. `flag --cert`, `env MOKV_CERT`, `context prod` or `default`. */
export interface Sourced<Value> {
  readonly value: Value;
  readonly source: string;
  /** Stands in for a file, and `value` is then only a name. As a function it shows in no JSON and no log. */
  readonly content?: () => Buffer;
}

interface Trust {
  readonly cacert: Sourced<string>;
  readonly serverName: Sourced<string | undefined>;
}

export type ResolvedSecurity =
  | (Trust & {
      readonly type: 'tls';
      readonly cert: Sourced<string>;
      readonly key: Sourced<string>;
    })
  | (Trust & { readonly type: 'token'; readonly token: Sourced<string> })
  | { readonly type: 'insecure'; readonly source: string };

const identitySettings = ['tokenFile', 'cacert', 'cert', 'key', 'serverName'] as const;

export type Setting = 'endpoints' | (typeof identitySettings)[number];

export type Given = Partial<Record<Setting, Sourced<string> | undefined>>;

/** What one source says, such as the flags or a context. Earlier layers take precedence. */
export interface Layer {
  readonly insecure: Sourced<boolean> | undefined;
  readonly given: Given;
}

export function firstGiven(
  layers: readonly Layer[],
  setting: Setting,
): Sourced<string> | undefined {
  return layers.map(({ given }) => given[setting]).find((given) => given !== undefined);
}

/** What says in this layer who the caller is. */
export function credentialOf({ given }: Layer): Sourced<string> | undefined {
  return given.tokenFile ?? given.cert ?? given.key;
}

/**
 * The first layer with a credential decides between a token and a certificate. No certificate goes with a token,
 * because a node that takes no tokens would let the caller in as the user of that certificate.
 */
export function resolveSecurity(
  { home }: ConnectionEnvironment,
  layers: readonly Layer[],
): ResolvedSecurity {
  const source = insecureBy(layers);
  if (source !== undefined) return { type: 'insecure', source };
  const serverName = firstGiven(layers, 'serverName') ?? { value: undefined, source: 'default' };
  const { tokenFile: token, cert, key } = layers.find(credentialOf)?.given ?? {};
  if (token !== undefined) {
    refuseTwoUsers(token.source, (cert ?? key)?.source);
    const own = home && inHome(home, 'ca.pem', 'cacert');
    const value = own && existsSync(own) ? own : publicAuthorities;
    const cacert = firstGiven(layers, 'cacert') ?? { value, source: 'default' };
    return { type: 'token', cacert, token, serverName };
  }
  const file = (setting: 'cacert' | 'cert' | 'key', name: string): Sourced<string> =>
    firstGiven(layers, setting) ?? { value: inHome(home, name, setting), source: 'default' };
  return {
    type: 'tls',
    cacert: file('cacert', 'ca.pem'),
    cert: file('cert', 'root-client.pem'),
    key: file('key', 'root-client-key.pem'),
    serverName,
  };
}

/** Throws USAGE if both sources are there. To choose one could be to act as somebody who was not meant. */
export function refuseTwoUsers(first: string | undefined, second: string | undefined): void {
  if (first === undefined || second === undefined) return;
  const [, variable] = /^env (.*)/.exec(second) ?? [];
  const unset = variable === 'MOKV_CERT' ? 'MOKV_CERT MOKV_KEY' : variable;
  throw new MokvError('USAGE', `${first} and ${second} both say who you are`, {
    hint: `give the one or the other${unset ? `, for example after: unset ${unset}` : ''}`,
  });
}

/**
 * The source that turns TLS off; undefined when TLS is on. The first layer that says anything about it decides: a flag
 * with a certificate overrides an `insecure` of the environment, and the other way round. USAGE when one layer has
 * both.
 */
function insecureBy(layers: readonly Layer[]): string | undefined {
  for (const { insecure, given } of layers) {
    const identity = identitySettings.map((name) => given[name]).find((one) => one !== undefined);
    if (insecure?.value && identity !== undefined) {
      throw new MokvError(
        'USAGE',
        `${insecure.source} and ${identity.source} contradict each other`,
        {
          hint: `without TLS there are no ${given.tokenFile ? 'tokens' : 'certificates'}: give the one or the other`,
        },
      );
    }
    if (insecure !== undefined) return insecure.value ? insecure.source : undefined;
    if (identity !== undefined) return undefined;
  }
  return undefined;
}

function inHome(home: string | undefined, name: string, flag: string): string {
  if (home !== undefined) return join(home, '.mokv', name);
  throw new MokvError('CONFIG', `there is no home directory to look for ${name} in`, {
    hint: `name the file with --${flag}`,
  });
}
