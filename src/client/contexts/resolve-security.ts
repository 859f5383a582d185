import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { MokvError } from '../../shared/errors.ts';
import { systemCa } from './connection-environment.ts';

/** A setting's value and its source, e.g. `flag --cert`, `env MOKV_CERT`, `context prod` or `default`. */
export interface Sourced<Value> {
  readonly value: Value;
  readonly source: string;
  /**
   * Returns inline contents to use instead of a file, in which case `value` is only a display name. This is a function
   * so that secrets are never serialized to JSON or logs.
   */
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

export type LayerSettings = Partial<Record<Setting, Sourced<string> | undefined>>;

/** The settings from one source, such as flags or a context. Earlier layers take precedence. */
export interface Layer {
  readonly insecure: Sourced<boolean> | undefined;
  readonly given: LayerSettings;
}

export function findSetting(
  layers: readonly Layer[],
  setting: Setting,
): Sourced<string> | undefined {
  return layers.map(({ given }) => given[setting]).find((given) => given !== undefined);
}

export function findTlsSetting(given: LayerSettings): Sourced<string> | undefined {
  return identitySettings.map((name) => given[name]).find((one) => one !== undefined);
}

/** Returns the layer's token, certificate or key setting, if any. */
export function credentialOf({ given }: Layer): Sourced<string> | undefined {
  return given.tokenFile ?? given.cert ?? given.key;
}

/**
 * Resolves the TLS and authentication settings. The highest-precedence layer with a credential determines whether a
 * token or a certificate is used. They are never sent together, because a node without token support would authenticate
 * the caller as the certificate's user.
 */
export function resolveSecurity(
  directory: string | undefined,
  layers: readonly Layer[],
): ResolvedSecurity {
  const source = findInsecureSource(layers);
  if (source !== undefined) return { type: 'insecure', source };
  const serverName = findSetting(layers, 'serverName') ?? { value: undefined, source: 'default' };
  const { tokenFile: token, cert, key } = layers.find(credentialOf)?.given ?? {};
  if (token !== undefined) {
    rejectConflictingCredentials(token.source, (cert ?? key)?.source);
    const own = directory && defaultFilePath(directory, 'ca.pem', 'cacert');
    const value = own && existsSync(own) ? own : systemCa;
    const cacert = findSetting(layers, 'cacert') ?? { value, source: 'default' };
    return { type: 'token', cacert, token, serverName };
  }
  const file = (setting: 'cacert' | 'cert' | 'key', name: string): Sourced<string> =>
    findSetting(layers, setting) ?? {
      value: defaultFilePath(directory, name, setting),
      source: 'default',
    };
  return {
    type: 'tls',
    cacert: file('cacert', 'ca.pem'),
    cert: file('cert', 'root-client.pem'),
    key: file('key', 'root-client-key.pem'),
    serverName,
  };
}

/** Throws USAGE if both credential sources are set, because picking one could authenticate as the wrong user. */
export function rejectConflictingCredentials(
  first: string | undefined,
  second: string | undefined,
): void {
  if (first === undefined || second === undefined) return;
  const [, variable] = /^env (.*)/.exec(second) ?? [];
  const unset = variable === 'MOKV_CERT' ? 'MOKV_CERT MOKV_KEY' : variable;
  throw new MokvError('USAGE', `conflicting credentials: ${first} and ${second}`, {
    hint: `specify only one of them${unset ? `, for example by running: unset ${unset}` : ''}`,
  });
}

/**
 * Returns the source that disables TLS, or undefined if TLS is enabled. The first layer that sets `insecure` or a TLS
 * setting wins, so a certificate flag overrides MOKV_INSECURE and --insecure overrides MOKV_CERT. Throws USAGE if one
 * layer sets both.
 */
function findInsecureSource(layers: readonly Layer[]): string | undefined {
  for (const { insecure, given } of layers) {
    const identity = findTlsSetting(given);
    if (insecure?.value && identity !== undefined) {
      throw new MokvError(
        'USAGE',
        `${insecure.source} and ${identity.source} are mutually exclusive`,
        {
          hint: `${given.tokenFile ? 'tokens' : 'certificates'} require TLS; remove one of the two settings`,
        },
      );
    }
    if (insecure !== undefined) return insecure.value ? insecure.source : undefined;
    if (identity !== undefined) return undefined;
  }
  return undefined;
}

function defaultFilePath(directory: string | undefined, name: string, flag: string): string {
  if (directory !== undefined) return join(directory, name);
  throw new MokvError('CONFIG', `cannot locate ${name}: no home directory`, {
    hint: `specify the file with --${flag}`,
  });
}
