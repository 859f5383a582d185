import { getCACertificates } from 'node:tls';

/**
 * The packages and `bin/mokv` pass these flags, because Node.js otherwise parses its bundled root certificates at every
 * start, although few calls use them. The underscores tell the first from a user's flag, which does mean OpenSSL's CAs.
 * Without the second, Node.js would refuse to start under NODE_USE_SYSTEM_CA.
 */
export const lazyRootsFlags = ['--use_openssl_ca', '--no-use-system-ca'] as const;

/** Returns the CAs that Node.js would trust without `lazyRootsFlags`, or undefined if its default applies. */
export function defaultAuthorities(): string[] | undefined {
  if (!process.execArgv.includes(lazyRootsFlags[0])) return undefined;
  // biome-ignore lint/style/noProcessEnv: this is a runtime option, not a mokv setting
  const system = process.env.NODE_USE_SYSTEM_CA === '1' ? getCACertificates('system') : [];
  return [...getCACertificates('bundled'), ...system, ...getCACertificates('extra')];
}
