/**
 * Options for a grpc-js channel with TLS to a loopback address. By default, grpc-js sends the IP address as the server
 * name, which Node.js rejects.
 */
export const tlsChannelOptions = { 'grpc.ssl_target_name_override': 'localhost' } as const;
