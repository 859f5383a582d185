import { ChannelCredentials } from "@grpc/grpc-js";
export declare function createSsl(ca: Buffer, key: Buffer, cert: Buffer): ChannelCredentials;