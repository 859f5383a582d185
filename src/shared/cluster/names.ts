import { MokvError } from '../errors.ts';
import { quoted } from '../text/quoted.ts';
import { loginPrefix } from '../text/secret-text.ts';

const namePattern = /^[A-Za-z0-9._-]{1,64}$/;

export const nodeNameRule = '1 to 64 letters, digits and the characters . _ -';

/** Whether a string is a valid node name, as used in gossip, the Raft configuration and certificates. */
export function isNodeName(text: string): boolean {
  return namePattern.test(text);
}

export function checkNodeName(name: string): void {
  if (isNodeName(name)) return;
  throw new MokvError('INVALID_ARGUMENT', `invalid node name ${quoted(name)}`, {
    hint: `use ${nodeNameRule}`,
  });
}

/** Derives the default node name from the hostname, replacing invalid characters. */
export function nodeNameOfHost(hostname: string): string {
  const name = hostname.replace(/[^A-Za-z0-9._-]+/g, '-').slice(0, 64);
  return isNodeName(name) ? name : 'node';
}

const userNamePattern = /^[A-Za-z0-9._@:-]{1,64}$/;

export const userNameRule = '1 to 64 letters, digits and the characters . _ @ : -';

/**
 * Whether a string is a valid user name, as used in client certificate CNs and policy rules. ASCII only, to rule out
 * lookalike names and Unicode normalization differences.
 */
export function isUserName(text: string): boolean {
  // A valid name is logged and displayed, which a token that was pasted by mistake must not be.
  return userNamePattern.test(text) && !text.startsWith(loginPrefix);
}

/**
 * A name included in every server certificate, so that clients can still verify a server whose address has changed. It
 * never resolves, because .internal is reserved for private use.
 */
export const anyServerName = 'server.mokv.internal';

/** The file in cert-dir that marks a node as managed, and stores its settings. */
export const managedFileName = 'managed.yaml';

/** The file in cert-dir that records which versions of the cluster's policy and gossip keys the node has installed. */
export const installedFileName = 'installed.json';

/** The CN of an invitation's certificate. It is not a valid user name, so no user can have it. */
export const invitationName = 'mokv invitation';
