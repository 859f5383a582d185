import { basename, dirname } from 'node:path';
import { type CredentialInfo, parseTokenInfo } from '../../api/token-header.ts';
import type { TlsSecurity } from '../../client/connection/credentials.ts';
import { importFolder } from '../../client/contexts/context-file.ts';
import type { Sourced } from '../../client/contexts/resolve-security.ts';
import { formatTimeLeft } from '../../client/health/active-certificates.ts';
import { commonNameOf, expiresSoon, validityOf } from '../../shared/net/certificate-validity.ts';
import { sh } from '../../shared/text/hint.ts';
import { formatTime } from '../../shared/text/quantity.ts';
import { unixTimeMs } from '../../shared/time/unix-time.ts';
import { variableNames } from './environment.ts';

interface Warning {
  /** Identifies the credential across clients. */
  readonly id: string;
  readonly message: string;
  readonly hint: string;
}

/** The certificate or token that a client presents: when it expires, and how its holder replaces it. */
export class HeldCredential {
  /** The credentials to connect with. For a token, they also ask the server when it expires. */
  readonly security: TlsSecurity;
  readonly #origin: Sourced<string>;
  #described: { readonly token: string; readonly info: CredentialInfo | undefined } | undefined;

  constructor(security: TlsSecurity, origin: Sourced<string>, onDescribed: () => void) {
    this.#origin = origin;
    const infoListener = (token: string) => {
      if (token === this.#described?.token) return undefined;
      return (header: string): void => {
        this.#described = { token, info: parseTokenInfo(header) };
        onDescribed();
      };
    };
    this.security = security.token ? { ...security, infoListener } : security;
  }

  /** Undefined once the credential has expired, because calls then fail with their own error. */
  warning(): Warning | undefined {
    const [info, now] = [this.#info(), unixTimeMs()];
    if (info === undefined || info.expiryMs <= now || !expiresSoon(info, now)) return undefined;
    const { user, expiryMs } = info;
    const kind = this.security.token ? 'token' : 'certificate';
    return {
      id: `${user} ${expiryMs}`,
      message: `your ${kind} for ${user} expires in ${formatTimeLeft(expiryMs - now)} (${formatTime(expiryMs)})`,
      hint: this.#hint(user),
    };
  }

  hintIfExpired(): string | undefined {
    const info = this.#info();
    return info && info.expiryMs <= unixTimeMs() ? this.#hint(info.user) : undefined;
  }

  #info(): CredentialInfo | undefined {
    const { security } = this;
    if (security.token)
      return security.token() === this.#described?.token ? this.#described.info : undefined;
    // An idle client hasn't noticed if its files were renewed, so reload them before reporting anything.
    if (expiresSoon(validityOf(security.certificate()), unixTimeMs())) security.secureContext();
    const certificate = security.certificate();
    return { user: commonNameOf(certificate) ?? '', ...validityOf(certificate) };
  }

  #hint(user: string): string {
    const { value, source } = this.#origin;
    const [layer, name] = source.split(' ');
    const issue = this.security.token ? ['token', 'create'] : ['user', 'issue'];
    const askForFile = `ask an administrator to run '${sh`mokv ${issue} ${user} --out=FILE`}'`;
    if (layer === 'env' && name === variableNames.access)
      return `${askForFile}, then put the file's contents in ${name}`;
    if (layer === 'context' && basename(dirname(value)) === importFolder)
      return `${askForFile}, then run: ${sh`mokv context import FILE --name=${name} --force`}`;
    return this.security.token
      ? `ask an administrator to run '${sh`mokv ${issue} ${user}`}', then put the new token in ${value}`
      : `renew ${value} and its key with 'mokv cert renew' on a host that has the CA key, or through your own CA`;
  }
}
