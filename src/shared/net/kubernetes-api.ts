import { type IncomingMessage, request } from 'node:http';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { MokvError, messageOf } from '../errors.ts';
import { readSmallText } from '../files/small-file.ts';
import { buildSecureContext, parseCertificates } from '../formats/pem.ts';
import { unixTimeMs } from '../time/unix-time.ts';
import { buildCaBundle } from './ca-bundle.ts';
import { dialOptions } from './resolver.ts';
import { connectTls, sniOptions } from './tls-client.ts';

const limits = { callMs: 5000 } as const;

/** Mount path of the pod's service account credentials. */
const accountDirectory = '/var/run/secrets/kubernetes.io/serviceaccount';

/** Identifies an object in this pod's namespace. */
export interface ObjectName {
  readonly apiVersion: string;
  readonly kind: string;
  readonly name: string;
}

/** Calls reject with PERMISSION_DENIED on HTTP 401 or 403, and with UNAVAILABLE on other failures. */
export interface KubernetesApi {
  /** Resolves with undefined if there is no such object. */
  get<Found>(object: ObjectName): Promise<Found | undefined>;
  /** Server-side apply. Without `force`, rejects on a conflict with another field manager. */
  apply(object: ObjectName, fields: object, writer: FieldManager): Promise<void>;
}

export interface FieldManager {
  readonly fieldManager: string;
  readonly force: boolean;
}

/** Creates an in-cluster API client. @throws CONFIG if not running in a pod. */
export function inClusterApi(directory = accountDirectory): KubernetesApi {
  // biome-ignore lint/style/noProcessEnv: the kubelet sets these variables; they are not mokv settings.
  const { KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port } = process.env;
  if (!host || !port) {
    throw new MokvError(
      'CONFIG',
      'not running in a Kubernetes pod: KUBERNETES_SERVICE_HOST is not set',
      {
        hint: 'use the Helm chart in deploy/helm/mokv to run this inside the cluster',
      },
    );
  }
  const server = { host, port, directory };
  return {
    get: async (object) => {
      const response = await call(server, object, { method: 'GET', query: '' });
      return response.status === 404 ? undefined : JSON.parse(bodyOrThrow(response, object));
    },
    apply: async (object, fields, { fieldManager, force }) => {
      const { apiVersion, kind, name } = object;
      const query = `?${new URLSearchParams({ fieldManager, force: String(force) })}`;
      const body = JSON.stringify({ apiVersion, kind, metadata: { name }, ...fields });
      bodyOrThrow(await call(server, object, { method: 'PATCH', query, body }), object);
    },
  };
}

interface Server {
  readonly host: string;
  readonly port: string;
  readonly directory: string;
}

interface ApiResponse {
  readonly status: number;
  readonly body: string;
}

/** Reads the credentials on every call, because the kubelet rotates the token. */
async function call(
  { host, port, directory }: Server,
  { apiVersion, kind, name }: ObjectName,
  { method, query, body }: { method: string; query: string; body?: string },
): Promise<ApiResponse> {
  try {
    const [content = '', token, namespace] = await Promise.all(
      ['ca.crt', 'token', 'namespace'].map((file) => readSmallText(join(directory, file))),
    );
    const ca = buildCaBundle(parseCertificates({ name: 'ca.crt', content }), unixTimeMs());
    const group = apiVersion.includes('/') ? 'apis' : 'api';
    const path = `/${group}/${apiVersion}/namespaces/${namespace}/${kind.toLowerCase()}s/${encodeURIComponent(name)}${query}`;
    const headers = {
      authorization: `Bearer ${token}`,
      'content-type': 'application/apply-patch+yaml',
    };
    const signal = AbortSignal.timeout(limits.callMs);
    const server = { ...dialOptions({ host, port: Number(port) }), ...sniOptions(host) };
    const secureContext = buildSecureContext({ ca }, 'ca.crt');
    // The default agent would use a proxy if NODE_USE_ENV_PROXY is set.
    const createConnection = () => connectTls({ ...server, secureContext });
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      request({ host, port, createConnection, method, path, headers, signal }, resolve)
        .on('error', reject)
        .end(body);
    });
    return { status: response.statusCode ?? 0, body: await text(response) };
  } catch (error) {
    throw unreachableError(host, error);
  }
}

function unreachableError(host: string, cause: unknown): MokvError {
  return new MokvError('UNAVAILABLE', `cannot reach the Kubernetes API: ${messageOf(cause)}`, {
    hint: `the pod needs its service account token and network access to the API server at ${host}`,
    cause,
  });
}

function bodyOrThrow({ status, body }: ApiResponse, { kind, name }: ObjectName): string {
  if (status < 300) return body;
  const reason = /"message":\s*"((?:[^"\\]|\\.)*)"/.exec(body)?.[1]?.replaceAll('\\"', '"');
  const code = status === 401 || status === 403 ? 'PERMISSION_DENIED' : 'UNAVAILABLE';
  throw new MokvError(code, `Kubernetes returned ${status} for ${kind} ${name}: ${reason ?? '-'}`);
}
