import { generateKeyPairSync, type KeyObject, X509Certificate } from 'node:crypto';
import { lstat, writeFile } from 'node:fs/promises';
import { basename } from 'node:path';
import type { mokv } from '../../../../api/gen/messages.js';
import type { SubjectChange } from '../../../../client/administration/access-client.ts';
import type { CallLimits } from '../../../../client/connection/call-limits.ts';
import { type Access, formatAccess } from '../../../../client/contexts/access-file.ts';
import type { KvClient } from '../../../../client/kv-client.ts';
import type { LoadedAuthority } from '../../../../pki/authority.ts';
import { noAuthorityReason, signUserCertificate } from '../../../../pki/user-certificate.ts';
import { MokvError } from '../../../../shared/errors.ts';
import { orFailure, wrapError } from '../../../../shared/failures.ts';
import { replaceFiles } from '../../../../shared/files/replace-files.ts';
import { isStdout, isStream, writeStream } from '../../../../shared/files/stream-file.ts';
import { parseCertificates } from '../../../../shared/formats/pem.ts';
import { invariant } from '../../../../shared/invariant.ts';
import { sh } from '../../../../shared/text/hint.ts';
import { rejectSecret } from '../../../../shared/text/secret-text.ts';
import { withDeadline } from '../../../framework/arguments/connection-options.ts';
import { parseTtl } from '../../../framework/arguments/flags.ts';
import type { Run } from '../../../framework/command-context.ts';
import { isJson, printResult, write } from '../../../framework/output/output.ts';
import type { FileOptions } from './credential-flags.ts';
import { type FilePlan, isLocalOnly, planFile } from './plan-file.ts';
import { expiryText, printWarnings } from './subject-output.ts';

const limits = {
  /** Disk space to reserve: one block. An access file has about 2 KiB, so more could reject a disk that has room. */
  reservedBytes: 4096,
} as const;

export function tokenRequest(user: string, { ttl = parseTtl('30d'), note = '' }: FileOptions) {
  rejectSecret(note, '--note');
  return { user, ttlMs: ttl, note };
}

export function rejectAccessFileFlags(
  options: FileOptions,
  more: readonly (keyof FileOptions)[] = [],
): void {
  const name = options.publicCa
    ? 'public-ca'
    : ['address' as const, ...more].find((one) => options[one] !== undefined);
  if (name === undefined) return;
  throw new MokvError('USAGE', `--${name} only applies to access files`, {
    hint: 'specify a file with --out',
  });
}

interface Issued {
  readonly subject: mokv.v1.ISubject | null | undefined;
  readonly token?: mokv.v1.IToken | null | undefined;
  readonly secrets: Pick<Access, 'ca' | 'cert' | 'key' | 'token'>;
  /** A human-readable description of the credential. */
  readonly summary: string;
  readonly warnings: readonly string[];
}

interface IssueRequest {
  readonly client: KvClient;
  readonly call: CallLimits;
  readonly change: SubjectChange;
  readonly options: FileOptions;
}

/**
 * Applies the change, issues a credential and writes the access file. Validates as much as possible before changing
 * anything.
 */
export async function issueFile(
  run: Run<FileOptions>,
  out: string,
  change: SubjectChange,
): Promise<Issued> {
  await checkOutputPath(run, out);
  return withDeadline(run, async (client, call) => {
    const plan = await planFile(run, client, call);
    const { connection } = plan;
    const issue = { client, call, change, options: run.options };
    let issued: Issued | undefined;
    await writeOutput(run, out, async () => {
      issued = await issueCredential(issue, plan);
      return formatAccess({ user: change.name, ...connection, ...issued.secrets });
    }).catch((error: unknown) => {
      if (issued === undefined || !(error instanceof MokvError)) throw error;
      throw wrapError(error, {
        message: `the credential for ${change.name} was issued, but not saved: ${error.message}`,
        hint: sh`mokv user issue ${change.name} --out=FILE`,
      });
    });
    invariant(issued !== undefined, 'an access file must contain a credential');
    const isLocal = !run.options.address && connection.endpoints.every(isLocalOnly);
    const local = `${connection.endpoints[0]} is only reachable from this machine; for remote use, start the node with 0.0.0.0 as the host of --bind-addr or pass --address, and issue another file`;
    return isLocal ? { ...issued, warnings: [...issued.warnings, local] } : issued;
  });
}

async function checkOutputPath({ options }: Run, out: string): Promise<void> {
  if (await isStdout(out)) {
    if (isJson(options.output))
      throw new MokvError(
        'USAGE',
        `cannot use --out ${out} with JSON output: both write to stdout`,
      );
  } else if (out === '' || out.endsWith('/')) {
    throw new MokvError('USAGE', '--out requires a file name');
  } else if (!(await isStream(out)) && (await lstat(out).catch(() => undefined))) {
    throw new MokvError('ALREADY_EXISTS', `${out} already exists`, {
      hint: 'choose another name for --out, or remove the file',
    });
  }
}

