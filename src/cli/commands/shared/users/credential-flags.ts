import { InvalidArgumentError } from 'commander';
import { parseHostPort, splitEndpoints } from '../../../../shared/net/host-port.ts';
import { flag, type OptionsOf, parseTtl } from '../../../framework/arguments/flags.ts';

export function parseAddresses(text: string): string[] {
  const addresses = splitEndpoints(text);
  if (addresses.every(parseHostPort)) return addresses;
  throw new InvalidArgumentError('Expected a comma-separated list of host:port addresses.');
}

const fileFlags = [
  flag(
    '--out <file>',
    'write the endpoints, CA and credential to a new access file (- for stdout)',
  ),
  flag('--address <list>', 'endpoints to put in the access file, such as a proxy', parseAddresses),
  flag('--public-ca', 'the proxy at --address uses a certificate from a public CA'),
];

/** Creates the --ttl flag, which parses to milliseconds. 0 means no expiry. */
function ttlFlag(defaultText: string) {
  return flag(
    '--ttl <duration>',
    `validity period, or "never" (defaults to ${defaultText})`,
    (text) => (text === 'never' ? 0 : parseTtl(text)),
  );
}

export const issueFlags = [
  ...fileFlags,
  flag(
    '--credential <kind>',
    'credential type (defaults to certificate, if you or the cluster have the CA key)',
  ).choices(['certificate', 'token']),
  ttlFlag('365d for a certificate, 30d for a token'),
  flag('--dir <dir>', 'directory containing the CA key (defaults to the directory of --cacert)'),
];

export const tokenFlags = [
  ttlFlag('30d'),
  flag('-m, --note <text>', 'description of the token'),
  ...fileFlags,
];

export type FileOptions = Partial<OptionsOf<typeof issueFlags | typeof tokenFlags>>;
