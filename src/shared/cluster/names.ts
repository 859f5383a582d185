import { MokvError } from '../errors.ts';
import { quoted } from '../text/quoted.ts';

const namePattern = /^[A-Za-z0-9._-]{1,64}$/;

export const nodeNameRule = '1 to 64 letters, digits and the characters . _ -';

/** Whether a string may name a node: in gossip, in the Raft configuration and in its certificate. */
export function isNodeName(text: string): boolean {
  return namePattern.test(text);
}

export function checkNodeName(name: string): void {
  if (isNodeName(name)) return;
  throw new MokvError('INVALID_ARGUMENT', `node name ${quoted(name)} is not allowed`, {
    hint: `use ${nodeNameRule}`,
  });
}

/** The default name of a node: the machine's host name, with characters that are not allowed replaced. */
export function nodeNameOfHost(hostname: string): string {
  const name = hostname.replace(/[^A-Za-z0-9._-]+/g, '-').slice(0, 64);
  return isNodeName(name) ? name : 'node';
}

const userNamePattern = /^[A-Za-z0-9._@-]{1,64}$/;

export const userNameRule = '1 to 64 letters, digits and the characters . _ @ -';

/**
 * Whether a string may name a user: the CN of a client certificate and the subject of a policy rule.
 * ASCII only, so that no two names look alike or differ by Unicode normalisation.
 */
export function isUserName(text: string): boolean {
  return userNamePattern.test(text);
}

/**
 * A name that every server certificate contains in addition to its hosts, so that clients accept a server that has
 * moved. It never resolves to an address, because .internal is reserved for private use.
 */
export const anyServerName = 'server.mokv.internal';
