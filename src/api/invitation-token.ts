import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto';
import { deflateRawSync, inflateRawSync } from 'node:zlib';
import { MokvError } from '../shared/errors.ts';
import {
  formatHostPort,
  type HostPort,
  parseEndpoint,
  parseHostPort,
  splitEndpoints,
} from '../shared/net/host-port.ts';
import { type EnvelopeProblem, formatEnvelope, parseEnvelope } from '../shared/text/envelope.ts';
import { accessPrefix, invitationPrefix } from '../shared/text/secret-text.ts';
import { mokv } from './gen/messages.js';

const limits = { inflatedBytesMax: 64 * 1024 } as const;

/** What a new node needs to find a cluster, verify it and authenticate to it once. */
export interface InvitationToken {
  readonly ca: X509Certificate;
  readonly certificate: X509Certificate;
  readonly key: KeyObject;
  readonly clusterId: string;
  readonly addresses: readonly HostPort[];
  /** The name that the node must take, or empty if it chooses its own. */
  readonly replaces: string;
}

/** Shortens the serial number of an invitation's certificate to the ID that users see. */
export function invitationIdOf(serial: string): string {
  return serial.slice(0, 12).toLowerCase();
}

export function isInvitationId(text: string): boolean {
  return /^[0-9a-f]{12}$/.test(text);
}

export function formatInvitation(token: InvitationToken): string {
  const message = mokv.v1.InvitationToken.encode({
    ...token,
    ca: token.ca.raw,
    certificate: token.certificate.raw,
    key: token.key.export({ type: 'pkcs8', format: 'der' }),
    addrs: token.addresses.map(formatHostPort),
  });
  return formatEnvelope(invitationPrefix, deflateRawSync(message.finish()));
}

/** Finds the token in a text. `name` identifies the text in errors. @throws CONFIG without revealing the text. */
export function parseInvitation(text: string, name: string): InvitationToken {
  const content = parseEnvelope(invitationPrefix, text);
  const token = typeof content === 'string' ? content : decode(content);
  if (typeof token !== 'string') return token;
  const [problem, hint] = token === 'missing' ? describeOtherText(text.trim()) : problems[token];
  throw new MokvError('CONFIG', `${name} ${problem}`, { hint });
}

function decode(content: Buffer): InvitationToken | 'corrupt' {
  try {
    const { ca, certificate, key, clusterId, addrs, replaces } = mokv.v1.InvitationToken.decode(
      inflateRawSync(content, { maxOutputLength: limits.inflatedBytesMax }),
    );
    return {
      ca: new X509Certificate(ca),
      certificate: new X509Certificate(certificate),
      key: createPrivateKey({ key: Buffer.from(key), type: 'pkcs8', format: 'der' }),
      clusterId,
      addresses: addrs.map(parseEndpoint),
      replaces,
    };
  } catch {
    return 'corrupt';
  }
}

type Problem = readonly [problem: string, hint: string];

const problems: Readonly<Record<Exclude<EnvelopeProblem, 'missing'>, Problem>> = {
  multiple: ['contains multiple invitations', 'give each node its own invitation'],
  newer: ['was created by a newer version of mokv', 'upgrade mokv on this machine'],
  corrupt: [
    'is truncated or corrupt',
    'copy the entire invitation again, and put it in quotes if it spans several lines',
  ],
};

function describeOtherText(text: string): Problem {
  const hint = "run 'mokv invite' on a member to get one";
  if (text === '') return ['is empty, but should be an invitation', hint];
  if (text.includes(accessPrefix)) return ['is an access file, not an invitation', hint];
  if (/:\d+$|^[\d.]+$/.test(text) && splitEndpoints(text).every(parseHostPort)) {
    return [
      'is an address, not an invitation',
      `${hint}; a node that already has its certificates joins with --start-join-addrs`,
    ];
  }
  return [
    `is not an invitation, which starts with ${invitationPrefix}`,
    `${hint}; to read it from a file, use --join @FILE`,
  ];
}
