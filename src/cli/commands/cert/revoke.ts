import type { mokv } from '../../../api/gen/messages.js';
import { anyServerName } from '../../../shared/cluster/names.ts';
import { hintOf, MokvError } from '../../../shared/errors.ts';
import { orFailure, wrapError } from '../../../shared/failures.ts';
import { advice } from '../../../shared/text/hint.ts';
import { count, formatDate } from '../../../shared/text/quantity.ts';
import { withClient } from '../../framework/arguments/connection-options.ts';
import { argument, flag, repeatable } from '../../framework/arguments/flags.ts';
import { defineCommand, type Run } from '../../framework/command-context.ts';
import { printNote, printResult, printWarning } from '../../framework/output/output.ts';
import type { SchemaParts } from '../../framework/output/schema-parts.ts';
import { dirFlag, parseDays, resolveCertDir } from './directory.ts';
import { type CrlRecord, LocalCrl } from './local-crl.ts';
import { type RevocationRecord, revocationRecord, revocationSchema } from './revocations.ts';
import { readTargets, type Target } from './revoke-targets.ts';

const flags = [
  flag('--user <user>', 'revoke every certificate issued to this user so far', repeatable),
  flag('--force', 'also revoke your own certificate, or one unknown to the cluster'),
  flag('--offline', 'only add the certificates to crl.pem, and leave the cluster unchanged'),
  dirFlag,
  flag('--days <n>', 'days until the next CRL update is due', parseDays).default(365),
];

export const revokeCommand = defineCommand({
  sentence: 'Revoke certificates or access files on every node.',
  examples: [
    'mokv cert revoke --user alice',
    'mokv cert revoke alice.mokv ~/.mokv/bob-client.pem',
    "mokv cert revoke 5C1D09A3F2...    # from 'mokv user show'",
    'mokv cert revoke     # re-sign the CRL before its next update is due',
  ],
  exitCodes: [0, 2, 3, 4, 5, 6, 7],
  notes:
    'With the CA key, files and serial numbers are also added to crl.pem (see\ntls-crl-file). Only a CRL can revoke node certificates, so they need --offline.',
  arguments: [argument('[files...]', 'access files, PEM files or serial numbers')],
  flags,
  schema,
  action: revoke,
});

function schema(parts: SchemaParts) {
  const { z } = parts;
  const inCluster = z.object({
    enforced: z.boolean().describe('whether the cluster revoked everything that was named'),
    revocations: z.array(revocationSchema(parts)).describe('certificates revoked in the cluster'),
    tokens: z.array(z.string()).describe('IDs of the tokens revoked for access files'),
  });
  const withCrl = inCluster.extend({
    file: z.string(),
    number: z.int().describe('CRL number, incremented with each update'),
    next_update: z.iso.datetime(),
    revoked: z.array(z.string()).describe('serial numbers newly added to the CRL'),
    serials: z.array(z.string()).describe('all serial numbers in the CRL'),
  });
  return z.union([withCrl, inCluster]);
}

/** What the cluster did. */
interface Outcome {
  readonly revocations: readonly RevocationRecord[];
  /** Why the cluster skipped `.old` files. */
  readonly refusals: readonly Pick<MokvError, 'message' | 'hint'>[];
  readonly warnings: readonly string[];
}

const nothingRevoked: Outcome = { revocations: [], refusals: [], warnings: [] };

async function revoke(run: Run<typeof flags>, words: readonly string[]): Promise<void> {
  const { user: users = [], dir, days, offline = false } = run.options;
  const isRenewal = words.length + users.length === 0;
  const crl = await openCrl(run, isRenewal);
  const directory = (dir ?? run.environment.home) && resolveCertDir(run);
  const { targets: named, tokenIds } = await readTargets(run, words, directory);
  const isOurs = (one: Target | undefined): boolean =>
    one !== undefined && crl instanceof LocalCrl && !crl.check(one);
  // Skip an .old file that is left over from this directory's previous CA.
  const targets = named.filter(
    (one, at) => !one.isImplied || isOurs(one) || !isOurs(named[at - 1]),
  );
  const crlErrors = targets.map((one) => (crl instanceof MokvError ? crl : crl.check(one)));
  const offlineError =
    users.length + tokenIds.length > 0
      ? new MokvError('USAGE', 'a CRL cannot revoke a token or --user', { hint: 'omit --offline' })
      : crlErrors.find((error, at) => error && !targets[at]?.isImplied);
  if (offline && offlineError) throw offlineError;
  const outcome = offline ? nothingRevoked : await revokeInCluster(run, targets, !offlineError);

  // From here on, report what has been revoked even if a later step fails.
  const tokens: string[] = [];
  let list: CrlRecord | undefined;
  try {
    if (crl instanceof LocalCrl && (isRenewal || crlErrors.includes(undefined)))
      list = await crl.add(targets, days);
    for (const id of tokenIds) {
      const { warnings } = await withClient(run, ({ access }, call) =>
        access.revokeToken(id, call),
      );
      tokens.push(id);
      for (const warning of warnings) await printWarning(run, warning);
    }
  } finally {
    const enforced =
      !isRenewal && !offline && outcome.refusals.length === 0 && tokens.length === tokenIds.length;
    await report(run, { ...outcome, enforced, tokens, list, targets });
  }
}

