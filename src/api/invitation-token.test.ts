import { createPrivateKey, X509Certificate } from 'node:crypto';
import { expect, it } from 'vitest';
import { TestAuthority } from '../../test/support/server/tls-identities.ts';
import { formatEnvelope } from '../shared/text/envelope.ts';
import { redactSecrets } from '../shared/text/secret-text.ts';
import { formatInvitation, parseInvitation } from './invitation-token.ts';

const { ca, cert, key } = await (await TestAuthority.create()).client('any');
const token = formatInvitation({
  ca: new X509Certificate(ca),
  certificate: new X509Certificate(cert),
  key: createPrivateKey(key),
  clusterId: '0123456789abcdef',
  addresses: [{ host: '::1', port: 8400 }],
  replaces: 'n2',
});

it.each([
  ['CRLF line wraps', token.replace(/.{70}/g, '$&\r\n')],
  ['email quoting', token.replace(/.{1,70}/g, '> $&\n')],
  ['shell line continuations', token.replace(/.{70}/g, '$&\\\n')],
  ['typographic quotes', `“${token}”`],
  ['the whole command', `sudo mokv init --join ${token} && sudo systemctl enable --now mokv\n`],
  ['JSON output', JSON.stringify({ token, id: 'a' })],
])('finds the token in %s', (_, text) => {
  expect(formatInvitation(parseInvitation(text, 'it'))).toBe(token);
});

it.each([
  ['is truncated or corrupt', token.slice(0, -1)],
  ['is truncated or corrupt', token.slice(0, 100) + token.slice(180)],
  ['is truncated or corrupt', formatEnvelope('mokv-join-', Buffer.from('other'))],
  ['contains multiple invitations', `${token}\n${token}`],
  ['was created by a newer version of mokv', token.replace('-1.', '-2.')],
  ['is an access file, not an invitation', token.replace('join', 'access')],
  ['is an address, not an invitation', 'n1:8401,n2:8401'],
  ['is an address, not an invitation', '10.0.0.1'],
  ['is empty, but should be an invitation', '\n'],
  ['is not an invitation, which starts with mokv-join-', token.slice(5)],
])('reports that the text %s (%#)', (problem, text) => {
  expect(() => parseInvitation(text, 'it')).toThrow(new RegExp(`^it ${problem}$`));
});

it('is redacted from error messages', () => {
  expect(redactSecrets(`cannot read ${token}`)).toBe('cannot read mokv-join-1.…');
});