/** Opens the output and reserves disk space before calling `issue`, to avoid a credential that can't be saved. */
async function writeOutput(
  { stdout, signal }: Run,
  path: string,
  issue: () => Promise<string>,
): Promise<void> {
  if (await isStdout(path)) return write(stdout, await issue());
  if (await isStream(path)) return writeStream(path, signal, async (put) => put(await issue()));
  return replaceFiles({
    path,
    ifPresent: 'refuse',
    content: async (file, temporary) => {
      // A second handle leaves the position of `file` at the start.
      await writeFile(temporary, Buffer.alloc(limits.reservedBytes), { flag: 'r+', flush: true });
      const text = await issue();
      await file.writeFile(text);
      await file.truncate(Buffer.byteLength(text));
    },
  });
}

async function issueCredential(
  request: IssueRequest,
  { signer, allowsToken, connection }: FilePlan,
): Promise<Issued> {
  if (signer === undefined) return issueToken(request);
  const issued = await orFailure(issueCertificate(request, signer, connection.ca));
  if (!(issued instanceof MokvError)) return issued;
  // Unlike the node that reported being managed, the leader may be unmanaged.
  if (issued.metadata.reason !== noAuthorityReason) throw issued;
  if (allowsToken) return issueToken(request);
  throw wrapError(issued, {
    message: `the leader cannot issue certificates: ${issued.message}`,
    hint: "use --dir to specify the directory containing ca-key.pem, or run 'mokv token enable' and pass --credential token",
  });
}

async function issueCertificate(
  request: IssueRequest,
  signer: LoadedAuthority | 'cluster',
  ownCa = '',
): Promise<Issued> {
  const { options } = request;
  if (options.ttl === 0) {
    throw new MokvError('USAGE', 'certificates must have an expiry', {
      hint: 'set --ttl to a nonzero duration, or use --credential token to issue a token instead',
    });
  }
  const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const key = privateKey.export({ type: 'pkcs8', format: 'pem' }).toString();
  const { subject, warnings, certificate, ca } = await signAndRecord(request, signer, publicKey);
  // During a CA rotation, the cluster may trust a CA that this client doesn't know yet.
  const trusted = parseCertificates({ name: 'the CA', content: Buffer.from(ownCa + ca) });
  const bundle = [...new Set(trusted.map((one) => one.certificate.toString()))].join('');
  return {
    subject,
    warnings,
    secrets: { ca: bundle, cert: certificate, key },
    summary: `a certificate that ${expiryText(new X509Certificate(certificate).validToDate.getTime())}`,
  };
}

async function signAndRecord(
  { client: { access }, call, change, options: { ttl: ttlMs = 0 } }: IssueRequest,
  signer: LoadedAuthority | 'cluster',
  publicKey: KeyObject,
): Promise<Pick<mokv.v1.IssueCertificateResponse, 'subject' | 'certificate' | 'ca' | 'warnings'>> {
  if (signer === 'cluster') {
    const der = publicKey.export({ type: 'spki', format: 'der' });
    return access.issueCertificate({ change, publicKey: der, ttlMs }, call);
  }
  const { pem, record } = await signUserCertificate(signer, {
    user: change.name,
    publicKey,
    ttlMs,
  });
  const { subject = null, warnings } = await access.changeSubject(
    { ...change, certificate: record },
    call,
  );
  return { subject, warnings, certificate: pem, ca: '' };
}

async function issueToken({
  client: { access },
  call,
  change,
  options,
}: IssueRequest): Promise<Issued> {
  const { name } = change;
  const added = change.add ? await access.changeSubject(change, call) : undefined;
  const before =
    added?.subject ?? (await access.listSubjects(call)).subjects.find((one) => one.name === name);
  const result = await orFailure(access.createToken(tokenRequest(name, options), call));
  if (result instanceof MokvError) {
    const message = `${name} was added, but the access file could not be issued: ${result.message}`;
    throw added
      ? wrapError(result, { message, hint: sh`mokv user issue ${name} --out=FILE` })
      : result;
  }
  const { token, secret, warnings } = result;
  return {
    subject: { ...before, tokens: [...(before?.tokens ?? []), token ?? {}] },
    token,
    secrets: { token: secret },
    summary: `token ${token?.id}, which ${expiryText(token?.expiresMs || null)}`,
    warnings: [...(added?.warnings ?? []), ...warnings],
  };
}

export async function printIssued(
  run: Run<FileOptions>,
  { summary, warnings }: Issued,
  { lines, record }: { readonly lines: readonly string[]; readonly record: object },
): Promise<void> {
  const { out: file = '-' } = run.options;
  if (!(await isStdout(file))) {
    const next = `next: share the file securely; the recipient runs: ${sh`mokv context import ${basename(file)}`}`;
    await printResult(run, {
      lines: [...lines, `made ${file} with ${summary}`, next],
      record: { ...record, file },
    });
  }
  await printWarnings(run, warnings);
}