/** Resolves with the error if there is no CA key and the command can do without one. */
async function openCrl(run: Run<typeof flags>, isRenewal: boolean): Promise<LocalCrl | MokvError> {
  const open = async (): Promise<LocalCrl> => LocalCrl.open(resolveCertDir(run));
  const crl = await orFailure(open());
  if (crl instanceof MokvError && run.options.dir !== undefined) throw crl;
  if (crl instanceof MokvError && isRenewal) {
    throw wrapError(crl, {
      hint: 'pass a file, a serial number or --user NAME; to renew the CRL, specify the CA directory with --dir',
    });
  }
  return crl;
}

/** Revokes the targets and the users in one atomic call. */
async function revokeInCluster(
  run: Run<typeof flags>,
  targets: readonly Target[],
  fitsCrl: boolean,
): Promise<Outcome> {
  const { user: users = [], force = false } = run.options;
  const requests: mokv.v1.IRevocationTarget[] = [
    ...targets.map(({ request, isImplied = false }) => ({ ...request, maySkip: isImplied })),
    ...users.map((user) => ({ user })),
  ];
  if (requests.length === 0) return nothingRevoked;
  const response = await orFailure(
    withClient(run, ({ access }, call) =>
      access.revokeCertificates({ targets: requests, force }, call),
    ),
  );
  if (response instanceof MokvError) {
    if (!fitsCrl || response.code === 'CANCELLED') throw response;
    const offline = 'to write only the CRL, for nodes that set tls-crl-file, pass --offline';
    const hint = hintOf(response);
    throw wrapError(response, { hint: hint ? advice`${hint}; ${offline}` : offline });
  }
  const records = response.results
    .flatMap(({ revocations }) => revocations ?? [])
    .map(revocationRecord);
  return {
    revocations: [...new Map(records.map((one) => [`${one.serial} ${one.user}`, one])).values()],
    refusals: response.results.flatMap(({ refusal, hint }, at) =>
      refusal ? { message: `${targets[at]?.word}: ${refusal}`, hint: hint || undefined } : [],
    ),
    warnings: response.warnings,
  };
}

interface Report extends Outcome {
  readonly enforced: boolean;
  readonly tokens: readonly string[];
  readonly list: CrlRecord | undefined;
  readonly targets: readonly Target[];
}

async function report(run: Run, result: Report): Promise<void> {
  const { enforced, revocations, tokens, list, refusals, warnings } = result;
  const lines = [
    ...revocations.flatMap(({ serial }) => (serial === null ? [] : `revoked ${serial}`)),
    ...tokens.map((id) => `revoked token ${id}`),
    ...(list ? crlLines(list, result) : []),
  ];
  if (lines.length > 0 || enforced)
    await printResult(run, {
      text: lines.join('\n') || 'OK',
      record: { ...list, enforced, revocations, tokens },
    });
  for (const effect of describeEffects(revocations))
    await printNote(run, `the cluster now rejects ${effect}`);
  for (const warning of warnings) await printWarning(run, warning);
  // The exit code is 0, so silence would claim that the certificate no longer works.
  const loud = { ...run, options: { ...run.options, quiet: false } };
  for (const { message, hint } of refusals)
    await printWarning(
      loud,
      `NOT ENFORCED until the nodes load the CRL, because it was not revoked in the cluster: ${message}`,
      hint,
    );
}

function describeEffects(revocations: readonly RevocationRecord[]): string[] {
  return Array.from(
    Map.groupBy(revocations, ({ user }) => user),
    ([user, own]) => {
      if (user === null) return 'client certificates with these serial numbers, if any exist';
      return own.some(({ serial }) => serial === null)
        ? `every certificate issued to ${user} so far`
        : `${count(own.length, 'certificate')} of ${user}`;
    },
  );
}

function crlLines(list: CrlRecord, { enforced, revocations, targets }: Report): string[] {
  const listedOnly = list.revoked.filter(
    (serial) => !revocations.some((one) => one.serial === serial),
  );
  const servers = targets.filter(({ certificate }) => certificate?.checkHost(anyServerName));
  const due = formatDate(new Date(list.next_update));
  return [
    ...listedOnly.map((serial) => `added ${serial} to the CRL`),
    `made ${list.file}: list ${list.number} with ${count(list.serials.length, 'certificate')}, the next one is due on ${due}`,
    enforced
      ? 'this revocation is already in effect; copy the CRL only to nodes that set tls-crl-file'
      : 'next: copy the CRL to the tls-crl-file path on every node; nodes with that setting reload it automatically, and others accept the certificates until the cluster revokes them',
    ...servers.map(
      ({ word }) =>
        `${word} is a server certificate; clients do not check CRLs, so they trust it until it expires or their ca.pem is replaced`,
    ),
  ];
}
