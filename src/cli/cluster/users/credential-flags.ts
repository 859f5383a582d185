import { InvalidArgumentError } from 'commander';
import { parseHostPort, splitEndpoints } from '../../../shared/net/host-port.ts';
import { flag, type OptionsOf, parseTtl } from '../../arguments/flags.ts';

const fileFlags = [
  flag('--out <file>', 'write endpoints, CA and credential to this new access file; - is stdout'),
  flag('--address <list>', 'endpoints for that file, such as a proxy', (text) => {
    const addresses = splitEndpoints(text);
    if (addresses.every(parseHostPort)) return addresses;
    throw new InvalidArgumentError('It must be host:port, or several with commas between them.');
  }),
  flag('--public-ca', 'that proxy has a certificate of a public CA'),
];

/** The value is in milliseconds; 0 means never. */
function ttlFlag(byDefault: string) {
  return flag(
    '--ttl <duration>',
    `how long it is valid, or never (by default ${byDefault})`,
    (text) => (text === 'never' ? 0 : parseTtl(text)),
  );
}

export const issueFlags = [
  ...fileFlags,
  flag('--credential <kind>', 'by default a certificate, if the key of the CA is here').choices([
    'certificate',
    'token',
  ]),
  ttlFlag('365d for a certificate, 30d for a token'),
  flag('--dir <dir>', 'where the key of the CA is (by default beside --cacert)'),
];

export const tokenFlags = [
  ttlFlag('30d'),
  flag('-m, --note <text>', 'what it is for'),
  ...fileFlags,
];

export type FileOptions = Partial<OptionsOf<typeof issueFlags | typeof tokenFlags>>;
