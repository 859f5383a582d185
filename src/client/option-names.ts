/**
 * The names of options in the hints of errors. These are the options of the library; the command line replaces them
 * with its flags.
 */
export const optionNames = {
  timeout: 'timeoutMs',
  certificates: 'ca, cert and key',
  authority: 'ca',
  serverName: 'serverName',
  plainText: 'tls: false',
  endpoint: 'the address of one node',
};
