/**
 * Option names used in error hints. The defaults are the library's options, and the CLI replaces them with its flags.
 */
export const optionNames = {
  timeout: 'timeoutMs',
  certificates: 'ca, cert and key',
  authority: 'ca',
  serverName: 'serverName',
  plainText: 'tls: false',
  endpoint: 'the first argument of connect()',
};
